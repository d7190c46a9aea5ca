package io.ternmq.engine;

import io.ternmq.UnavailableException;

/**
 * Thrown for a message whose {@linkplain OutgoingMessage#routeSize route size} is not, or not yet, its topic's partition
 * count. Nothing was stored. Choose the partition again, among the {@link Engine#writable} ones.
 */
public final class StaleRouteException extends UnavailableException {

    public StaleRouteException(String message) {
        super(message);
    }
}
