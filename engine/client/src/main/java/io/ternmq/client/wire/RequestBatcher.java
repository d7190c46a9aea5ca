package io.ternmq.client.wire;

/** Merges requests into one. Confined to the event loop. */
public interface RequestBatcher {

    /** Adds a request with the same batch key. Returns false if it does not fit and must start a new batch. */
    boolean add(Request request);

    /**
     * Returns the merged request. When its response arrives, each original request receives its own part of that
     * response.
     */
    Request close();

    /**
     * Returns whether the batch may be held back until the previous batch has completed. This suits requests whose
     * callers usually do not wait for the response.
     */
    default boolean mayLinger() {
        return false;
    }
}
