package io.ternmq.broker.admin;

import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.StateCommands;
import io.ternmq.shard.lease.LeaseHandle;
import io.ternmq.shard.lease.LeaseSnapshot;
import io.ternmq.shard.lease.LeaseStatus;
import io.ternmq.shard.lease.QueueRef;
import io.ternmq.shard.record.CommittedOffset;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Lists a group's in-flight (unacknowledged) messages and skips poison messages. Admin threads only. */
public final class InFlight {
    private final ShardAccess shard;
    private final OffsetResets offsetResets;

    InFlight(ShardAccess shard, OffsetResets offsetResets) {
        this.shard = shard;
        this.offsetResets = offsetResets;
    }

    /**
     * A delivered but unacknowledged message.
     *
     * @param attempts the number of deliveries
     * @param standing its lease state
     * @param since the time of the last delivery; null if that was before a restart
     * @param until when it becomes visible again, while it is held or delayed
     * @param holder host and port of the last consumer; null if the delivery was before a restart
     */
    public record Given(
            String topic,
            int partition,
            long offset,
            int attempts,
            LeaseSnapshot.Status standing,
            @Nullable Instant since,
            @Nullable Instant until,
            @Nullable String holder) {
        static Given of(LeaseSnapshot lease) {
            boolean ends =
                    lease.status() == LeaseSnapshot.Status.HELD || lease.status() == LeaseSnapshot.Status.DELAYED;
            return new Given(
                    lease.topic(),
                    lease.queueId(),
                    lease.offset(),
                    lease.attempts(),
                    lease.status(),
                    lease.sinceMs() == 0 ? null : Instant.ofEpochMilli(lease.sinceMs()),
                    ends ? Instant.ofEpochMilli(lease.untilMs()) : null,
                    lease.holder() == null ? null : lease.holder().toString());
        }
    }

    /** Returns the group's leased messages, oldest first, or throws if the group does not exist. */
    public List<Given> list(String group, int countMax) {
        String name = shard.group(group).name();
        List<LeaseSnapshot> open =
                shard.execute(outcome -> shard.shard().leases().list(name, countMax, outcome));
        return open.stream().map(Given::of).toList();
    }

    /** Returns the lease state of a message; null if it is not in flight. */
    @Nullable
    Given find(QueueRef queue, long offset) {
        Optional<LeaseSnapshot> open =
                shard.execute(outcome -> shard.shard().leases().find(queue, offset, outcome));
        return open.map(Given::of).orElse(null);
    }

    /**
     * Makes a group skip a poison message: either a leased message or the partition's next one. The message stays in
     * its topic.
     */
    public void skip(String group, String topicName, int partition, long offset) {
        Topic topic = shard.topic(topicName);
        if (!topic.hasQueue(partition)) {
            throw AdminErrors.illegal("partition: " + partition + " (expected: 0.." + (topic.queueCount() - 1) + ")");
        }
        QueueRef queue = new QueueRef(shard.group(group).name(), topic.name(), partition);
        Optional<LeaseSnapshot> open =
                shard.execute(outcome -> shard.shard().leases().find(queue, offset, outcome));
        if (open.isPresent()) {
            LeaseHandle handle =
                    new LeaseHandle(queue, new long[] {offset}, open.get().sinceMs());
            LeaseStatus unused = shard.execute(outcome -> shard.shard().leases().acknowledge(handle, outcome));
            return;
        }
        long next = shard.execute(outcome ->
                StateCommands.readProgress(progress -> progress.get(queue.group(), topic.name(), partition), outcome));
        long first = Math.max(next, shard.shard().queues().minOffset(topic.queueNo(partition)));
        if (offset != first) {
            throw AdminErrors.illegal("offset: " + offset + " (expected: " + first
                    + ", the group's next offset, or that of an unacknowledged message)");
        }
        offsetResets.seek(
                queue.group(), List.of(new CommittedOffset(queue.group(), topic.name(), partition, offset + 1)));
    }
}
