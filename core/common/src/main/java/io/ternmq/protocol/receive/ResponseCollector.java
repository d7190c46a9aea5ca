package io.ternmq.protocol.receive;

import io.ternmq.protocol.request.Callback;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Collects the messages of one response in a protocol's encoding and sends the response. Used by one thread at a time:
 * a reader thread may collect the messages, and everything else runs on the client's event loop.
 *
 * @param <S> the message sink
 * @param <T> the result of the request
 */
public interface ResponseCollector<S, T> extends Callback<T> {
    /**
     * Starts collecting, and discards anything collected before.
     *
     * @param bytesExpected the estimated total size of the records
     * @param onEventLoop whether this runs on an event loop; slow work, such as decompressing large bodies, is then
     *     {@link #needsReaderThread deferred}
     */
    S begin(int bytesExpected, boolean onEventLoop);

    /**
     * Returns whether the work was too slow for an event loop, so that a reader thread must collect everything again.
     */
    default boolean needsReaderThread() {
        return false;
    }

    /** Returns whether the request was cancelled although the client is still connected. Callable from any thread. */
    default boolean isAbandoned() {
        return false;
    }

    /** Returns whether the client of a read by offset applies its user's quota itself, so that the read must not. */
    default boolean chargesQuota() {
        return false;
    }

    void discard();

    /**
     * A collector for a read by offset whose client advances only by messages and transaction markers. Its
     * read scans through a gap of any length. A read with a filter finds no markers.
     */
    interface WithMarkers {

        /** Receives the markers among the collected messages, in ascending order. Called before the result. */
        void onMarkers(List<TransactionMarker> markers);
    }

    /** A collector for a read by offset whose client can also read from a follower. */
    interface Redirectable {

        /** Returns the follower that the request came through, or an empty string. */
        String follower();

        /** Returns the zone that the consumer has named, or null. */
        @Nullable
        String zone();

        /**
         * Called instead of collecting records when a follower will serve the read. The follower reads the records at
         * these locations from its own replica.
         */
        void onLocated(long[] locations);

        /**
         * Specifies the follower to which the client should send its next read. Called before the result is delivered.
         */
        void onRedirect(int brokerId, String address);
    }
}
