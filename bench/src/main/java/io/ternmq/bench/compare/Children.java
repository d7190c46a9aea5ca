package io.ternmq.bench.compare;

import java.util.List;

/** Kills the processes that this process has started. They survive if this process is killed with SIGKILL. */
final class Children {
    /** The shell's {@code tee} for this process's output is a child too. */
    private static final List<ProcessHandle> INHERITED =
            ProcessHandle.current().children().toList();

    private Children() {}

    /** Call this before starting a process. */
    static void endWithThisProcess() {
        Runtime.getRuntime().addShutdownHook(new Thread(Children::end, "end-children"));
    }

    /** Kills them and their descendants now, and waits until their ports are free. */
    static void end() {
        List<ProcessHandle> started = ProcessHandle.current()
                .children()
                .filter(child -> !INHERITED.contains(child))
                .toList();
        for (ProcessHandle child : started) {
            child.descendants().forEach(ProcessHandle::destroyForcibly);
            child.destroyForcibly();
        }
        started.forEach(child -> child.onExit().join());
    }
}
