package io.ternmq.broker.admin;

import io.ternmq.admin.OffsetAdmin;
import io.ternmq.admin.OffsetAdmin.BlockedKeyView;
import io.ternmq.admin.OffsetAdmin.FairKeyView;
import io.ternmq.admin.OffsetAdmin.Given;
import io.ternmq.admin.OffsetAdmin.LeaseState;
import io.ternmq.admin.common.FairKeyList;
import io.ternmq.admin.common.FairPolicy;
import io.ternmq.admin.common.TraceRules;
import io.ternmq.protocol.message.OrderingKey;
import io.ternmq.protocol.receive.QueueRef;
import io.ternmq.protocol.window.KeyLag;
import io.ternmq.shard.lease.LeaseSnapshot;
import io.ternmq.shard.lease.Leases;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Lists a group's in-flight (unacknowledged) messages. Admin threads only. */
final class InFlight {
    private final ShardAccess shard;

    InFlight(ShardAccess shard) {
        this.shard = shard;
    }

    /** Returns the group's leased messages, oldest first, or throws if the group does not exist. */
    List<Given> list(String group, Predicate<String> topics, int countMax) {
        String name = shard.group(group).name();
        List<LeaseSnapshot> open = shard.execute(outcome ->
                shard.shard().leases().list(name, topics.and(shard.principal()::mayViewTopic), countMax, outcome));
        return open.stream().map(this::view).toList();
    }

    List<BlockedKeyView> blockedKeys(String group, Predicate<String> topics, int countMax) {
        String name = shard.group(group).name();
        List<Leases.BlockingLease> found =
                shard.execute(outcome -> shard.shard().leases().listBlocking(name, topics, countMax, outcome));
        return found.stream().flatMap(each -> Stream.ofNullable(view(each))).toList();
    }

    List<FairKeyView> fairKeys(String group, int countMax) {
        FairPolicy policy = FairPolicy.of(shard.group(group).attributes());
        if (policy == null) {
            return List.of();
        }
        List<KeyLag> found = shard.execute(outcome -> shard.shard().leases().listFairKeys(group, countMax, outcome));
        var keys = new FairKeyList(policy);
        found.forEach(key -> keys.add(key.key(), key.lag(), key.inFlight()));
        return keys.largest(countMax);
    }

    /** Returns null if the message has been deleted, or if the caller may not read it. */
    private @Nullable BlockedKeyView view(Leases.BlockingLease blocking) {
        LeaseSnapshot lease = blocking.lease();
        Optional<BlockedKeyView> view = shard.reader()
                .readOne(
                        blocking.queueNo(),
                        lease.offset(),
                        shard.scratch(),
                        record -> Optional.of(record)
                                .filter(shard::mayRead)
                                .map(readable -> new BlockedKeyView(
                                        OrderingKey.of(readable),
                                        lease.topic(),
                                        lease.queueId(),
                                        lease.offset(),
                                        lease.attempts(),
                                        blocking.waitingCount(),
                                        shard.label(),
                                        shard.partitionNumber(lease.topic(), lease.queueId()),
                                        blocking.failure())));
        return view == null ? null : view.orElse(null);
    }

    TraceRules.Progress progress(QueueRef queue, long offset) {
        Leases.MessageProgress found =
                shard.execute(outcome -> shard.shard().leases().find(queue, offset, outcome));
        LeaseSnapshot lease = found.lease();
        return new TraceRules.Progress(found.isDelivered(), lease == null ? null : view(lease));
    }

    OffsetAdmin.Checkpoint checkpoint(QueueRef queue) {
        Leases.QueueSnapshot leases =
                shard.execute(outcome -> shard.shard().leases().snapshot(queue, outcome));
        return new OffsetAdmin.Checkpoint(
                leases.nextOffset(),
                leases.open().stream()
                        .map(lease -> new OffsetAdmin.Unacknowledged(
                                lease.offset(),
                                leases.isOrdered()
                                        || lease.attempts() == 0
                                        || lease.status() == LeaseSnapshot.Status.ENDING,
                                lease.status() == LeaseSnapshot.Status.DELAYED
                                                || lease.status() == LeaseSnapshot.Status.EXTENDED
                                        ? lease.untilMs()
                                        : 0))
                        .toList());
    }

    private Given view(LeaseSnapshot lease) {
        LeaseState state = switch (lease.status()) {
            case HELD, EXTENDED -> LeaseState.HELD;
            case DELAYED -> LeaseState.DELAYED;
            case READY -> LeaseState.READY;
            case ENDING -> LeaseState.ENDING;
        };
        boolean ends = state == LeaseState.HELD || state == LeaseState.DELAYED;
        return new Given(
                lease.topic(),
                lease.queueId(),
                lease.offset(),
                lease.attempts(),
                state,
                lease.sinceMs() == 0 ? null : Instant.ofEpochMilli(lease.sinceMs()),
                ends ? Instant.ofEpochMilli(lease.untilMs()) : null,
                lease.holder() == null ? null : lease.holder().toString(),
                shard.label(),
                shard.partitionNumber(lease.topic(), lease.queueId()));
    }
}
