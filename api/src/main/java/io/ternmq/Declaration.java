package io.ternmq;

/** Stands for a running instance that has {@linkplain Admin#declare declared} definitions. Thread-safe. */
public interface Declaration extends AutoCloseable {

    /**
     * Tells the queue that this instance stops, and deletes nothing. Closing the {@link TernMQ} does so too. Without it,
     * the instance counts as running for up to two more minutes. Never throws.
     */
    @Override
    void close();
}
