package io.ternmq.pubsub;

import io.ternmq.broker.core.PeerShardReader;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.shard.tail.FoundRecord;
import java.util.Arrays;
import java.util.Iterator;
import java.util.stream.IntStream;

/** Reads messages from any shard by location. Runs on the MQTT event loop, except for the reads themselves. */
public final class MessageLocator {
    private final PubSubContext context;

    /** Receives the record at the i-th location. The record is valid only during the call. */
    @FunctionalInterface
    public interface RecordVisitor {
        void found(int i, MessageRecord record);
    }

    MessageLocator(PubSubContext context) {
        this.context = context;
    }

    /**
     * Reads messages, skipping deleted ones.
     *
     * @param locations locations encoded by {@link MessageLocation}; must not be modified afterwards
     * @param visitor receives each record, on a reader thread
     * @param callback completes after all lookups; rejected if the local replica of another shard has not yet reached
     *     one of the locations
     */
    public void read(long[] locations, RecordVisitor visitor, Callback<Boolean> callback) {
        FoundRecord found = visitor::found;
        Iterator<PeerShardReader> others = context.broker().localReplicas().iterator();
        int[] local = ofShard(0, locations);
        context.messaging()
                .readAt(
                        context,
                        context.shard(),
                        positions(local, locations),
                        renumbered(local, found),
                        callback.after(all -> readOthers(locations, others, found, callback)));
    }

    /** Reads the peer shards one at a time, each on its own reader threads. */
    private void readOthers(
            long[] locations, Iterator<PeerShardReader> others, FoundRecord found, Callback<Boolean> callback) {
        while (others.hasNext()) {
            PeerShardReader replica = others.next();
            int[] indexes = ofShard(replica.number(), locations);
            if (indexes.length > 0) {
                Callback<Boolean> next = callback.after(all -> readOthers(locations, others, found, callback));
                read(replica, positions(indexes, locations), renumbered(indexes, found), next);
                return;
            }
        }
        callback.onSuccess(true);
    }

    private void read(PeerShardReader replica, long[] positions, FoundRecord found, Callback<Boolean> callback) {
        boolean isSubmitted = context.readers(replica)
                .submit(
                        context.client().replies(),
                        scratch -> {
                            boolean isAvailable = replica.find(positions, found, scratch);
                            return () -> {
                                if (isAvailable) {
                                    callback.onSuccess(true);
                                } else {
                                    callback.onRejected(RejectedException.busy());
                                }
                            };
                        },
                        () -> callback.onUnknown("the log could not be read"));
        if (!isSubmitted) {
            callback.onRejected(RejectedException.busy());
        }
    }

    private static int[] ofShard(int shard, long[] locations) {
        return IntStream.range(0, locations.length)
                .filter(i -> MessageLocation.shard(locations[i]) == shard)
                .toArray();
    }

    private static long[] positions(int[] indexes, long[] locations) {
        return Arrays.stream(indexes)
                .mapToLong(i -> MessageLocation.position(locations[i]))
                .toArray();
    }

    private static FoundRecord renumbered(int[] indexes, FoundRecord found) {
        return (i, record) -> found.found(indexes[i], record);
    }
}
