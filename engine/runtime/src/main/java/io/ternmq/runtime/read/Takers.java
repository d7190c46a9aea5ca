package io.ternmq.runtime.read;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Tracks open receivers and readers, to close them with the instance. Thread-safe. */
public final class Takers {

    private final Set<Taker> open = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    @FunctionalInterface
    public interface Taker {

        /** Stops receiving. Idempotent. */
        void close();
    }

    /** Registers and returns a receiver or reader. Closes it immediately if the instance is already closed. */
    public <T extends Taker> T opened(T taker) {
        open.add(taker);
        if (closed) {
            taker.close();
        }
        return taker;
    }

    public void closed(Taker taker) {
        open.remove(taker);
    }

    public void close() {
        closed = true;
        open.forEach(Taker::close);
    }
}
