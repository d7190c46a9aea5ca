package io.ternmq.bench.compare;

/** Kills all child processes when this process exits. The children survive if this process is killed with SIGKILL. */
final class Children {
    private Children() {}

    static void endWithThisProcess() {
        Runtime.getRuntime().addShutdownHook(new Thread(Children::end, "end-children"));
    }

    private static void end() {
        ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
    }
}
