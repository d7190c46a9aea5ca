# Sourced by the launcher: makes the archives of loaded classes (AppCDS), one for the server, one for a server of a
# cluster, and one for the short commands. They only make starts faster, so nothing here may fail or stay: an archive
# that can't be made is left behind empty, which says not to try again.
# shellcheck shell=bash

make_archives() { # role: server, or node for a server of a cluster
    if [ -e "$(archive_of "$1")" ] && archives_are_of_here; then
        return
    fi
    mkdir -p "$cds" 2>/dev/null && [ -w "$cds" ] || return 0
    archives_are_of_here || rm -f "$cds"/*.jsa
    local work role signal
    become_maker || return 0
    work=$(mktemp -d "$cds/making.XXXXXX" 2>/dev/null) || return 0
    for signal in HUP INT TERM; do
        # shellcheck disable=SC2064 # the signal's name is meant to be expanded now
        trap "abandon_archives $signal \"\$work\"" "$signal"
    done
    echo "tern: preparing fast starts (once for each version of Java) …" >&2
    # In the background, because bash runs no trap until a command in the foreground has ended.
    rehearse "$1" "$work" >"$work/output" 2>&1 </dev/null &
    wait "$!" || true
    for role in command "$1"; do
        [ -e "$(archive_of "$role")" ] && continue
        # A launcher in another container cannot see this process, and may have removed the folder.
        touch "$work/$role.jsa" 2>/dev/null || true
        mv -f "$work/$role.jsa" "$(archive_of "$role")" 2>/dev/null || true
    done
    echo "$home" >"$cds/made-in"
    rm -rf "$work" "$cds/maker"
    trap - HUP INT TERM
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

# Several nodes may be started from one folder at once: one of them makes the archives, the others start without.
become_maker() {
    local maker=$cds/maker
    if ! ln -s "$$" "$maker" 2>/dev/null; then
        ! kill -0 "$(readlink "$maker")" 2>/dev/null || return 1
        ln -sfn "$$" "$maker" # the one before was killed
        rm -rf "$cds"/making.*
    fi
}

# Runs a server and a few commands against it, so that the classes each of them needs are known.
rehearse() { # role, work folder
    local role=$1 work=$2 port server_pid i
    set +eu
    trap 'end_jobs KILL; exit' HUP TERM
    port=$(free_port)
    local arguments=(server --data "$work/data" --port "$port")
    [ "$role" = server ] || arguments+=(--cluster "127.0.0.1:$port")
    run_as "$role" -XX:ArchiveClassesAtExit="$work/$role.jsa" "${arguments[@]}" &
    server_pid=$!
    for ((i = 0; i < 300; i++)); do
        port_answers "$port" && break
        kill -0 "$server_pid" 2>/dev/null || break
        sleep 0.1
    done
    [ -e "$(archive_of command)" ] || archive_commands "$work" "127.0.0.1:$port"
    # TERM, so that the server stops as it does in service; what does not stop is killed.
    kill -TERM "$server_pid" 2>/dev/null
    for ((i = 0; i < 600; i++)); do
        kill -0 "$server_pid" 2>/dev/null || return 0
        sleep 0.1
    done
    kill -KILL "$server_pid" 2>/dev/null
    wait "$server_pid"
    rm -f "$work/$role.jsa" # it may be truncated, which would crash every later start
}

# A static archive, because a dynamic one would lack picocli's classes and generated ones.
archive_commands() { # work folder, the server's address
    local classes=$1/command.classes
    main_class=Rehearsal run_as command -XX:DumpLoadedClassList="$classes" "$2" &
    wait "$!" || return
    (
        common_options
        options+=(-Xshare:dump -XX:SharedClassListFile="$classes" -XX:SharedArchiveFile="$1/command.jsa")
        role=command exec_java
    ) &
    wait "$!" || rm -f "$1/command.jsa"
}

run_as() { # role, one more option, arguments…
    local role=$1 option=$2
    shift 2
    common_options
    "${role}_options"
    options+=("$option")
    exec_java "$@"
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
