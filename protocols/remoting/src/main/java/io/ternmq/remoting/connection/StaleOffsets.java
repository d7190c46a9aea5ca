package io.ternmq.remoting.connection;

import io.ternmq.node.messaging.Messaging;
import io.ternmq.protocol.partition.EpochHistory;
import java.util.function.IntConsumer;

/**
 * Finds the epoch of an offset that a RocketMQ client brings to a new connection. Such a client keeps its offsets
 * through a failover or a restore, after which they name other messages. An offset is stale if it is in the
 * new epoch, although the group has committed nothing there.
 */
public final class StaleOffsets {
    private StaleOffsets() {}

    /**
     * Passes an earlier epoch to {@code next} if the offset is stale, possibly asynchronously, and otherwise {@link
     * EpochHistory#NO_EPOCH}. Sends an error response if it cannot tell.
     */
    public static void findEpoch(Exchange exchange, PulledPositions.Queue queue, long offset, IntConsumer next) {
        Messaging messaging = exchange.messaging();
        EpochHistory.Start reused = exchange.connection().pulledPositions().has(queue)
                ? null // the client has chosen this offset
                : messaging.recentlyReused(exchange.shard(), queue.topic(), queue.queueId());
        if (reused == null || offset <= reused.offset()) {
            next.accept(EpochHistory.NO_EPOCH);
            return;
        }
        messaging.committed(
                exchange.connection(),
                exchange.shard(),
                queue.group(),
                queue.topic(),
                queue.queueId(),
                exchange.then(committed -> next.accept(
                        committed != Messaging.NONE && committed <= reused.offset()
                                ? reused.epoch() - 1
                                : EpochHistory.NO_EPOCH)));
    }
}
