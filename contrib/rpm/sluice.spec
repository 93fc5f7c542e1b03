# SPDX-License-Identifier: Apache-2.0
# "make rpm" packs the sources and runs rpmbuild on this file.
%{!?_unitdir: %global _unitdir /usr/lib/systemd/system}
# Whichever package comes first: the folder of the logs is SlurmUser's.
%global shared_folders getent passwd slurm >/dev/null || useradd -r -M -d / -s /sbin/nologin slurm || : \
[ -d /var/log/slurm ] || install -d -o slurm -g slurm /var/log/slurm || :

Name:           sluice
Version:        0.1
Release:        %{?stamp}%{!?stamp:1}%{?dist}
Summary:        Slurm's daemons, written independently
License:        Apache-2.0
URL:            https://localhost/sluice
Source0:        sluice-%{version}.tar.gz
BuildRequires:  (gcc >= 16 or clang >= 22)
BuildRequires:  make munge-devel libmicrohttpd-devel zlib-devel
BuildRequires:  pkgconfig(libevent) pkgconfig(sqlite3)
BuildRequires:  pkgconfig(json-c) pkgconfig(nettle) pkgconfig(hogweed) gmp-devel pkgconfig(hwloc) pkgconfig(yaml-0.1)
BuildRequires:  pkgconfig(liblz4) pkgconfig(lua) >= 5.4
BuildRequires:  pkgconfig(libnghttp2) pkgconfig(libprotobuf-c) /usr/bin/protoc-c
BuildRequires:  pkgconfig(libcurl) pkgconfig(rdkafka)

%description
slurmctld, slurmd and slurmdbd for the installed clients of every Slurm release
from 22.05 to 26.11.  Sluice is an independent project, not affiliated with SchedMD.

%package slurmctld
Summary:        Controller daemon for Slurm clusters
Recommends:     munge libmicrohttpd
Provides:       slurm-slurmctld
Conflicts:      slurm-slurmctld
%description slurmctld
Serves the installed sinfo, srun, sbatch, squeue and scontrol from the slurm.conf
that is there.  It needs the user slurm, or whom SlurmUser names.

%package slurmd
Summary:        Node daemon for Slurm clusters
Recommends:     munge hwloc-libs
Provides:       slurm-slurmd
Conflicts:      slurm-slurmd
%description slurmd
Runs the jobs that a slurmctld of Sluice or of Slurm sends.

%package slurmdbd
Summary:        Accounting service for Slurm clusters, without MySQL
Recommends:     munge
Provides:       slurm-slurmdbd
Conflicts:      slurm-slurmdbd
%description slurmdbd
Answers sacct, sacctmgr and sreport, and keeps its data in one file.

%prep
%setup -q

%build
make %{?_smp_mflags} all man CFLAGS="%{optflags}"

%install
make install PREFIX=/usr DESTDIR=%{buildroot}
install -d %{buildroot}%{_unitdir} %{buildroot}/etc/logrotate.d
for d in slurmctld slurmd slurmdbd; do
	install -m 644 contrib/debian/sluice-$d.$d.service %{buildroot}%{_unitdir}/$d.service
	sed -i s,/etc/default/,/etc/sysconfig/, %{buildroot}%{_unitdir}/$d.service
	install -m 644 contrib/debian/sluice-$d.$d.logrotate %{buildroot}/etc/logrotate.d/$d
done
install -m 644 contrib/debian/sluice-slurmctld.sluice-engine.service %{buildroot}%{_unitdir}/sluice-engine.service
sed -i s,/etc/default/,/etc/sysconfig/, %{buildroot}%{_unitdir}/sluice-engine.service %{buildroot}/usr/sbin/sluice-engine \
	%{buildroot}/usr/share/man/man8/sluice-engine.8
# the package slurm has pages of these names: "man 5sluice slurm.conf"
for p in slurm gres cgroup topology; do
	mv %{buildroot}/usr/share/man/man5/$p.conf.5 %{buildroot}/usr/share/man/man5/$p.conf.5sluice
done

%post slurmctld
%{?systemd_post:%systemd_post slurmctld.service}
%{shared_folders}
%preun slurmctld
%{?systemd_preun:%systemd_preun slurmctld.service sluice-engine.service}
%postun slurmctld
%{?systemd_postun_with_restart:%systemd_postun_with_restart slurmctld.service}
%post slurmd
%{?systemd_post:%systemd_post slurmd.service}
%{shared_folders}
%preun slurmd
%{?systemd_preun:%systemd_preun slurmd.service}
%postun slurmd
%{?systemd_postun_with_restart:%systemd_postun_with_restart slurmd.service}
%post slurmdbd
%{?systemd_post:%systemd_post slurmdbd.service}
%{shared_folders}
%preun slurmdbd
%{?systemd_preun:%systemd_preun slurmdbd.service}
%postun slurmdbd
%{?systemd_postun_with_restart:%systemd_postun_with_restart slurmdbd.service}

%files slurmctld
%license LICENSE
/usr/sbin/slurmctld
/usr/sbin/sluice-sim
/usr/sbin/sluice-engine
%{_unitdir}/slurmctld.service
%{_unitdir}/sluice-engine.service
%config(noreplace) /etc/logrotate.d/slurmctld
/usr/share/man/man8/slurmctld.8*
/usr/share/man/man8/sluice-engine.8*
/usr/share/man/man5/*.5sluice*

%files slurmd
%license LICENSE
/usr/sbin/slurmd
/usr/sbin/slurmstepd
%{_unitdir}/slurmd.service
%config(noreplace) /etc/logrotate.d/slurmd
/usr/share/man/man8/slurmd.8*
/usr/share/man/man8/slurmstepd.8*

%files slurmdbd
%license LICENSE
/usr/sbin/slurmdbd
%{_unitdir}/slurmdbd.service
%config(noreplace) /etc/logrotate.d/slurmdbd
/usr/share/man/man8/slurmdbd.8*
/usr/share/man/man5/slurmdbd.conf.5*
