# Runs deb-life-cycle.sh in an overlay of the root file system; all changes go to memory.
# Arguments: an empty directory, the .deb, --check or --run. Needs private mount, network and process namespaces.
# shellcheck shell=bash
set -eu
[ $$ = 1 ] || { echo "not in a namespace of its own" >&2 && exit 1; }
work=$1/overlay root=$1/overlay/root
mkdir -p "$work"
mount -t tmpfs tmpfs "$work"
mkdir "$work"/{upper,work,root}
mount -t overlay overlay -o "lowerdir=/,upperdir=$work/upper,workdir=$work/work" "$root"
mount -t proc proc "$root/proc"
# An empty /run hides the machine's systemd, and an empty /tmp a checkout that is there.
for empty in run tmp dev; do
    mount -t tmpfs tmpfs "$root/$empty"
done
cp -a /dev/{null,zero,random,urandom,fd} "$root/dev"
cp "$2" "$root/tmp/ternmq.deb"
cp "$(dirname "$0")/deb-life-cycle.sh" "$root/tmp"
ip link set lo up
exec chroot "$root" env -i PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin README_PUB="${README_PUB:-}" README_SUB="${README_SUB:-}" \
    bash /tmp/deb-life-cycle.sh "$3"
