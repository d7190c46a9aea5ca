package io.ternmq.shard.lease;

import io.ternmq.protocol.receive.LeasedMessages;
import java.util.ArrayList;
import java.util.List;
import org.agrona.collections.LongArrayList;

/**
 * Classifies the offsets leased from one queue after they were read.
 *
 * @param leased the leased messages
 * @param sent sent to the client, in this order
 * @param skipped to be skipped: deleted, corrupt or filtered out
 * @param declined filtered out, but wanted by another member
 * @param foreign meant for consumers of another topic
 * @param exhausted out of retries
 * @param expired past their expiry time
 * @param overflow did not fit into the response
 * @param withheld left to other consumers, because this one has no right on their original topic
 */
public record DeliveryPlan(
        LeasedMessages leased,
        LongArrayList sent,

        LongArrayList skipped,
        LongArrayList declined,
        List<Foreign> foreign,
        LongArrayList exhausted,
        LongArrayList expired,
        LongArrayList overflow,
        LongArrayList withheld) {
    /** A message that belongs to a topic other than the requested one. */
    public record Foreign(long offset, String topic) {}

    public static DeliveryPlan of(LeasedMessages taken) {
        return new DeliveryPlan(
                taken,
                new LongArrayList(taken.offsets().length, LongArrayList.DEFAULT_NULL_VALUE),
                new LongArrayList(),
                new LongArrayList(),
                new ArrayList<>(0),
                new LongArrayList(),
                new LongArrayList(),
                new LongArrayList(),
                new LongArrayList());
    }
}
