package io.ternmq.embedded;

/** An internal thread of the engine. It must not wait for the shard, because other work depends on it. */
final class EngineThread extends Thread {

    EngineThread(Runnable task, String name) {
        super(task, name);
        setDaemon(true);
    }

    /** Returns whether the current thread is an engine thread. */
    static boolean isCurrent() {
        return Thread.currentThread() instanceof EngineThread;
    }
}
