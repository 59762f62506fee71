# shellcheck shell=bash
# Sourced by fresh.sh and dockerfile.sh: bare trees of Debian, which are kept in FRESH (default build/fresh).
trees=${FRESH:-$PWD/build/fresh}

# Commands inside of a tree; its mounts go with them.
# shellcheck disable=SC2016
inside() {
	local tree=$1
	shift
	unshare --mount --fork sh -c 'mount -t proc proc "$1/proc" && mount --bind /dev "$1/dev" &&
		mount -t devpts devpts "$1/dev/pts" && mount -t tmpfs shm "$1/dev/shm" && shift && exec chroot "$@"' sh "$tree" "$tree" \
		env -i PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin HOME=/srv LANG=C.UTF-8 "$@"
}

bare_tree() {
	local suite=$1 base=$trees/$1
	[ ! -x "$base/bin/sh" ] || return 0
	debootstrap --variant=minbase "$suite" "$base.new" >"$base.log" 2>&1 || return 1
	# A mirror may lag behind the date of a suite that changes daily.
	echo 'Acquire::Check-Valid-Until "false";' >"$base.new/etc/apt/apt.conf.d/90valid"
	mv "$base.new" "$base"
}
