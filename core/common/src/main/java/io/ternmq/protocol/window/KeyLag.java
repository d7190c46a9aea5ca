package io.ternmq.protocol.window;

/**
 * The messages of a fair key that a group has read and not acknowledged.
 *
 * @param lag includes those in flight
 */
public record KeyLag(String key, long lag, int inFlight) {

    public KeyLag plus(KeyLag other) {
        return new KeyLag(key, lag + other.lag, inFlight + other.inFlight);
    }
}
