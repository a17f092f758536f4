# Tests of the packages on each platform. The top Makefile includes this file.

check-bundle: ## The bundles of both packages on nodes without any repository
	@tests/setup lab && tests/setup repo
	@$(MAKE) --no-print-directory deb rpm
	@$(PROVE) 'tests/repo/offline $(DEB)' 'tests/repo/offline $(RPM_DIR)/RPMS/*/*.rpm'

check-packages: ## lintian of two suites, rpmlint, reproducible, source RPM, dnf against the signed repository
	@tests/setup lab && tests/setup repo
	@$(MAKE) --no-print-directory deb rpm srpm
	@$(PROVE) 'tests/repo/run $(DEB) $(RPM_DIR)/RPMS/*/*.rpm $(RPM_DIR)/SRPMS/*.src.rpm'

check-debian: ## autopkgtest and piuparts in the lab's root, a cross build for arm64
	@tests/setup debian
	@$(MAKE) --no-print-directory deb
	$(Q)rm -rf build/source && mkdir -p build/source && $(PACK) | tar -x -C build/source
	@$(PROVE) 'tests/repo/debian $(DEB) build/source/cmonha-ui-$(VERSION)'

check-provisioning: ## Every way of installing ends in the same cluster; the Ansible role through a cluster's life and the patch playbook, with apt and with dnf
	@tests/setup provisioning && tests/setup repo
	@$(MAKE) --no-print-directory deb rpm deb-old rpm-old OLD_VERSIONS=0.8.0
	$(Q)cd conf/provisioning/ansible && HOME=$(CURDIR)/build LC_ALL=C.UTF-8 ansible-lint --offline --profile production --project-dir . </dev/null
	@$(PROVE) 'tests/lab/end-to-end $(DEB) debconf ansible route-readme route-debconf route-image route-cloud-init route-bundle route-ansible route-patch' \
		'tests/lab/end-to-end $(RPM_DIR)/RPMS/*/*.rpm route-rpm route-ansible route-patch'

# The released versions, for tests of the upgrade: from the history, which a shallow clone does not have. Each is built once.
# The Debian packages are compiled with -O1 and without debugging information, which takes half the time.
RELEASED = tests/upgrade/released
OLD_VERSIONS = $(shell sed -n 's/^\([0-9][^ ]*\) .*/\1/p' $(RELEASED))
PREVIOUS = $(lastword $(filter-out $(VERSION),$(OLD_VERSIONS)))
OLD_DEB = build/old/cmonha-ui_%_$(shell dpkg --print-architecture 2>/dev/null).deb
OLD_RPM = build/old-rpm/cmonha-ui-%-1.el9.$(shell uname -m).rpm
# OLD_SOURCES: the sources of version $* in $(@D)/source-$*.
define OLD_SOURCES
	$(Q)commit=$$(sed -n 's/^$* //p' $(RELEASED)) && { git cat-file -e "$$commit^{commit}" 2>/dev/null || \
		{ echo "version $*: its commit $$commit is not in this clone; to fetch the history: git fetch --unshallow" >&2; exit 1; }; } && \
		rm -rf $(@D)/source-$* && mkdir -p $(@D)/source-$*/cmonha-ui && git archive "$$commit" | tar -x -C $(@D)/source-$*/cmonha-ui
endef

deb-old: $(foreach version,$(OLD_VERSIONS),$(subst %,$(version),$(OLD_DEB))) ## Build the packages of all released versions into build/old/, from the history
$(OLD_DEB):
	$(OLD_SOURCES)
	$(Q)cd $(@D)/source-$*/cmonha-ui && MAKEFLAGS= SAN= SUITE= DEB_BUILD_OPTIONS="nocheck noautodbgsym" DEB_CFLAGS_APPEND="-O1 -g0" dpkg-buildpackage -us -uc -b >../log 2>&1 || { tail -n 20 ../log; exit 1; }
	$(Q)mv $(@D)/source-$*/cmonha-ui_*.deb $@ && rm -rf $(@D)/source-$*
	@echo $@

rpm-old: $(foreach version,$(OLD_VERSIONS),$(subst %,$(version),$(OLD_RPM))) ## Build the RPM packages of all released versions into build/old-rpm/, from the history
# Their own "make rpm" would require Debian's symbol versions, which the lab's nodes refuse as Enterprise Linux does. So each is
# built from its own spec file, but against the stubs. That of 0.1.0 takes its version from the macro our_version.
$(OLD_RPM): $(RPM_STUBS)/done
	$(OLD_SOURCES)
	$(Q)mkdir $(@D)/source-$*/SOURCES
	$(Q)tar -czf $(@D)/source-$*/SOURCES/cmonha-ui-$*.tar.gz -C $(@D)/source-$* --transform 's,^cmonha-ui,&-$*,S' cmonha-ui
	$(Q)MAKEFLAGS= SAN= $(call rpmbuild_in,$(@D)/source-$*,$(@D)/source-$*/cmonha-ui/rpm/debian.macros) --define 'our_version $*' \
		--without check -bb $(@D)/source-$*/cmonha-ui/rpm/cmonha-ui.spec >$(@D)/source-$*/log 2>&1 || { tail -n 20 $(@D)/source-$*/log; exit 1; }
	$(Q)mv $(@D)/source-$*/RPMS/*/cmonha-ui-$*-*.rpm $@ && rm -rf $(@D)/source-$*
	@echo $@

check-upgrade: ## From each released version to this one and back, by apt and by dnf, on nodes that an administrator has touched, under load
	@tests/setup lab && tests/setup repo
	@$(MAKE) --no-print-directory deb deb-old rpm rpm-old
	@$(PROVE) 'tests/upgrade/run $(DEB)' 'tests/upgrade/run $(RPM_DIR)/RPMS/*/*.rpm'

check-monitoring: ## A real Prometheus in the lab: every alert fires at its fault and clears after it, with a table
	@tests/setup lab
	@$(MAKE) --no-print-directory deb
	@$(PROVE) 'tests/lab/end-to-end $(DEB) monitoring'

# The short form of check-el.
check-install: ## Every target can install the packages, which depend on all programs that they run; dnf installs three nodes from "make repo"
	@tests/setup lab && tests/setup repo
	@DEB_BUILD_OPTIONS=nocheck $(MAKE) --no-print-directory deb rpm RPM_OPTIONS='--quiet --without check'
	@$(PROVE) 'tests/repo/installable $(DEB) $(RPM_DIR)/RPMS/*/*.rpm' 'tests/lab/end-to-end $(RPM_DIR)/RPMS/*/*.rpm el-install leader el-build'

check-el: ## The RPM package on three nodes like Enterprise Linux: by dnf from the signed repository to the erase
	@tests/setup lab && tests/setup repo
	@$(MAKE) --no-print-directory rpm rpm-old
	@$(PROVE) 'tests/lab/end-to-end $(RPM_DIR)/RPMS/*/*.rpm el-install leader failover apply el-upgrade el-erase el-build'

check-mixed: ## Three platforms in one cluster: this Debian, the next one, and a node like Enterprise Linux; old and new package
	@tests/setup lab && tests/setup repo
	@$(MAKE) --no-print-directory deb deb-old rpm
	@$(PROVE) 'tests/lab/end-to-end $(DEB) $(RPM_DIR)/RPMS/*/*.rpm mixed leader failover'

check-versions: $(INSTALLED) ## Golden files against HAProxy and keepalived of Debian 12 to testing, or of SUITE=…. FRESH=1: with new roots
	@tests/setup lab
	@FRESH=$(FRESH) $(PROVE) 'tests/versions/run $(TOOL) $(SUITE)'

check-platforms: ## The package build, make demo and make check on Debian 13, on testing, and as on EL9; or ONLY="trixie forky el9"
	@tests/setup demo-lab
	@$(PROVE) 'tests/platforms/run $(ONLY)'

.PHONY: check-platforms check-bundle check-packages check-debian check-provisioning deb-old rpm-old check-upgrade check-monitoring check-install check-el check-mixed check-versions
