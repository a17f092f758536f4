# Builds the packages and publishes them. The top Makefile includes this file; README.md beside it has the details.

# Packages are built from a copy of what is under version control, as it is now (without git: of what
# was not built), dated as the changelog is: the same sources make the same package anywhere.
PACKED = { git -c safe.directory='*' ls-files -z 2>/dev/null | grep -z . || \
         find . \( -path ./build -o -path ./.git -o -name __pycache__ \) -prune -o \( -type f -o -type l \) -print0; } | \
         xargs -0 sh -c 'for f; do [ ! -e "$$f" ] || printf "%s\0" "$$f"; done' sh
NOT_PACKED = git -c safe.directory='*' ls-files -o --exclude-standard 2>/dev/null | sed 's/^/not packed, unknown to git: /' >&2
PACK_DATE = @$(shell date -d "$$(sed -n 's/^ -- .*>  //p' debian/changelog 2>/dev/null | head -n 1)" +%s)
PACK = $(PACKED) | LC_ALL=C tar -c --null --files-from=- --sort=name --mtime=$(PACK_DATE) \
       --owner=0 --group=0 --numeric-owner --mode=go=u-w --format=gnu --transform 's,^\(\./\)\?,cmonha-ui-$(VERSION)/,S'

TARBALL = build/cmonha-ui-$(VERSION).tar
dist: ## Write the source archive into build/
	$(Q)mkdir -p build
	$(Q)$(NOT_PACKED)
	$(Q)$(PACK) >$(TARBALL)
	$(Q)gzip -nf $(TARBALL)
	@echo $(TARBALL).gz

# A package that was built on a newer system is of use there, so the build only warns. "repo" and "bundle" refuse it.
warn_of_targets = src/release/satisfiable $(1) || \
                  echo 'warning: this package does not install on every supported system; one built on Debian 12 does' >&2

# SUITE=trixie: the package for that Debian suite, built in a clean root of it; the lab's nodes have that suite too.
# KEEP_TREE=1 leaves the directory in which it was built.
SUITE ?=
ifneq ($(SUITE),)
export LAB_SUITE = $(SUITE)
endif
BUILD_PACKAGE = dpkg-buildpackage -us -uc -b $(DEB_OPTIONS)
DEB_DIR = $(BUILD)/deb$(SUITE:%=-%)
DEB = $(DEB_DIR)/cmonha-ui_$(VERSION)_$(shell dpkg --print-architecture 2>/dev/null).deb
deb: $(DEB) ## Build the Debian package into build/deb/. SUITE=trixie: in a root of that suite, into build/deb-trixie/
$(DEB): $(wildcard src/*/* src/*/*/* conf/* conf/*/* debian/* debian/*/*) Makefile NEWS.md
	$(Q)rm -rf $(DEB_DIR) && mkdir -p $(DEB_DIR)
	$(Q)$(NOT_PACKED)
	$(Q)$(PACK) | tar -x -p -C $(DEB_DIR)
	$(Q)$(if $(SUITE),SAN=$(SAN) tests/versions/build $(SUITE) $(DEB_DIR) cmonha-ui-$(VERSION) $(BUILD_PACKAGE), \
		cd $(DEB_DIR)/cmonha-ui-$(VERSION) && SAN=$(SAN) $(BUILD_PACKAGE))
	$(Q)$(if $(KEEP_TREE),,rm -rf $(DEB_DIR)/cmonha-ui-$(VERSION))
	$(Q)$(call warn_of_targets,$(DEB))
	@echo $(DEB)

# On Enterprise Linux, rpmbuild needs no options. On Debian and Ubuntu it gets the macros that their rpm lacks, cannot check
# BuildRequires because the packages have other names there, and links against stubs, so that the RPM does not require
# Debian's symbol versions. The source RPM is the same everywhere.
ON_DEBIAN = $(wildcard /etc/debian_version)
RPM_DIR = $(BUILD)/rpm
RPM_STUBS = build/rpm-stubs
# rpmbuild_in TOP_DIRECTORY,MACRO_FILE
rpmbuild_in = rpmbuild --define '_topdir $(abspath $(1))' $(if $(ON_DEBIAN),--nodeps --load $(2) \
              --define "build_ldflags $$(rpm --load $(2) --eval '%{build_ldflags}') -L$(abspath $(RPM_STUBS))")
RPMBUILD = $(call rpmbuild_in,$(RPM_DIR),rpm/debian.macros)
$(RPM_STUBS)/done: src/release/make-stubs $(wildcard src/release/stubs/*)
	$(Q)CC='$(CC)' src/release/make-stubs $(@D) libcurl.so.4 libjansson.so.4 && touch $@

$(RPM_DIR)/SPECS/cmonha-ui.spec: dist
	$(Q)rm -rf $(RPM_DIR)/SOURCES $(RPM_DIR)/SPECS && mkdir -p $(RPM_DIR)/SOURCES $(RPM_DIR)/SPECS
	$(Q)cp $(TARBALL).gz $(RPM_DIR)/SOURCES
	$(Q)sed 's/^\(Version: *\).*/\1$(VERSION)/' rpm/cmonha-ui.spec >$@

srpm: $(RPM_DIR)/SPECS/cmonha-ui.spec ## Build the source RPM into build/rpm/SRPMS/, for rpmbuild --rebuild or mock
	$(Q)rm -rf $(RPM_DIR)/SRPMS && $(RPMBUILD) -bs $<
	@ls $(RPM_DIR)/SRPMS/*.src.rpm

rpm: $(RPM_DIR)/SPECS/cmonha-ui.spec $(if $(ON_DEBIAN),$(RPM_STUBS)/done) ## Build the RPM package into build/rpm/RPMS/
	$(Q)rm -rf $(RPM_DIR)/RPMS && $(RPMBUILD) $(RPM_OPTIONS) -bb $<
	$(Q)$(call warn_of_targets,$(RPM_DIR)/RPMS/*/cmonha-ui-$(VERSION)-*.rpm)
	@ls $(RPM_DIR)/RPMS/*/*.rpm

# This machine's distribution, such as bookworm or el9.
HOST_DISTRIBUTION = $(shell . /etc/os-release && echo "$${PLATFORM_ID:-$$VERSION_CODENAME}" | sed 's/^platform://')

# The systems that the repository serves, and therefore the formats that are built. Enterprise Linux cannot build a .deb.
# It builds for its own release, but must not publish what the nodes of the repository's earlier RPMs cannot install.
ALL_TARGETS = $(notdir $(wildcard src/release/targets/*))
EL_TARGETS = $(filter el%,$(ALL_TARGETS))
SERVED_EL = $(foreach target,$(EL_TARGETS),$(if $(wildcard $(REPO_DIR)/yum/*.$(target).*.rpm),$(target)))
OWN_EL = $(sort $(or $(filter $(EL_TARGETS),$(HOST_DISTRIBUTION)),$(EL_TARGETS)) $(SERVED_EL))
TARGETS ?= $(if $(ON_DEBIAN),$(ALL_TARGETS),$(if $(PACKAGES),$(filter-out el%,$(ALL_TARGETS)) )$(OWN_EL))
TARGET_FILES = $(foreach target,$(TARGETS),$(if $(findstring /,$(target)),,src/release/targets/)$(target))
FORMATS = $(if $(PACKAGES)$(WITHDRAW),,$(or $(sort $(shell sed -n 's/^@format //p' $(TARGET_FILES) </dev/null)),$(error TARGETS must name some of: $(ALL_TARGETS))))
BUILT_deb = $(DEB)
BUILT_rpm = $(RPM_DIR)/RPMS/*/*.rpm
REPO_DIR ?= build/repo
repo: ## Publish into signed apt and yum repositories. REPO_DIR=build/repo REPO_URL=https://… REPO_KEY=FINGERPRINT (else a test key) PACKAGES="…" (else built) TARGETS="jammy el9 …" WITHDRAW=VERSION
	@src/release/setup repo $(FORMATS)
	@$(if $(FORMATS),$(MAKE) --no-print-directory $(FORMATS))
	$(Q)REPO_URL='$(REPO_URL)' REPO_KEY='$(REPO_KEY)' KEY_HOME='$(or $(KEY_HOME),build/repo-key)' WITHDRAW='$(WITHDRAW)' TARGETS='$(TARGETS)' \
		src/release/publish '$(REPO_DIR)' $(or $(PACKAGES),$(foreach format,$(FORMATS),$(BUILT_$(format))))
	@echo "published; see $(REPO_DIR)/INSTALL"

DISTRIBUTION = $(or $(SUITE),$(HOST_DISTRIBUTION))
FOR_EL = $(filter el%,$(DISTRIBUTION))
bundle: ## One file that installs a node without a network, into build/bundle/. SUITE=trixie (else this distribution) PACKAGE=FILE (else built) SOURCES=FILE
	@src/release/setup bundle $(if $(PACKAGE),,$(if $(FOR_EL),rpm,deb))
	@[ -n "$(PACKAGE)" ] || $(MAKE) --no-print-directory $(if $(FOR_EL),rpm,deb)
	$(Q)SOURCES='$(SOURCES)' src/release/bundle build/bundle $(DISTRIBUTION) \
		$(or $(PACKAGE),$(if $(FOR_EL),$(RPM_DIR)/RPMS/*/cmonha-ui-$(VERSION)-*.rpm,$(DEB)))

.PHONY: $(RPM_DIR)/SPECS/cmonha-ui.spec dist deb srpm rpm repo bundle
