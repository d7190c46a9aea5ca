package io.ternmq.registry;

import java.time.Duration;

/** A background thread that reads from a registry repeatedly until it is closed. Thread-safe. */
final class RegistryWatch implements AutoCloseable {

    /** How long one read waits for a change. */
    static final Duration CHANGE_WAIT = Duration.ofSeconds(30);

    /** Avoids a busy loop while the registry is down or changes constantly. */
    private static final long PAUSE_MS = 500;

    private final Thread thread;
    private volatile boolean isClosed;

    interface Poll {
        void run() throws InterruptedException;
    }

    /** @param atEnd runs just before the thread exits, to close the registry client */
    RegistryWatch(String name, Poll poll, Runnable atEnd) {
        thread = new Thread(() -> run(poll, atEnd), name);
        thread.setDaemon(true);
    }

    /** Does nothing after the first call. */
    synchronized void start() {
        if (thread.getState() == Thread.State.NEW) {
            thread.start();
        }
    }

    private void run(Poll poll, Runnable atEnd) {
        try {
            while (!isClosed) { // the interrupt alone is not enough, because ZooKeeper's client may consume it
                poll.run();
                Thread.sleep(PAUSE_MS); // limits the rate if polls return at once
            }
        } catch (InterruptedException closed) {
            return;
        } finally {
            atEnd.run();
        }
    }

    @Override
    public void close() {
        isClosed = true;
        thread.interrupt();
    }
}
