# Builds and runs the tests. The top Makefile includes this file; README.md beside it says which test is for what.

UNIT_C     = $(wildcard tests/unit/*/check_*.c)
FUZZ_C     = $(wildcard tests/fuzz/fuzz_*.c)
SUPPORT_C  = $(wildcard tests/unit/support/*.c)
SUPPORT    = $(BUILD)/libsupport.a
UNIT       = $(patsubst tests/unit/%.c,$(BUILD)/unit/%,$(UNIT_C))
MODELS     = $(BUILD)/model/absence $(BUILD)/model/handover $(BUILD)/model/holder $(BUILD)/model/leader
FUZZERS    = $(patsubst tests/fuzz/%.c,build/fuzz/%,$(FUZZ_C))

# With the usual linker, the test programs take as long to link as to compile.
QUICK_LINKER = $(eval QUICK_LINKER := $$(shell $(CC) -fuse-ld=gold -Wl,--version >/dev/null 2>&1 && echo -fuse-ld=gold))$(QUICK_LINKER)

# Fixtures are a library too: a test program links only those that it uses.
$(SUPPORT): $(call object,$(SUPPORT_C))
	$(call say,AR,$@)
	$(Q)rm -f $@
	$(Q)ar rcs $@ $^

$(BUILD)/unit/%: $(BUILD)/tests/unit/%.o $(BUILD)/tests/unit/support/unit.o $(SUPPORT) $(LIBRARY)
	$(call say,LD,$@)
	$(Q)mkdir -p $(@D)
	$(Q)$(CC) $(CFLAGS) $(OUR_LDFLAGS) $(LDFLAGS) $(QUICK_LINKER) -o $@ $(filter %.o,$^) $(filter %.a,$^) $(LIBS) $$($(PKG_CONFIG) --libs check)

$(BUILD)/model/%: $(call object,tests/model/%.c tests/model/world.c tests/model/search.c) $(LIBRARY)
	$(call say,LD,$@)
	$(Q)mkdir -p $(@D)
	$(Q)$(CC) $(CFLAGS) $(OUR_LDFLAGS) $(LDFLAGS) -o $@ $^ $(LIBS)

build/fuzz/fuzz_%: build/fuzz/tests/fuzz/fuzz_%.o $(LIBRARY)
	$(call say,LD,$@)
	$(Q)$(CC) $(CFLAGS) $(OUR_LDFLAGS) -fsanitize=fuzzer $(LDFLAGS) -o $@ $^ $(LIBS)

$(BUILD)/hurry.so: tests/hosts/hurry.c
	$(call say,CC,$<)
	$(Q)mkdir -p $(@D)
	$(Q)$(CC) -D_GNU_SOURCE -std=c11 -Wall $(WERROR) -fPIC -shared -o $@ $<

# The product as a package installs it, for the contract and for the hosts of tests/hosts.
INSTALLED = $(BUILD)/installed
$(INSTALLED): $(PROGRAMS) $(BUILD)/hurry.so Makefile $(shell find conf)
	$(Q)rm -rf $@ $@.new
	$(Q)$(MAKE) --no-print-directory DESTDIR='$(abspath $@.new)' install >/dev/null
	$(Q)mv $@.new $@ && touch $@

unit-programs: $(UNIT)
# The fuzzers, which only "make fuzz" runs, must at least compile.
test-objects: $(call object,$(UNIT_C) $(SUPPORT_C) $(FUZZ_C) $(wildcard tests/model/*.c))
test-programs: test-objects $(INSTALLED) unit-programs $(MODELS)

# The parts of the table tests/parts. Their programs are built into a directory of their own with -O1, which compiles much faster
# than -O2 -g and still lets the model be searched quickly. The programs leave LeakSanitizer off by themselves, see lab/sanitized.c.
SANITIZED_RUN = $(filter 1,$(SAN))
FAST = build/fast$(if $(SANITIZED_RUN),-san)
SUBMAKE = $(MAKE_COMMAND) --no-print-directory say= SAN=$(SAN)
PARTS = $(if $(SANITIZED_RUN),ASAN_OPTIONS=detect_leaks=1) DEB_BUILD_OPTIONS="nocheck $$DEB_BUILD_OPTIONS" SUITE='$(SUITE)' PREVIOUS=$(PREVIOUS) BUILD=$(FAST) \
        SUBMAKE='$(SUBMAKE)' SUBMAKE_FAST="$(SUBMAKE) -j$$(nproc) BUILD=$(FAST) CFLAGS=-O1" \
        DEB=$(DEB) TRIXIE_DEB=$(BUILD)/deb-trixie/$(notdir $(DEB)) RPM='build/rpm/RPMS/*/*.rpm' SRPM='build/rpm/SRPMS/*.src.rpm' tests/run/parts
BUILT_PARTS = BUILT=1 BUILD=$(BUILD) tests/run/parts
PROVE = tests/run/prove

check-fast: ## Run the quick tests, which need neither the lab nor root. REPEAT=N: so many times, and count what has failed
check: ## Run the tests that do not depend on timing, and one scenario from installation through a failover to removal
check-all: ## Run both, the lab, upgrades, faults, browser, nemesis and linters. ONLY="PART…" of tests/parts. SAN=1: with sanitizers
check-long: ## Run the longer proofs of the same table, of which check-all has samples. The release checklist has this
# check-all includes the first two, which therefore do nothing beside it. SUITE: package and lab of that suite alone.
check-fast check check-all check-long:
	@$(if $(and $(filter check-fast check,$@),$(filter check-all,$(MAKECMDGOALS))),:, \
		tests/run/prepare $@ && $(PARTS) $(or $(ONLY),$(if $(SUITE),lab versions),$@))

# A NAME is that of a file or of a group.
CHOSEN_UNIT = $(if $(ONLY),$(foreach name,$(ONLY),$(or $(filter %/check_$(name) $(BUILD)/unit/$(name)/%,$(UNIT)),tests/unit/*/check_$(name).c)),$(UNIT))
check-unit: $(CHOSEN_UNIT) $(if $(ONLY),,$(call object,$(FUZZ_C))) ## Run the unit tests, or ONLY="NAME…" of tests/unit/*/check_NAME.c or tests/unit/NAME
	@$(BUILT_PARTS) $(if $(ONLY),$(subst /check_,/,$(CHOSEN_UNIT:$(BUILD)/%=%)),unit)

check-model: $(MODELS) ## Visit every state of the failover protocol. WAYS=1 shows how each situation arises. ONLY=search or faults: that half
	@COMPILE='$(CC) $(UNFORTIFY) -D_GNU_SOURCE $(GROUPS:%=-iquote src/%) $(OUR_CFLAGS) $(CFLAGS) $(OUR_LDFLAGS)' LIBS='$(LIBS)' ONLY='$(ONLY)' $(PROVE) 'tests/model/run $(BUILD) $(if $(WAYS),-w)'

check-cli: $(INSTALLED) ## Run the command line's tests, or ONLY="NAME…" of tests/cli/NAME.sh
	@$(BUILT_PARTS) $(or $(ONLY:%=cli/%),cli)

check-contract: $(INSTALLED) ## Hold the public interface against tests/contract/interface.txt, or ONLY="BEGINNING" of lines
	@BEGINNING='$(ONLY)' $(BUILT_PARTS) contract

check-golden: $(TOOL) ## Compare rendered files with the stored ones; test them with haproxy and keepalived
	@$(BUILT_PARTS) golden

golden-update: $(TOOL) ## Store what is rendered now (then read git diff)
	@tests/run/alone tests/golden/run --accept $(TOOL) >$(BUILD)/golden.log || { grep -v '^ok - ' $(BUILD)/golden.log; exit 1; }

SECONDS ?= 60
fuzz: ## Fuzz every input for SECONDS (60) each. Installs clang by apt
	@tests/setup fuzz
	@$(MAKE) --no-print-directory FUZZ=1 $(FUZZERS)
	@$(PROVE) 'tests/run/fuzz $(SECONDS) $(FUZZERS)'

check-neighbours: ## Hostile clients, foreign origins, another HAProxy on the same ports, a busy host: in the lab
	@tests/setup lab
	@$(MAKE) --no-print-directory deb
	@$(PROVE) 'tests/lab/end-to-end $(DEB) neighbours busy' \
		'tests/lab/end-to-end $(DEB) host'

check-changes: ## Every kind of change of the cluster file, node by node, in the lab: one holder, and what a client and a person lose
	@tests/setup browser
	@$(MAKE) --no-print-directory deb
	@$(PROVE) 'tests/lab/end-to-end $(DEB) changes' \
		'tests/browser/person $(DEB) $(addprefix --only=,router-id second-vip node leader-port check-port xinetd check-port)'

# The vendor's ccmgr asks the controller up to three times for a login, and a shared login has two rounds: 12 s with this delay.
check-cluster: ## apply --cluster over real ssh, in the lab: a connection lost at each step, two operators at once, slow controllers
	@tests/setup lab
	@$(MAKE) --no-print-directory deb deb-old OLD_VERSIONS=0.1.0
	@$(PROVE) 'tests/lab/end-to-end $(DEB) cluster-failures' 'tests/lab/end-to-end $(DEB) web-ui-first-apply migration' \
		'env LAB_SIM_OPTIONS=--habit=delay=2000 LAB_BROWSER_SECONDS=20 tests/lab/end-to-end $(DEB) web-ui-readme'

check-firewalls: $(INSTALLED) ## Who reaches which port before and after the advised commands, with the real ufw and firewalld
	@tests/setup lab
	@$(PROVE) 'tests/firewall/run $(INSTALLED) $(ONLY)'
.PHONY: check-firewalls

check-partial: ## A node that runs but does not serve, in the lab: blocked ports, a lost route, lost frames, a hung HAProxy
	@tests/setup lab
	@$(MAKE) --no-print-directory deb
	@$(PROVE) 'tests/lab/end-to-end $(DEB) web-ui-partial web-ui-harmless web-ui-restarts' 'tests/lab/nemesis $(DEB) --partial --certificate --minutes 6'

check-site: ## The README's commands in the usual lab, and at a site with a proxy, a firewall and banned hosts. LAB_UI_RELEASE=2.3.4: that release
	@tests/setup lab
	@$(MAKE) --no-print-directory deb
	@$(PROVE) 'tests/lab/end-to-end $(DEB) web-ui-readme web-ui-site'

check-browser: ## The pages in Chromium, and a UI that is open while the leader moves. Installs Chromium by apt
	@tests/setup browser
	@$(MAKE) --no-print-directory deb
	@$(PROVE) 'tests/browser/run $(DEB)'

ROUNDS ?= 1
check-person: ## A person in Chromium who works while things happen to the cluster: do they notice? ROUNDS=N; EVENTS="leader power …"
	@tests/setup browser
	@$(MAKE) --no-print-directory deb
	@$(PROVE) 'tests/browser/person $(DEB) --rounds $(ROUNDS) $(EVENTS:%=--only %)'

screenshots: $(INSTALLED) ## Draw the picture of the README again
	@tests/setup browser
	@tests/hosts/run $(BUILD)/installed tests/browser/picture tests/browser/leader.png

demo: ## See it live: somebody works in the web UI while nodes fail. KEEP=1 leaves the nodes up. FORM=hosts or loopback: a lighter form
	@KEEP=$(KEEP) tests/demo/run

EVERY ?= 1
faults: ## Make each kind of system call of apply and remove fail once, and be the last one once; EVERY=N: one in N
	@tests/setup lab
	@$(MAKE) --no-print-directory deb
	@$(PROVE) 'tests/lab/faults $(DEB) --every $(EVERY)'

MINUTES ?= 30
nemesis: ## Inject random failures and check the invariants: MINUTES=30 SEED=…
	@tests/setup lab
	@$(MAKE) --no-print-directory deb
	@$(PROVE) 'tests/lab/nemesis $(DEB) --minutes $(MINUTES) $(if $(SEED),--seed $(SEED))'

soak: ## Query the checks 200 times a second for an hour, or MINUTES=…: no leak, no wrong response
	@tests/setup lab
	@$(MAKE) --no-print-directory deb
	@tests/lab/soak $(DEB) $(if $(filter file,$(origin MINUTES)),,--minutes $(MINUTES))

check-history: ## Break the lab, and compare the incidents with what a client has measured; NIGHT_MINUTES=20 for longer
	@tests/setup lab
	@$(MAKE) --no-print-directory deb deb-old OLD_VERSIONS=0.8.0
	@$(PROVE) 'tests/lab/end-to-end $(DEB) history web-ui-night'

slow-network: ## Lose and delay frames for 30 minutes, or MINUTES=…: no failover
	@tests/setup lab
	@$(MAKE) --no-print-directory deb
	@tests/lab/slow-network $(DEB) --minutes $(MINUTES)

bench: ## Measure against the manual setup, in one run
	@tests/setup bench && tests/setup browser
	@$(MAKE) --no-print-directory deb
	@tests/bench/run $(DEB)

lab-down: ## Remove the lab, whatever its state
	@tests/lab/lab down
	@LAB_NAME=$${LAB_NAME:-lab}2 tests/lab/lab down # the second lab of `make check-all`

# Runs clang-tidy over one C file, with the flags that build it: `make src/cmonha-ui/cli/check.c.lint`. tests/style asks for those it lints.
%.lint: %
	@report=$$(clang-tidy --quiet $< -- $(OUR_CPPFLAGS) $(CPPFLAGS) $(OUR_CFLAGS) $(CFLAGS) 2>&1) || { echo "$$report"; exit 1; }

.PHONY: check-site check-partial check-history unit-programs test-objects test-programs check-fast check-unit check-model check-cli check-contract check-golden golden-update check check-all check-long fuzz check-neighbours check-changes check-cluster check-browser check-person screenshots demo faults nemesis soak slow-network bench lab-down
