# Installs, upgrades and purges /tmp/ternmq.deb. Only isolate.sh may run it.
# shellcheck shell=bash
set -eux -o pipefail
[ $$ = 1 ]
cd /tmp
if [ "$1" = --check ]; then
    command -v java adduser setpriv deb-systemd-helper
    [ ! -e /var/lib/ternmq ] && [ ! -e /etc/ternmq ]
    exit
fi

unit() { sed -n "s/^$1=//p" /usr/lib/systemd/system/ternmq.service; }

# A stand-in for systemctl start and stop, which does what the unit says, except for its sandbox.
mkdir -p /run/systemd/system /usr/local/sbin
cat >/usr/local/sbin/deb-systemd-invoke <<EOF
#!/bin/bash
set -eu
case \$1 in
    start)
        $(declare -f unit)
        install -d -o "\$(unit User)" -m 700 "/var/cache/\$(unit CacheDirectory)"
        cd "\$(unit WorkingDirectory)"
        : >/tmp/server.log # before returning, or the previous start's lines may be read
        setsid setpriv --reuid "\$(unit User)" --regid "\$(unit Group)" --init-groups \\
            env \$(unit Environment) \$(grep -v '^#' /etc/ternmq/environment) \$(unit ExecStart) >/tmp/server.log 2>&1 &
        echo \$! >/tmp/server.pid
        ;;
    stop)
        kill "\$(cat /tmp/server.pid)"
        tail -s 0.1 --pid "\$(cat /tmp/server.pid)" -f /dev/null
        ;;
esac
EOF
chmod 755 /usr/local/sbin/deb-systemd-invoke
PATH=/usr/local/sbin:$PATH
export TERN_TIMEOUT=120s # a cold JVM on a busy machine exceeds the default
export TERN_JAVA_OPTS=-XX:TieredStopAtLevel=1
trap 'tail -n 10 /tmp/server.log' ERR

await_server() {
    (set +x && until grep -q 'is ready' /tmp/server.log; do
        kill -0 "$(cat /tmp/server.pid)" || { cat /tmp/server.log && exit 1; }
        sleep 0.1
    done)
}
enabled=/etc/systemd/system/multi-user.target.wants/ternmq.service

: install
dpkg -i ternmq.deb
[ -z "$(dpkg --verify ternmq)" ]
[ -L $enabled ]
[ "$(stat -c '%U:%G %a' /etc/ternmq /var/lib/ternmq | xargs)" = 'root:ternmq 750 ternmq:ternmq 700' ]
! command -v systemd-analyze || systemd-analyze verify --man=no ternmq.service
await_server
[ "$(stat -c %U "/proc/$(cat server.pid)")" = ternmq ]
eval "$README_PUB"
[[ $(eval "$README_SUB") = *hello* ]]
tern pub greetings --body 'before the upgrade'
echo 'flush.mode=async' >>/etc/ternmq/ternmq.properties
echo 'TERN_CACHE=/dev/null' >>/etc/ternmq/environment # saves the test some seconds

: upgrade
dpkg-deb -R ternmq.deb newer
sed -i 's/^Version: .*/&+1/' newer/DEBIAN/control
dpkg-deb -Znone -b newer newer.deb
rm $enabled
echo 'JAVA_HOME=/nowhere' >>/etc/ternmq/environment
sh newer/DEBIAN/preinst upgrade 2>refusal && exit 1
grep 'expected: 25 or newer' refusal
sed -i '/nowhere/d' /etc/ternmq/environment
old_pid=$(cat server.pid)
dpkg -i newer.deb
[ ! -e "/proc/$old_pid" ]
[ ! -L $enabled ]
await_server
grep 'flush.mode=async' server.log
[[ $(tern sub greetings --group readers --count 1) = *'before the upgrade'* ]]

: purge
[[ $(dpkg --purge ternmq 2>&1) = *'/var/lib/ternmq was kept'* ]]
grep stopping server.log
for gone in /usr/bin/tern /usr/share/ternmq /etc/ternmq /var/cache/ternmq /var/backups/ternmq; do
    [ ! -e $gone ]
done
grep -rqa 'before the upgrade' /var/lib/ternmq
set +x
echo passed
