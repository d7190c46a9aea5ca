package io.ternmq.broker.core;

/**
 * Controls whether routes advertise topics as writable. An operator closes the switch to drain the server. The switch
 * is open again after a restart. Thread-safe.
 */
public final class WriteSwitch {
    private volatile boolean closed;

    /** Makes subsequent route lookups return no writable queues. */
    public void close() {
        closed = true;
    }

    public void open() {
        closed = false;
    }

    public boolean isOpen() {
        return !closed;
    }
}
