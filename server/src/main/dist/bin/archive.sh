# Sourced by the launcher: makes and finds the archives of linked classes and method profiles (Java's AOT cache), one
# for the server, one for a server of a cluster, and one for the short commands. They only make starts faster, so a
# server starts without one that cannot be made.
# shellcheck shell=bash

# After a failure, a server that restarts again and again must not train each time.
retry_minutes=60
# How long tern prepare waits for another launcher that is making the archives.
other_maker_seconds_max=300
# With less memory, a training beside the server could get both killed.
background_mib_min=1536

# Prints a checksum of the jars and the JDK. Java before 25.0.4 does not check an archive's jars, and would run the
# classes of others. Later versions ignore the archive if a jar's size or time differs. Our own jars count by their
# contents too, because a reproducible build gives them all one time.
installation_id() {
    local jdk=${java%/bin/java} describe=(stat -L -c '%s %Y')
    case ${OSTYPE:-} in darwin* | *bsd*) describe=(/usr/bin/stat -L -f '%z %m') ;; esac
    local LC_ALL=C sum
    sum=$({
        echo "$java_version" "$home"/lib/*.jar
        "${describe[@]}" "$home"/lib/*.jar || exit
        cksum "$home"/lib/ternmq-*.jar "$home"/bin/jvm/*.options || exit
        # A version manager's shim does not stand in its JDK.
        "${describe[@]}" "$jdk/lib/modules" "$jdk"/lib/server/libjvm.* 2>/dev/null ||
            JAVA_TOOL_OPTIONS='' JDK_JAVA_OPTIONS='' _JAVA_OPTIONS='' "$java" -Xinternalversion
    } | cksum; exit "${PIPESTATUS[0]}") || return
    echo "${sum%%[!0-9]*}"
}

# Sets installation, unless there can be no archives.
identify_installation() {
    [ -n "$installation" ] || { [ -d "$cds" ] && installation=$(installation_id); }
}

archive_of() { # role
    echo "$cds/$1-$installation.aot"
}

use_archive() { # role
    if allows_archives && identify_installation && [ -s "$(archive_of "$1")" ]; then
        options+=(-XX:AOTCache="$(archive_of "$1")" -Dtern.aot-cache=true '-Xlog:aot*=off,cds*=off' '-Xlog:aot*=off,cds*=off:stderr')
    fi
}

# The JVM would not start with one of our archives and the user's own options for class sharing. A file may hold some.
# With an agent, JFR or ZGC, it can neither make nor use one.
allows_archives() {
    [ "$cds" != /dev/null ] || return 1
    case $user_options in
        *-Xshare* | *Shared* | *ArchiveClassesAtExit* | *DumpLoadedClassList* | *-XX:AOT*) return 1 ;;
        *@* | *VMOptionsFile*) return 1 ;;
        *-javaagent* | *-agentlib:jdwp* | *jmxremote* | *StartFlightRecording* | *+UseZGC*) return 1 ;;
    esac
}

prepare() {
    if ! allows_archives; then
        echo "tern: nothing to prepare, because TERN_CACHE or the JVM's options rule out an AOT cache." >&2
        return
    fi
    local role deadline=$((SECONDS + other_maker_seconds_max))
    for role in server node; do
        until make_archives "$role" || [ -z "$is_busy" ] || [ "$SECONDS" -ge "$deadline" ]; do
            sleep 1
        done
        has_archives "$role" || die "cannot prepare fast starts: $failure"
    done
}

# A start does not wait for missing archives. Another process makes them, for the next start.
prepare_for_start() { # role
    allows_archives && mkdir -p "$cds" 2>/dev/null && [ -w "$cds" ] && identify_installation || return 0
    remove_other_archives
    ! has_archives "$1" || return 0
    if [ -n "$(find "$(failure_of "$1")" -mmin -"$retry_minutes" 2>/dev/null)" ]; then
        echo "tern: starting without an AOT cache: the training run failed; its output is in $(failure_of "$1")" >&2
    elif [ "$(memory_mib)" -lt "$background_mib_min" ]; then
        echo "tern: starting without an AOT cache; run 'tern prepare' while the server is stopped" >&2
    else
        (TERN_PREPARE_FOR="$1 $$" nice "$BASH" "$home/bin/tern" prepare </dev/null >/dev/null &)
    fi
}

# Asks Java, which knows the limit of a container.
memory_mib() {
    local bytes
    bytes=$(JAVA_TOOL_OPTIONS='' JDK_JAVA_OPTIONS='' _JAVA_OPTIONS='' "$java" -XX:+UseSerialGC -XX:MaxRAMPercentage=100 \
        -XX:+PrintFlagsFinal -version 2>/dev/null | sed -n 's/.* MaxHeapSize *= *\([0-9]*\).*/\1/p')
    echo $((${bytes:-0} >> 20))
}

# Ends with the server, and is the first process that Linux kills for a lack of memory.
prepare_beside() { # role, the server's process id
    { echo 1000 >/proc/self/oom_score_adj; } 2>/dev/null || true
    (end_with "$2" >/dev/null 2>&1 &)
    make_archives "$1" || [ -z "$has_tried" ] || die "cannot prepare fast starts: $failure"
}

end_with() { # process id
    while kill -0 "$$"; do
        kill -0 "$1" || { kill -TERM "$$" && return; }
        sleep 1 # a shell cannot wait for a process that is not its child
    done
}

has_archives() { # role
    identify_installation && [ -s "$(archive_of "$1")" ] && [ -s "$(archive_of command)" ]
}

failure_of() { # role
    echo "$cds/$1-$installation.aot-failed"
}

# Makes the role's archive and that of the commands, if they are missing. If it fails, it says why in failure.
make_archives() { # role: server, or node for a server of a cluster
    failure="$cds is not writable (expected: another directory in TERN_CACHE)" is_busy='' has_tried=''
    mkdir -p "$cds" 2>/dev/null && identify_installation || return 1
    [ ! -w "$cds" ] || remove_other_archives
    ! has_archives "$1" || return 0
    [ -w "$cds" ] && become_maker || return 1
    local work role signal
    work=$(mktemp -d "$cds/making.XXXXXX" 2>/dev/null) || { rm -f "$cds/maker" && return 1; }
    for signal in HUP INT TERM; do
        # shellcheck disable=SC2064 # the signal's name is meant to be expanded now
        trap "abandon_archives $signal \"\$work\"" "$signal"
    done
    echo "tern: preparing fast starts${TERN_PREPARE_FOR:+ in the background} (once for each version of TernMQ and Java) …" >&2
    has_tried=true
    # In the background, because bash runs no trap until a command in the foreground has ended.
    rehearse "$1" "$work" >"$work/output" 2>&1 </dev/null &
    wait "$!" || true
    if [ "$(installation_id)" = "$installation" ]; then
        for role in command "$1"; do
            # A launcher in another container cannot see this process, and may have removed the folder.
            # A power cut must not leave a truncated archive, which would crash every start.
            [ -s "$work/$role.aot" ] && sync "$work/$role.aot" && mv -f "$work/$role.aot" "$(archive_of "$role")"
        done
    else
        echo "The jars or the JDK were replaced meanwhile." >>"$work/output"
    fi
    rm -f "$(failure_of "$1")"
    has_archives "$1" || mv -f "$work/output" "$(failure_of "$1")" 2>/dev/null
    failure="the training run failed; its output is in $(failure_of "$1")"
    rm -rf "$work" "$cds/maker"
    trap - HUP INT TERM
    installation=
    has_archives "$1"
}

# Up to version 0.6, the names had Java's version, and the file made-in had the installation's directory.
remove_other_archives() {
    local file
    for file in "$cds"/{command,server,node}-[0-9]*.aot{,-failed} "$cds"/made-in; do
        [ ! -e "$file" ] || [[ $file = *-"$installation".aot || $file = *-"$installation".aot-failed ]] || rm -f "$file"
    done
}

# Ends the rehearsal, and then the launcher. The next start makes the archives.
abandon_archives() { # signal, work folder
    end_jobs TERM
    rm -rf "$2" "$cds/maker"
    trap - "$1"
    kill -"$1" "$$"
    exit $((128 + $(kill -l "$1"))) # the first process of a container ignores that signal
}

end_jobs() { # signal
    # shellcheck disable=SC2046 # one argument for each process
    kill -"$1" $(jobs -p) 2>/dev/null || true
    wait
}

# Several nodes may be started from one folder at once: one of them makes the archives.
become_maker() {
    local maker=$cds/maker
    if ! ln -s "$$" "$maker" 2>/dev/null; then
        # A container's launcher has the same process id at every start.
        if [ "$(readlink "$maker")" != "$$" ] && kill -0 "$(readlink "$maker")" 2>/dev/null; then
            failure="process $(readlink "$maker") is still preparing them in $cds" is_busy=true
            return 1
        fi
        ln -sfn "$$" "$maker" || return 1 # the one before was killed
        rm -rf "$cds"/making.*
    fi
}

# Runs a server and a few commands against it, so that the code each of them needs is known. A node gets a second one.
rehearse() { # role, work folder
    local role=$1 work=$2 port ports cluster=() server_pid command_pid= i
    set +eu
    trap 'end_jobs KILL; exit' HUP TERM
    forget_settings
    port=$(free_port)
    ports=("$port")
    if [ "$role" = node ]; then
        ports=("$((port + 20))" "$port")
        cluster=(--cluster "127.0.0.1:${ports[0]},127.0.0.1:$port")
        run_as node -XX:TieredStopAtLevel=1 -- server --data "$work/peer" --port "${ports[0]}" "${cluster[@]}" &
    fi
    record "$role" "$work" server --data "$work/data" --port "$port" "${cluster[@]}" &
    server_pid=$!
    for ((i = 0; i < 3000; i++)); do
        [ "$(grep -c ' is ready' "$work/output")" -lt ${#ports[@]} ] || break
        kill -0 "$server_pid" 2>/dev/null || break
        sleep 0.1
    done
    main_class=Rehearsal record command "$work" "${ports[@]}" &
    wait "$!" || rm -f "$work/command.recording"
    # TERM, so that the server stops as it does in service; what does not stop is killed.
    kill -TERM "$server_pid" 2>/dev/null
    if [ ! -s "$(archive_of command)" ]; then
        assemble command "$work" &
        command_pid=$!
    fi
    for ((i = 0; i < 3000; i++)); do
        kill -0 "$server_pid" 2>/dev/null || break
        sleep 0.1
    done
    if [ ! -s "$(archive_of "$role")" ] && ! kill -0 "$server_pid" 2>/dev/null; then
        assemble "$role" "$work" &
        wait "$!" || rm -f "$work/$role.aot" # it may be truncated, which would crash every later start
    fi
    [ -z "$command_pid" ] || wait "$command_pid" || rm -f "$work/command.aot"
    end_jobs KILL
}

# The throwaway server must not take the real one's ports, or reach its registry and its backups.
forget_settings() {
    local name
    for name in ${!TERN_*}; do
        case $name in
            TERN_HEAP | TERN_DIRECT | TERN_JAVA_OPTS) ;;
            *) unset "$name" ;;
        esac
    done
}

record() { # role, work folder, arguments…
    # Java delays the second compiler for every method that the training has not made hot enough for it.
    local training=(-Dtern.rehearsal.records=6000 -XX:CompileThresholdScaling=0.25)
    case $user_options in *TieredStopAtLevel*) training=(-Dtern.rehearsal.records=400) ;; esac
    run_as "$1" -XX:AOTMode=record -XX:AOTConfiguration="$2/$1.recording" "${training[@]}" -- "${@:3}"
}

assemble() { # role, work folder
    run_as "$1" -XX:AOTMode=create -XX:AOTConfiguration="$2/$1.recording" -XX:AOTCache="$2/$1.aot" --
}

run_as() { # role, more options…, --, arguments…
    local role=$1
    common_options
    "${role}_options"
    while shift && [ "$1" != -- ]; do
        options+=("$1")
    done
    exec_java "${@:2}"
}

free_port() {
    local port i
    for ((i = 0; i < 20; i++)); do
        port=$((30100 + RANDOM % 2600)) # above the ports that tests reserve, below the ephemeral range
        port_answers "$port" || break
    done
    echo "$port"
}

port_answers() { # port
    (exec 3<>"/dev/tcp/127.0.0.1/$1") 2>/dev/null
}
