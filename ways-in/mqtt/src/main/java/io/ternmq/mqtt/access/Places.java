package io.ternmq.mqtt.access;

import io.ternmq.broker.access.ShardCopy;
import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.request.Answer;
import io.ternmq.broker.tail.FoundRecord;
import io.ternmq.mqtt.message.Place;
import java.util.Arrays;
import java.util.Iterator;
import java.util.stream.IntStream;

/** Reads messages from any shard by location. Runs on the MQTT event loop, except for the reads themselves. */
public final class Places {
    private final Access access;

    Places(Access access) {
        this.access = access;
    }

    /**
     * Reads messages, skipping deleted ones.
     *
     * @param places locations encoded by {@link Place}; must not be modified afterwards
     * @param found receives each record, on a reader thread
     * @param answer completes after all lookups; rejected while this node's replica of another shard lags behind a
     *     location
     */
    public void read(long[] places, FoundRecord found, Answer<Boolean> answer) {
        Iterator<ShardCopy> others = access.broker().copies().iterator();
        int[] own = ofShard(0, places);
        access.receiving()
                .readAt(
                        access.own(),
                        positions(own, places),
                        renumbered(own, found),
                        answer.after(all -> readOthers(places, others, found, answer)));
    }

    /** Reads the peer shards one at a time, each on its own reader threads. */
    private void readOthers(long[] places, Iterator<ShardCopy> others, FoundRecord found, Answer<Boolean> answer) {
        while (others.hasNext()) {
            ShardCopy copy = others.next();
            int[] which = ofShard(copy.number(), places);
            if (which.length > 0) {
                Answer<Boolean> next = answer.after(all -> readOthers(places, others, found, answer));
                read(copy, positions(which, places), renumbered(which, found), next);
                return;
            }
        }
        answer.done(true);
    }

    private void read(ShardCopy copy, long[] positions, FoundRecord found, Answer<Boolean> answer) {
        boolean isTaken = access.readers(copy)
                .submit(
                        access.own().replies(),
                        scratch -> {
                            boolean isThere = copy.find(positions, found, scratch);
                            return () -> {
                                if (isThere) {
                                    answer.done(true);
                                } else {
                                    answer.refused(RefusedException.busy());
                                }
                            };
                        },
                        () -> answer.unknown("the log could not be read"));
        if (!isTaken) {
            answer.refused(RefusedException.busy());
        }
    }

    /** Returns the indexes of the locations in the given shard. */
    private static int[] ofShard(int shard, long[] places) {
        return IntStream.range(0, places.length)
                .filter(i -> Place.shard(places[i]) == shard)
                .toArray();
    }

    private static long[] positions(int[] which, long[] places) {
        return Arrays.stream(which).mapToLong(i -> Place.position(places[i])).toArray();
    }

    private static FoundRecord renumbered(int[] which, FoundRecord found) {
        return (i, record) -> found.found(which[i], record);
    }
}
