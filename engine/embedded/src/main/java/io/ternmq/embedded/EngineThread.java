package io.ternmq.embedded;

/**
 * An internal thread of the engine. Such a thread must not wait for the shard, because other work depends on the
 * thread staying available.
 */
final class EngineThread extends Thread {

    EngineThread(Runnable task, String name) {
        super(task, name);
        setDaemon(true);
    }

    static boolean isCurrent() {
        return Thread.currentThread() instanceof EngineThread;
    }
}
