# Sluice.  One makefile; every directory is one static archive.
#
#   make                 build/sbin/slurmctld, slurmd, slurmstepd, slurmdbd
#   make check           every test, stock clients included (see README)
#   make check-unit      unit tests only
#   make SAN=1 ...       address and undefined behaviour sanitizers; SAN=thread: the one for races
#   make install PREFIX= DESTDIR=

PREFIX  ?= /usr/local
DESTDIR ?=
ifeq ($(origin CC),default)
CC      := $(or $(shell contrib/compiler),gcc)
endif
# Once, and only when something is compiled: "make demo" installs a compiler first.
CHECKED  = $(eval CHECKED :=)$(if $(shell contrib/compiler check $(CC) || echo no),$(error no compiler for C23))
PKG_CONFIG ?= pkg-config
SAN     ?=
B       := build$(if $(SAN),-san)
SANFLAGS := -fsanitize=address -fsanitize=undefined -fno-omit-frame-pointer
ifeq ($(SAN),thread)
B       := build-san/thread
SANFLAGS := -fsanitize=thread
endif

# Debian names a release of Lua, others do not
LUA     := $(shell $(PKG_CONFIG) --exists lua5.4 2>/dev/null && echo lua5.4 || echo lua)
PKGS    := libevent sqlite3 json-c nettle hogweed hwloc yaml-0.1 liblz4 libnghttp2 libprotobuf-c $(LUA)
CFLAGS  ?= -O2 -g
WARN    := -Wall -Wextra -Wshadow -Wstrict-prototypes -Wmissing-prototypes -Wvla $(WERROR)
CPPFLAGS += -D_GNU_SOURCE -D_FILE_OFFSET_BITS=64 -I. $(shell $(PKG_CONFIG) --cflags $(PKGS) 2>/dev/null)
ALLCFLAGS = -std=c23 $(WARN) $(CFLAGS) $(if $(SAN),$(SANFLAGS))
# Only some compilers leave out libraries that a program does not call.
LDFLAGS += -Wl,--as-needed $(if $(SAN),$(SANFLAGS))
LIBS_AUTH := $(shell $(PKG_CONFIG) --libs json-c nettle 2>/dev/null) -lmunge
LIBS_RSA  := $(shell $(PKG_CONFIG) --libs hogweed 2>/dev/null) -lgmp
LIBS_CTLD := $(shell $(PKG_CONFIG) --libs libevent sqlite3 yaml-0.1 libnghttp2 libprotobuf-c $(LUA) 2>/dev/null) $(LIBS_RSA) $(LIBS_AUTH) -lpthread -lm -lz
LIBS_DBD  := $(shell $(PKG_CONFIG) --libs sqlite3 2>/dev/null) $(LIBS_RSA) $(LIBS_AUTH) -lpthread -lm
LIBS_NODE := $(shell $(PKG_CONFIG) --libs libevent yaml-0.1 liblz4 2>/dev/null) $(LIBS_AUTH) -lutil -lpthread -lm -ldl -lresolv
# One process a step: it starts faster without libraries it does not use.
LIBS_STEP := $(shell $(PKG_CONFIG) --libs libevent yaml-0.1 2>/dev/null) $(LIBS_AUTH) -lutil -lpthread -lm -ldl

src = $(wildcard $(1)/*.c)
obj = $(patsubst %.c,$(B)/%.o,$(call src,$(1)))

# A main() lives in a file called main.c and is left out of the archives.
# Every room (see CONTRIBUTING.md) is an archive of its own.
CORE_ROOMS := $(addprefix slurmctld/core/,state assoc place sched job burst submit step resv node) slurmctld/core
CTLD_ROOMS := $(addprefix slurmctld/,engine copy stats net journal agent dbd site show filter jobcomp burst http standby rpc import) slurmctld
NODE_ROOMS := $(addprefix slurmd/,core cgroup spank site net job rpc) slurmd
STEP_ROOMS := $(addprefix slurmd/stepd/,given io track profile report mpi task) slurmd/stepd
DBD_ROOMS := $(addprefix slurmdbd/,store net roll rpc import) slurmdbd
MODULES := wire/base wire auth conf daemon $(CORE_ROOMS) $(CTLD_ROOMS) $(NODE_ROOMS) $(STEP_ROOMS) $(DBD_ROOMS)
lib = $(B)/$(subst /,_,$(1)).a
libs = $(foreach m,$(1),$(call lib,$(m)))
define module
$(call lib,$(1)): $(filter-out $(B)/$(1)/main.o,$(call obj,$(1)))
	@mkdir -p $$(@D); rm -f $$@; $$(AR) rcs $$@ $$^
endef

PROGS := $(addprefix $(B)/sbin/,slurmctld slurmd slurmstepd slurmdbd sluice-sim)
all: $(PROGS)

$(foreach m,$(MODULES),$(eval $(call module,$(m))))

L_BASE := $(call lib,wire/base)
L_WIRE := $(call lib,wire) $(L_BASE)
L_AUTH := $(call lib,auth) $(L_WIRE)
L_CONF := $(call lib,conf) $(L_AUTH)
L_DAEMON := $(call lib,daemon) $(L_WIRE)
L_CORE := $(call libs,$(CORE_ROOMS))
L_CTLD := $(call libs,$(CTLD_ROOMS) $(DBD_ROOMS)) $(L_CORE) $(L_DAEMON) $(L_CONF)
L_NODE := $(call libs,$(NODE_ROOMS)) $(L_DAEMON) $(L_CONF)
# the step manager decides as the controller does
L_STEP := $(call libs,$(STEP_ROOMS) $(NODE_ROOMS)) $(L_CORE) $(L_DAEMON) $(L_CONF)
L_DBD  := $(call libs,$(DBD_ROOMS)) $(L_DAEMON) $(L_AUTH)

$(B)/sbin/slurmctld: $(B)/slurmctld/main.o $(L_CTLD)
	@mkdir -p $(@D)
	$(CC) $(LDFLAGS) -rdynamic -o $@ $< -Wl,--start-group $(L_CTLD) -Wl,--end-group $(LIBS_CTLD)
# What SPANK plugins call, and nothing else: their own names must stay theirs.
EXPORTS := -Wl,--dynamic-list=slurmd/spank/exports.list
$(B)/sbin/slurmd: $(B)/slurmd/main.o $(L_NODE)
	@mkdir -p $(@D)
	$(CC) $(LDFLAGS) $(EXPORTS) -o $@ $< -Wl,--start-group $(L_NODE) -Wl,--end-group $(LIBS_NODE)
$(B)/sbin/slurmstepd: $(B)/slurmd/stepd/main.o $(L_STEP)
	@mkdir -p $(@D)
	$(CC) $(LDFLAGS) $(EXPORTS) -o $@ $< -Wl,--start-group $(L_STEP) -Wl,--end-group $(LIBS_STEP)
$(B)/sbin/slurmdbd: $(B)/slurmdbd/main.o $(L_DBD)
	@mkdir -p $(@D)
	$(CC) $(LDFLAGS) -rdynamic -o $@ $< -Wl,--start-group $(L_DBD) -Wl,--end-group $(LIBS_DBD)

# What is said to etcd: protoc-c makes the code.
ETCD := $(B)/slurmctld/engine/etcd.pb-c
$(ETCD).h: slurmctld/engine/etcd.proto
	@mkdir -p $(@D)
	protoc-c --proto_path=$(<D) --c_out=$(@D) $(<F)
$(ETCD).c: $(ETCD).h
$(ETCD).o: $(ETCD).c
	$(CHECKED)$(CC) $(CPPFLAGS) $(ALLCFLAGS) -c -o $@ $<
$(ETCD).o $(B)/slurmctld/engine/etcd.o: CPPFLAGS += -I$(B)/slurmctld/engine
$(B)/slurmctld/engine/etcd.o: $(ETCD).h
$(call lib,slurmctld/engine): $(ETCD).o
# The scheduler in virtual time: the core without the daemon.
SIMPROG := $(patsubst %,$(B)/slurmctld/sim/%.o,main trace replay picture)
$(B)/sbin/sluice-sim: $(SIMPROG) $(L_CORE) $(L_CONF)
	@mkdir -p $(@D)
	$(CC) $(LDFLAGS) -o $@ $(SIMPROG) -Wl,--start-group $(L_CORE) $(L_CONF) -Wl,--end-group $(LIBS_CTLD)

$(B)/%.o: %.c
	@mkdir -p $(@D)
	$(CHECKED)$(CC) $(CPPFLAGS) $(ALLCFLAGS) -MMD -MP -c -o $@ $<
# srun --mpi=pmix: the headers now, the library when a step asks for it.
$(B)/slurmd/stepd/mpi/pmix.o: CPPFLAGS += $(shell $(PKG_CONFIG) --exists pmix && \
	echo -DHAVE_PMIX && $(PKG_CONFIG) --cflags pmix | sed 's/-I/-isystem /g')
# The same for servers that take records of jobs and profiles.
optional = $(shell $(PKG_CONFIG) --exists $(1) && echo -DHAVE_$(2) && $(PKG_CONFIG) --cflags $(1))
$(B)/daemon/post.o: CPPFLAGS += $(call optional,libcurl,CURL)
$(B)/slurmctld/jobcomp/kafka.o: CPPFLAGS += $(call optional,rdkafka,RDKAFKA)
$(B)/wire/%.o: WARN += -Wconversion
$(B)/slurmctld/core/%.o: WARN += -Wconversion

# Unit tests: <module>/test/t_*.c
TESTSRC := $(wildcard wire/base/test/t_*.c wire/test/t_*.c auth/test/t_*.c conf/test/t_*.c daemon/test/t_*.c \
             slurmctld/core/test/t_*.c slurmctld/core/sched/test/t_*.c slurmctld/test/t_*.c \
             slurmctld/net/test/t_*.c slurmctld/journal/test/t_*.c slurmctld/sim/t_*.c slurmd/test/t_*.c \
             slurmd/stepd/test/t_*.c slurmd/core/test/t_*.c \
             slurmdbd/test/t_*.c)
TESTS := $(patsubst %.c,$(B)/%,$(TESTSRC))
# Measurements of the core, built when they are named: make build/compat-tests/bench/bench_grow
BENCHES := $(patsubst %.c,$(B)/%,$(wildcard compat-tests/bench/bench_*.c))
SIMOBJ := $(filter-out $(B)/slurmctld/sim/t_% %/main.o,$(call obj,slurmctld/sim))
# A test links the rooms that it tests and those that they may use.
tests-in = $(filter $(1:%=$(B)/%/%),$(TESTS))
$(call tests-in,wire): ROOMS := $(L_WIRE)
$(call tests-in,auth): ROOMS := $(L_AUTH)
$(call tests-in,conf): ROOMS := $(L_CONF)
$(call tests-in,daemon): ROOMS := $(L_DAEMON)
$(call tests-in,slurmctld): ROOMS := $(L_CTLD)
$(call tests-in,slurmctld/net): ROOMS := $(call libs,slurmctld/stats slurmctld/net) $(L_CORE) $(L_DAEMON) $(L_CONF)
$(call tests-in,slurmctld/journal): ROOMS := $(call libs,$(addprefix slurmctld/,engine copy stats net journal)) \
                                             $(L_CORE) $(L_DAEMON) $(L_CONF)
$(call tests-in,slurmctld/core) $(BENCHES): ROOMS := $(L_CORE) $(L_CONF)
$(B)/compat-tests/bench/bench_engine: ROOMS := $(call libs,slurmctld/engine) $(L_DAEMON)
$(call tests-in,slurmctld/sim): ROOMS := $(SIMOBJ) $(L_CTLD)
$(call tests-in,slurmd): ROOMS := $(L_NODE)
$(call tests-in,slurmd/stepd): ROOMS := $(L_STEP)
$(call tests-in,slurmdbd): ROOMS := $(L_DBD)
.SECONDEXPANSION:
$(TESTS) $(BENCHES): $(B)/%: $(B)/%.o $$(ROOMS)
	$(CC) $(LDFLAGS) -rdynamic -o $@ $< -Wl,--start-group $(ROOMS) -Wl,--end-group $(sort $(LIBS_CTLD) $(LIBS_NODE))

# Bad frames over real connections: compat-tests/fuzz/run starts it.
FUZZ := $(B)/compat-tests/fuzz/fuzz
$(FUZZ): $(FUZZ).o $(L_AUTH)
	$(CC) $(LDFLAGS) -o $@ $< -Wl,--start-group $(L_AUTH) -Wl,--end-group $(LIBS_AUTH) -lpthread -lm

# Jobs for an accounting service: compat-tests/bench/accounting.py starts it.
DBDLOAD := $(B)/compat-tests/bench/dbdload
$(DBDLOAD): $(DBDLOAD).o $(L_CTLD)
	$(CC) $(LDFLAGS) -o $@ $< -Wl,--start-group $(L_CTLD) -Wl,--end-group $(LIBS_CTLD)

# The least that a submission can cost: compat-tests/bench/run builds and starts it.
$(B)/compat-tests/bench/floor: $(B)/compat-tests/bench/floor.o $(L_DAEMON) $(L_CONF)
	$(CC) $(LDFLAGS) -o $@ $< -Wl,--start-group $(L_DAEMON) $(L_CONF) -Wl,--end-group $(LIBS_CTLD)

unit-programs: $(TESTS)
check-unit: $(TESTS)
	@compat-tests/run-tap $(TESTS)

# Manual pages of configuration files: made from the tables that are compiled in.
PAGES := $(B)/man/slurm.conf.5 $(B)/man/cgroup.conf.5 $(B)/man/gres.conf.5
$(B)/man/mkkeys: $(B)/man/mkkeys.o $(L_CONF)
	$(CC) $(LDFLAGS) -o $@ $< -Wl,--start-group $(L_CONF) -Wl,--end-group $(LIBS_CTLD)
$(PAGES): $(B)/man/%: man/%.in $(B)/man/mkkeys
	@mkdir -p $(@D)
	$(B)/man/mkkeys man/$*.in $(basename man/$*).keys > $@.new && mv $@.new $@
man: $(PAGES)

install: $(PROGS) $(PAGES)
	install -d $(DESTDIR)$(PREFIX)/sbin $(DESTDIR)$(PREFIX)/share/man/man8 $(DESTDIR)$(PREFIX)/share/man/man5
	install -m 755 $(PROGS) contrib/sluice-engine $(DESTDIR)$(PREFIX)/sbin/
	@for m in man/*.8 man/*.5 $(PAGES); do [ -e $$m ] && install -m 644 $$m $(DESTDIR)$(PREFIX)/share/man/man$${m##*.}/ || :; done
	@[ -n "$(DESTDIR)" ] || printf '%s\n' "Installed in $(PREFIX). What is left to do:" \
		"  1. the same /etc/slurm/slurm.conf on every host (docs/guides/one-machine.md has a short one)" \
		"  2. a user slurm, and munged with the same key everywhere" \
		"  3. 'slurmctld -t' checks the configuration; then start slurmctld here and slurmd on the nodes" \
		"     (units for systemd: contrib/debian/*.service; 'make deb' and 'make rpm' make packages that have them)"

clean:
	rm -rf build build-san

-include local.mk $(shell find $(B) -name '*.d' 2>/dev/null)
.PHONY: man all unit-programs check-unit install clean
.SECONDARY:
