# shellcheck shell=bash
#
# What this machine must be able to do, and the cached Debian root and package repository that all nodes share.
# Sourced by ../lab.

# shellcheck source-path=SCRIPTDIR source=../../../src/release/mirrors.sh
. "$LAB_DIR/../../src/release/mirrors.sh"

# ---------------------------------------------------------------- the machine

check_machine() {
	local tool
	need_debian
	[ "$(id -u)" = 0 ] || die "needs root"
	unshare --mount true 2>/dev/null || die "this machine lets root make no mount namespace (a container without privileges?)"
	for tool in systemd-nspawn mmdebstrap apt-ftparchive ip nft nsenter unshare flock setsid python3; do
		have "$tool" || die "$tool is missing: apt-get install systemd-container mmdebstrap apt-utils iproute2 nftables util-linux python3"
	done
	check_cgroup2 || die "this machine cannot mount cgroup2 or lets no group be made in it (a container without privileges?)"
	check_overlay || die "this machine cannot mount overlayfs on tmpfs"
	check_netns || die "this machine lets root make no network namespace or no bridge in one"
}

check_cgroup2() { unshare --mount "$BASH" "$LAB" __cgroup 2>/dev/null; }

# In a mount namespace of its own: /sys/fs/cgroup is cgroup2 afterwards. Where it is already, a second mount at the same
# place is refused by the kernel, and not needed.
own_cgroup2() {
	[ -e /sys/fs/cgroup/cgroup.controllers ] || mount -t cgroup2 cgroup2 /sys/fs/cgroup
	mkdir -p "$GROUP"
}

check_overlay() {
	unshare --mount sh -c 'mount -t tmpfs none /mnt && cd /mnt && mkdir l u w m &&
		mount -t overlay none -o lowerdir=l,upperdir=u,workdir=w m && touch m/x' 2>/dev/null
}

check_netns() {
	unshare --net sh -c 'ip link add br0 type bridge && ip link add v1 type veth peer name v2 && ip link set v1 master br0' 2>/dev/null
}

# ---------------------------------------------------------------- the cache: a root and a package repository for each suite

# What the root has, and what the nodes must be able to install besides. The root has none of ours or of what ours pulls
# in: the tests look whether apt does, and whether a purge leaves a trace.
ROOT_PACKAGES='systemd systemd-sysv dbus iproute2 procps python3 openssl curl netbase debconf apt-utils'
REPO_PACKAGES='haproxy keepalived xinetd nftables libcurl4 libjansson4 libssl3 libyaml-0-2 ucf adduser strace'
ROOT_VERSION=1 # to be raised when fit_root, download_debs or equip change

# The Debian suite of the nodes, or "el": see el.sh.
suite() {
	[ -n "${LAB_SUITE:-}" ] || LAB_SUITE=$(machine_suite)
	[ -n "$LAB_SUITE" ] || die "which Debian suite? set LAB_SUITE"
	printf '%s\n' "$LAB_SUITE"
}

is_el() { [ "$(suite)" = el ]; }

# The Debian suite that the root is made from.
debian_suite() { if is_el; then machine_suite; else suite; fi; }

cache_key() {
	{
		printf '%s\n' "$ROOT_VERSION" "$ROOT_PACKAGES" "$REPO_PACKAGES" "$DEPENDENCIES" "$(suite)" "$(dpkg --print-architecture)"
		! is_el || el_key
	} | sha256sum | cut -c1-12
}

cache() { printf '%s\n' "$LAB_CACHE/$(cache_key)"; }

cached() { [ -e "$(cache)/complete" ]; }

prepare() {
	[ "${1:-}" != --fresh ] || rm -rf "$(cache)"
	cached && return
	check_machine
	mkdir -p "$LAB_CACHE"
	exec {prepare_lock}<"$LAB_CACHE"
	flock --nonblock "$prepare_lock" || { say "waiting for another lab prepare ..."; flock "$prepare_lock"; }
	cached || build_cache
	exec {prepare_lock}<&-
}

build_cache() {
	local dir work start
	now_us
	start=$NOW_US
	dir=$(cache)
	work=$LAB_CACHE/new
	trap 'remove_tree "$LAB_CACHE/new"' EXIT
	trap 'exit 130' INT
	trap 'exit 143' TERM HUP
	say "Building the lab's root ($(suite)), once: about a minute ..."
	remove_tree "$work"
	mkdir -p "$work/repo"
	sources_list >"$work/sources.list" || die "this machine's apt has no Debian source for $(suite) (apt-get update?)"
	apt_options >"$work/apt.conf"
	if ! (set -o pipefail; make_root "$work" 2>&1 | tee "$LAB_CACHE/log" | sed -un '/--customize-hook/d; s/^I: /  /p' >&2); then
		tail -n 20 "$LAB_CACHE/log" >&2
		die "mmdebstrap failed; its log: $LAB_CACHE/log"
	fi
	! is_el || el_without_apt "$work/root"
	index_repo "$work/repo"
	is_el || equip "$work" >"$LAB_CACHE/log" 2>&1 </dev/null || die "cannot install $DEPENDENCIES: $(tail -n 5 "$LAB_CACHE/log")"
	: >"$work/complete"
	remove_old_caches "$(suite)"
	mv "$work" "$dir"
	trap - EXIT INT TERM HUP
	now_us
	say "Done in $(((NOW_US - start) / 1000000)) s: $dir"
}

# cached_root root|equipped: its directory. The second is a copy of the first in which the package's dependencies are installed,
# since that takes longer than a boot and the package's own installation together. Nodes like Enterprise Linux have none.
cached_root() { if is_el; then echo "$(cache)/root"; else echo "$(cache)/$1"; fi; }

# shellcheck disable=SC2016 # for the inner shell
equip() {
	cp -a "$1/root" "$1/equipped" &&
		unshare --mount --net --pid --fork sh -euc '
			mount -t proc proc "$0/proc"
			mount -t tmpfs -o mode=755 run "$0/run"
			mount --bind "$1" "$0/srv/repo"
			exec chroot "$0" /usr/bin/env -i LANG=C.UTF-8 DEBIAN_FRONTEND=noninteractive PATH=/usr/sbin:/usr/bin:/sbin:/bin \
				sh -c "apt-get update -q && apt-get install -y $2"' "$1/equipped" "$1/repo" "$DEPENDENCIES"
}

# In a mount namespace of its own: interrupted, mmdebstrap would leave /proc, /sys and /dev of the new root mounted.
# shellcheck disable=SC2016 # the hooks' variables are for the shell that mmdebstrap starts
make_root() {
	LAB="$LAB" LAB_REPO="$1/repo" unshare --mount mmdebstrap --mode=root --variant=minbase --format=directory --aptopt="$1/apt.conf" \
		--dpkgopt=force-unsafe-io --include="$(root_packages)" \
		--customize-hook='"$LAB" __download "$1"' --customize-hook='"$LAB" __fit "$1"' \
		"$(debian_suite)" "$1/root" "$1/sources.list" </dev/null
}

root_packages() {
	local packages=$ROOT_PACKAGES
	! is_el || packages="$ROOT_PACKAGES $EL_ROOT_PACKAGES"
	printf '%s\n' "${packages// /,}"
}

# The first line tells for what suite a cached root was made.
sources_list() {
	! is_el || printf '# For the root of the suite el\n'
	debian_sources "$(debian_suite)"
}

# How this machine reaches its mirror (proxies, checks that it leaves out) holds for the root's making too.
apt_options() { apt-config dump | grep -E '^Acquire::(http|https|Check-|Retries|Force)' || true; }

# Hook of mmdebstrap: root directory in $1. What the nodes will install is fetched with the root's own package state, so
# that it is exactly what is missing there.
download_debs() {
	local repo=${LAB_REPO:?} packages
	if is_el; then
		el_packages "$1" "$repo"
		return
	fi
	read -ra packages <<<"$REPO_PACKAGES"
	APT_CONFIG=${MMDEBSTRAP_APT_CONFIG:?} apt-get --yes --no-install-recommends --download-only \
		-o Dir::Cache::archives="$repo" -o APT::Keep-Downloaded-Packages=true install "${packages[@]}"
	rm -rf "$repo/partial" "$repo/lock"
}

# fetch PACKAGE...: these, and what they need besides the root, join what the nodes can install; downloaded once.
cmd_fetch() {
	local dir into=''
	[ "${1:-}" != --into ] || { into=$2; shift 2; }
	dir=$LAB_CACHE/debs-$(suite)/$(printf '%s\n' "$(cache_key)" "$*" | sha256sum | cut -c1-12)
	if [ ! -e "$dir/complete" ]; then
		mkdir -p "$dir/partial"
		download_for_root "$dir" "$@" >"$dir/log" 2>&1 || die "cannot fetch $*: $(tail -n 3 "$dir/log")"
		: >"$dir/complete"
	fi
	if [ -n "$into" ]; then install -D -t "$into" "$dir"/*.deb; else cmd_publish "$dir"/*.deb; fi
}

# download_for_root DIRECTORY PACKAGE...: apt gets package lists and settings of its own, since those of this machine may be for
# another suite. The labs share them, and so take turns.
download_for_root() (
	local apt
	apt=$(cache)/apt
	mkdir -p "$apt"/{lists/partial,apt.conf.d,preferences.d,sources.list.d}
	exec {lock}<"$apt"
	flock "$lock"
	cat "$(cache)/apt.conf" - >"$apt/settings" <<-END
		Dir::Etc "$apt";
		Dir::Etc::sourcelist "$(cache)/sources.list";
		Dir::State::lists "$apt/lists";
		Dir::State::status "$(cache)/root/var/lib/dpkg/status";
		Dir::Cache "$apt";
		Dir::Cache::archives "$1";
		Acquire::Languages "none";
		Debug::NoLocking "true";
	END
	export APT_CONFIG=$apt/settings
	apt-get --quiet --error-on=any update && apt-get --yes --quiet --no-install-recommends --download-only install "${@:2}"
)

# Hook of mmdebstrap: makes the root a node's. Timers of apt and the like have nothing to do here and only make noise.
fit_root() {
	local root=$1 unit
	rm -f "$root"/etc/apt/apt.conf.d/99mmdebstrap "$root"/etc/apt/sources.list.d/*
	echo 'deb [trusted=yes] file:/srv/repo ./' >"$root/etc/apt/sources.list"
	! is_el || el_fit_root "$root"
	mkdir -p "$root/srv/repo" "$root/opt/cmon-sim" "$root/var/log/journal" "$root/etc/systemd/journald.conf.d"
	printf '[Journal]\nSystemMaxUse=64M\n' >"$root/etc/systemd/journald.conf.d/lab.conf"
	for unit in apt-daily.timer apt-daily-upgrade.timer dpkg-db-backup.timer e2scrub_all.timer e2scrub_reap.service \
		fstrim.timer console-getty.service getty@.service systemd-modules-load.service dev-hugepages.mount; do
		ln -sf /dev/null "$root/etc/systemd/system/$unit"
	done
	: >"$root/etc/resolv.conf"
	rm -f "$root/etc/machine-id" "$root/etc/hostname"
	touch "$root/etc/.updated" "$root/var/.updated"
}

index_repo() {
	if is_el; then
		createrepo_c --quiet "$1"
	else
		(cd "$1" && apt-ftparchive packages . >Packages.new && mv Packages.new Packages)
	fi
}

# remove_old_caches SUITE: made with other packages; those of other suites stay.
remove_old_caches() {
	local old
	for old in "$LAB_CACHE"/*/; do
		if [ ! -e "$old/complete" ] || [ "$old" = "$LAB_CACHE/new/" ]; then continue; fi
		[ "$(awk 'NR == 1 { print $1 == "#" ? $NF : $4 }' "$old/sources.list")" != "$1" ] || remove_tree "$old"
	done
}

# Never through a mount point: a half-made root may still have /proc in it.
remove_tree() { [ ! -e "$1" ] || rm -rf --one-file-system "$1"; }

# ---------------------------------------------------------------- other roots: to build in, to try other versions in

# plain_root KIND SUITE VARIANT PACKAGE...: the directory of a cached Debian root of that suite with these packages, made by
# mmdebstrap when it is not there yet. KIND tells roots of one suite apart: a root that was made for the same KIND and SUITE
# with other packages is removed. FRESH=1 makes it again. LAB_FOREIGN: another architecture that it can have packages of.
plain_root() {
	local kind=$1 LAB_SUITE=$2 variant=$3 dir lock
	shift 3
	dir=$LAB_CACHE/$kind-$LAB_SUITE/$(printf '%s\n' "$ROOT_VERSION" "$variant" "${LAB_FOREIGN:-}$*" | sha256sum | cut -c1-12)
	if [ ! -e "$dir/complete" ] || [ "${FRESH:-}" = 1 ]; then
		mkdir -p "$LAB_CACHE/$kind-$LAB_SUITE"
		exec {lock}<"$LAB_CACHE/$kind-$LAB_SUITE"
		flock "$lock"
		if [ ! -e "$dir/complete" ] || [ "${FRESH:-}" = 1 ]; then make_plain_root "$dir" "$variant" "$@"; fi
		exec {lock}<&-
	fi
	printf '%s\n' "$dir/root"
}

make_plain_root() {
	local dir=$1 variant=$2 start packages
	shift 2
	packages=$*
	now_us
	start=$NOW_US
	say "Building a Debian root ($LAB_SUITE: $packages), once ..."
	remove_tree "${dir%/*}"
	mkdir -p "$dir"
	debian_sources "$(debian_suite)" >"$dir/sources.list" || die "this machine's mirrors have no $LAB_SUITE"
	apt_options >"$dir/apt.conf"
	unshare --mount mmdebstrap --mode=root --variant="$variant" --format=directory --aptopt="$dir/apt.conf" \
		--architectures="$(dpkg --print-architecture)${LAB_FOREIGN:+,$LAB_FOREIGN}" --dpkgopt='path-exclude=/usr/share/doc/*' --dpkgopt='path-exclude=/usr/share/locale/*' \
		--include="${packages// /,}" "$LAB_SUITE" "$dir/root" "$dir/sources.list" </dev/null >"$dir/log" 2>&1 || {
		tail -n 20 "$dir/log" >&2
		die "mmdebstrap failed; its log: $dir/log"
	}
	: >"$dir/complete"
	now_us
	say "Done in $(((NOW_US - start) / 1000000)) s: $dir"
}
