# SPDX-License-Identifier: Apache-2.0
# Targets that use the daemons: tests against stock programs, and the demo.
#
#   make check         every test: units, layers, and stock clients of three
#                      releases against our daemons; first, as root, it installs
#                      what is missing (make setup does only that)
#   make check T=NAME  one test: T=t_life (a unit program), T=50-srun, T="t_life 50-srun"
#   make check-long    what takes longer, or needs a browser: the page, packages
#                      in clean trees and in machines that boot, Docker, other compilers
#                      and ARM, and check-laws; SLUICE_DEBIAN=bookworm: on that only
#   make check-laws    the laws of the core over a million random events (SEED, LAWS=1800 runs)
#   make check-stock   the same black-box tests against stock daemons
#   make check-mix     clients x controllers x node daemons of every release, in
#                      mixed clusters; writes docs/compatibility.md
#   make check-fuzz    bad frames of every message to both daemons: N messages
#                      (10,000,000), SEED=1; SAN=1 for sanitizers
#   make check-kill9   1,000 kill -9 of slurmctld under a submit load
#   make check-ha      three controllers without a shared disk: N random faults (1000), SEED
#   make deb           Debian packages of this checkout, in build/deb
#   make rpm           RPM packages, in build/rpm
#   make demo          a two-host cluster with our daemons; make demo-stop

setup:
	@compat-tests/setup-stock

# A make of its own builds: only that one finds what was installed now.
check: setup
	@$(MAKE) -s -j"$$(nproc)" all $(if $(T),$(foreach t,$(T),$(filter %/$(t),$(TESTS))),man unit-programs $(FUZZ))
	@$(if $(SAN),SLUICE_BUILD=$(CURDIR)/$(B)) compat-tests/check $(T:%=--only=%) --unit $(TESTS)

check-long: all man check-laws
	@compat-tests/setup-stock --long
	@compat-tests/check --long

check-stock:
	@compat-tests/check --daemons=stock

check-mix: all
	@compat-tests/matrix

check-layers: all
	@compat-tests/run-tap compat-tests/check-layers

check-kill9: all
	@SLUICE_KILLS=1000 compat-tests/run-tap --timeout=14400 compat-tests/kill9

check-ha: all
	@SLUICE_BUILD=$(CURDIR)/$(B) compat-tests/ha --faults $(or $(N),1000) --seed $(or $(SEED),1)

# $(call laws,program,seed and length): only what failed is shown
laws = $(B)/slurmctld/$(1) $(2) > $(B)/laws.out || { grep -v '^ok' $(B)/laws.out; false; }
check-laws: unit-programs
	@$(call laws,sim/t_sim,$(or $(SEED),1000) $(or $(LAWS),1800) 600)
	@$(call laws,core/sched/test/t_first,$(or $(SEED),1) 100000)
	@$(call laws,core/sched/test/t_random,$(or $(SEED),7) 100000)

check-fuzz: all $(FUZZ)
	@SLUICE_BUILD=$(CURDIR)/$(B) nice compat-tests/fuzz/run --count $(or $(N),10000000) --seed $(or $(SEED),1)

deb:
	@contrib/debian/build

rpm:
	@contrib/rpm/build

demo:
	@contrib/demo start

demo-stop:
	@contrib/demo stop

.PHONY: deb rpm setup check check-long check-stock check-mix check-layers check-laws check-kill9 check-ha check-fuzz demo demo-stop
