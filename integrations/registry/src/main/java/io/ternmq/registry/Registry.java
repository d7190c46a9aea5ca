package io.ternmq.registry;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A registry client for the one service or key that a {@link ServiceAddress} names. All methods block. Used by one
 * thread, which may be interrupted.
 */
interface Registry extends AutoCloseable {

    /** Registers a server or replaces its entry. The entry expires after the time to live unless it is renewed. */
    void register(ServiceInstance instance) throws IOException, InterruptedException;

    /**
     * @param instance as last registered
     * @return false if the registry no longer knows the server
     */
    boolean renew(ServiceInstance instance) throws IOException, InterruptedException;

    void remove(ServiceInstance instance) throws IOException, InterruptedException;

    /** Returns the ready servers in any order. The first call returns immediately; later calls wait for a change. */
    List<ServiceInstance> find(Duration waitMax) throws IOException, InterruptedException;

    /**
     * Returns the text stored under the name, or empty if there is no such key. Waits like {@link #find}; do not call
     * both methods on the same object.
     */
    Optional<String> read(Duration waitMax) throws IOException, InterruptedException;

    @Override
    default void close() {}
}
