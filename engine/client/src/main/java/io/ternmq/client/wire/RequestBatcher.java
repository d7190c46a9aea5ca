package io.ternmq.client.wire;

/** Merges requests into one. Confined to the event loop. */
public interface RequestBatcher {

    /** Adds a request with the same batch key. Returns false if it does not fit and must start a new batch. */
    boolean add(Request request);

    /** Returns the merged request, which passes each original request its part of the response. */
    Request close();

    /**
     * Returns whether callers usually do not wait for the response, so that the batch may linger until the previous
     * one has completed.
     */
    default boolean mayLinger() {
        return false;
    }
}
