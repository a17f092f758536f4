# Builds the sources and the earlier packages that some tests need. The top Makefile includes this file.

SOURCE = build/source/cmonha-ui-$(VERSION)
$(SOURCE):
	$(Q)rm -rf $(@D) && mkdir -p $(@D) && $(PACK) | tar -x -C $(@D)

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

rpm-old: $(subst %,$(PREVIOUS),$(OLD_RPM)) ## Build the RPM package of the previous version into build/old-rpm/, from the history
# It is built from its own spec file, and against the stubs.
$(OLD_RPM): $(RPM_STUBS)/done
	$(OLD_SOURCES)
	$(Q)mkdir $(@D)/source-$*/SOURCES
	$(Q)tar -czf $(@D)/source-$*/SOURCES/cmonha-ui-$*.tar.gz -C $(@D)/source-$* --transform 's,^cmonha-ui,&-$*,S' cmonha-ui
	$(Q)MAKEFLAGS= SAN= $(call rpmbuild_in,$(@D)/source-$*,$(@D)/source-$*/cmonha-ui/rpm/debian.macros) \
		--without check -bb $(@D)/source-$*/cmonha-ui/rpm/cmonha-ui.spec >$(@D)/source-$*/log 2>&1 || { tail -n 20 $(@D)/source-$*/log; exit 1; }
	$(Q)mv $(@D)/source-$*/RPMS/*/cmonha-ui-$*-*.rpm $@ && rm -rf $(@D)/source-$*
	@echo $@

.PHONY: $(SOURCE) deb-old rpm-old
