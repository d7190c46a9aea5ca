package io.ternmq.runtime.read;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Tracks open receivers and readers, to close them with the instance. Thread-safe. */
public final class OpenReceivers {

    private final Set<Entry> open = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    @FunctionalInterface
    public interface Entry {

        /** Stops receiving. Idempotent. */
        void close();
    }

    /** Registers and returns a receiver or reader. Closes it immediately if the instance is already closed. */
    public <T extends Entry> T opened(T receiver) {
        open.add(receiver);
        if (closed) {
            receiver.close();
        }
        return receiver;
    }

    public void closed(Entry receiver) {
        open.remove(receiver);
    }

    public void close() {
        closed = true;
        open.forEach(Entry::close);
    }
}
