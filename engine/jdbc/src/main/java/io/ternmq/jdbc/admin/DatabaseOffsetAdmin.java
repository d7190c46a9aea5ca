package io.ternmq.jdbc.admin;

import io.ternmq.Partition;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.OffsetAdmin;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.admin.common.FairPolicy;
import io.ternmq.admin.common.PageSize;
import io.ternmq.admin.common.ResetPlan;
import io.ternmq.jdbc.admin.GroupProgress.PartitionLag;
import io.ternmq.jdbc.admin.GroupProgress.TopicLag;
import io.ternmq.jdbc.consume.StoredProgress;
import io.ternmq.jdbc.topic.FailureRows;
import io.ternmq.protocol.window.ParkedKey;
import io.ternmq.runtime.message.EpochMillis;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The offsets of groups in a database. Changing an offset fences the process that owns the partition. That process
 * resumes from the new offset at its next heartbeat.
 */
record DatabaseOffsetAdmin(AdminContext context) implements OffsetAdmin {

    /** A listing of blocked keys examines no further partition once it has read this many messages. */
    private static final int KEY_READS_MAX = 20_000;

    @Override
    public Reset preview(String group, Target target) {
        return plan(context.catalog().group(group).name(), target, true, ranges(target))
                .preview();
    }

    @Override
    public Reset reset(String group, Target target) {
        return forceReset(context.catalog().group(group).name(), target, true);
    }

    /** Creates the group if needed, so that {@code tern group reset} can position a group before its first start. */
    @Override
    public Reset forceReset(String group, Target target, boolean maySkip) {
        List<LogRange> ranges = ranges(target);
        ResetPlan plan = plan(group, target, maySkip, ranges);
        Map<Partition, Long> offsets = new LinkedHashMap<>();
        ranges.forEach(range -> offsets.compute(
                range.part().partition(), (same, none) -> plan.offsets().get(range.number())));
        store(group, offsets);
        return plan.done();
    }

    private List<LogRange> ranges(Target target) {
        return context.catalog().topic(target.topic()).select(target.partition());
    }

    private ResetPlan plan(String group, Target target, boolean maySkip, List<LogRange> ranges) {
        Map<Integer, PartitionLag> lags = context.progress().ofGroups(List.of(group)).stream()
                .flatMap(lag -> lag.partitions().stream())
                .collect(Collectors.toMap(lag -> lag.range().id(), lag -> lag));
        List<ResetPlan.Position> positions = ranges.stream()
                .map(range -> position(range, lags.getOrDefault(range.id(), new PartitionLag(range, null, 0))))
                .toList();
        return ResetPlan.of(group, target, maySkip, positions, time -> {
            Map<Integer, Long> byId = context.rows().offsetsAt(ranges, EpochMillis.ms(time));
            return ranges.stream()
                    .collect(Collectors.toMap(LogRange::number, range -> byId.getOrDefault(range.id(), range.end())));
        });
    }

    private static ResetPlan.Position position(LogRange range, PartitionLag lag) {
        return new ResetPlan.Position(
                range.number(),
                range.begin(),
                range.end(),
                lag.claim() == null ? null : lag.oldest(),
                lag.position().beforeParked().next(),
                lag.position().beforeParked().unacked(),
                null);
    }

    private void store(String group, Map<Partition, Long> offsets) {
        offsets.keySet().stream().map(Partition::topic).distinct().forEach(context::load);
        context.await(context.parts().consumers().reset(group, offsets));
        context.rates().forget(group);
    }

    @Override
    public void copy(String group, String source, @Nullable String topic) {
        store(
                group,
                lags(source).stream()
                        .filter(lag -> topic == null
                                ? TopicState.purpose(lag.topic()) != TopicAdmin.Purpose.RETRY
                                : topic.equals(lag.topic()))
                        .flatMap(lag -> lag.partitions().stream())
                        .filter(lag -> lag.claim() != null)
                        .collect(Collectors.toMap(lag -> lag.range().part().partition(), PartitionLag::oldest)));
    }

    private List<TopicLag> lagsIn(String group, List<String> topics) {
        return lags(group).stream().filter(lag -> topics.contains(lag.topic())).toList();
    }

    private List<TopicLag> lags(String group) {
        return context.progress()
                .ofGroups(List.of(context.catalog().group(group).name()));
    }

    /**
     * Lists the in-flight messages, starting with the partition whose oldest message has waited longest. The messages
     * cannot be sorted by delivery time, because checkpoints do not store that time.
     */
    @Override
    public List<Given> inFlight(String group, int countMax) {
        return firstLeases(lags(group), countMax);
    }

    @Override
    public List<Given> inFlightIn(String group, List<String> topics, int countMax) {
        return firstLeases(lagsIn(group, topics), countMax);
    }

    private List<Given> firstLeases(List<TopicLag> lags, int countMax) {
        PageSize.checkCount(countMax);
        return lags.stream()
                .flatMap(lag -> lag.partitions().stream())
                .sorted(Comparator.comparingLong(PartitionLag::waitingMs).reversed())
                .flatMap(lag -> lag.pending().stream()
                        .filter(pending -> pending.attempts() > 0)
                        .map(pending -> given(lag, pending, context.nowMs())))
                .limit(countMax)
                .toList();
    }

    @Override
    public List<BlockedKeyView> blockedKeys(String group, int countMax) {
        return firstKeys(lags(group), group, countMax);
    }

    @Override
    public List<BlockedKeyView> blockedKeysIn(String group, List<String> topics, int countMax) {
        return firstKeys(lagsIn(group, topics), group, countMax);
    }

    private List<BlockedKeyView> firstKeys(List<TopicLag> lags, String group, int countMax) {
        PageSize.checkCount(countMax);
        List<PartitionLag> oldestFirst = lags.stream()
                .flatMap(lag -> lag.partitions().stream())
                .sorted(Comparator.comparingLong(PartitionLag::waitingMs).reversed())
                .toList();
        List<BlockedKeyView> blocked = new ArrayList<>();
        var stored = context.catalog().group(group);
        String fairHeader = stored.attributes().getOrDefault(FairPolicy.HEADER, "");
        int readCount = 0;
        for (PartitionLag lag : oldestFirst) {
            if (readCount < KEY_READS_MAX
                    && lag.claim() != null
                    && lag.claim().progress().isOrdered()) {
                readCount += lag.pending().size();
                blocked.addAll(blockedKeys(stored.id(), fairHeader, lag));
            }
        }
        return blocked.stream()
                .sorted(BlockedKeyView.LONGEST_FIRST)
                .limit(countMax)
                .toList();
    }

    private List<BlockedKeyView> blockedKeys(int groupId, String fairHeader, PartitionLag lag) {
        if (lag.pending().isEmpty()) {
            return List.of();
        }
        LogRange range = lag.range();
        Map<Long, String> errors = context.sql()
                .call(connection -> new FailureRows(context.parts().dialect()).read(connection, groupId, range.id()));
        Function<StoredProgress.Pending, LogRows.Location> location = one -> new LogRows.Location(range, one.offset());
        Map<LogRows.Location, LogRows.HashedKey> keys = context.rows()
                .orderingKeys(
                        lag.pending().stream()
                                .filter(one -> one.offset() >= range.begin())
                                .map(location)
                                .toList(),
                        lag.position().parked().isEmpty()
                                ? fairHeader
                                : lag.position().header());
        Map<Long, Long> parked =
                lag.position().parked().stream().collect(Collectors.toMap(ParkedKey::key, ParkedKey::count));
        List<BlockedKeyView> blocked = new ArrayList<>();
        lag.pending().stream()
                .filter(one -> keys.containsKey(location.apply(one)))
                .collect(Collectors.groupingBy(one -> Objects.requireNonNull(keys.get(location.apply(one)))))
                .forEach((key, messages) -> {
                    StoredProgress.Pending first = messages.get(0);
                    long waiting = messages.size() - 1 + parked.getOrDefault(key.hash(), 0L);
                    // Unless the consumer orders them too, messages without a key are all delivered at once.
                    boolean isParallel = key.shown().isEmpty()
                            && !parked.containsKey(key.hash())
                            && messages.stream().allMatch(one -> one.attempts() > 0);
                    if (first.attempts() > 0 && waiting > 0 && !isParallel) {
                        blocked.add(new BlockedKeyView(
                                key.shown(),
                                range.topic(),
                                range.number(),
                                first.offset(),
                                first.attempts(),
                                waiting,
                                null,
                                range.number(),
                                errors.get(first.offset())));
                    }
                });
        return Collections.unmodifiableList(blocked);
    }

    @Override
    public List<FairKeyView> fairKeys(String group, int countMax) {
        PageSize.checkCount(countMax);
        FairPolicy policy = FairPolicy.of(context.catalog().group(group).attributes());
        return policy == null
                ? List.of()
                : new FairKeyCount(context.rows(), policy, context.nowMs())
                        .of(lags(group))
                        .largest(countMax);
    }

    @Override
    public Checkpoint checkpoint(String group, String topic, int partition) {
        int part = context.catalog().topic(topic).select(partition).get(0).id();
        return lags(group).stream()
                .flatMap(lag -> lag.partitions().stream())
                .filter(lag -> lag.range().id() == part)
                .map(DatabaseOffsetAdmin::checkpoint)
                .findFirst()
                .orElse(new Checkpoint(0, List.of()));
    }

    private static Checkpoint checkpoint(PartitionLag lag) {
        long next = lag.position().beforeParked().next();
        return new Checkpoint(
                next,
                lag.pending().stream()
                        .filter(one -> one.offset() < next)
                        .map(one -> new Unacknowledged(
                                one.offset(), one.attempts() == 0, one.isReleased() ? one.untilMs() : 0))
                        .toList());
    }

    static Given given(PartitionLag lag, StoredProgress.Pending pending, long nowMs) {
        boolean isDue = pending.untilMs() <= nowMs;
        return new Given(
                lag.range().topic(),
                lag.range().number(),
                pending.offset(),
                pending.attempts(),
                isDue ? LeaseState.READY : pending.isReleased() ? LeaseState.DELAYED : LeaseState.HELD,
                null,
                isDue ? null : Instant.ofEpochMilli(pending.untilMs()),
                lag.claim() == null ? null : lag.claim().owner(),
                null);
    }

    @Override
    public Skip previewSkip(String group, String topic, int partition, long offset) {
        LogRange range = rangeOf(topic, partition, offset);
        PartitionLag lag = lags(group).stream()
                .flatMap(each -> each.partitions().stream())
                .filter(each -> each.range().id() == range.id())
                .findFirst()
                .orElse(new PartitionLag(range, null, 0));
        for (StoredProgress.Pending pending : lag.pending()) {
            if (pending.offset() == offset) {
                return new Skip(offset, pending.attempts());
            }
        }
        StoredProgress.requireNext(
                offset,
                Math.max(range.begin(), lag.position().next()),
                lag.position().parked());
        return new Skip(offset, 0);
    }

    @Override
    public void skip(String group, String topic, int partition, long offset) {
        LogRange range = rangeOf(topic, partition, offset);
        context.await(context.parts().consumers().skip(context.catalog().group(group), range.part(), offset));
    }

    private LogRange rangeOf(String topic, int partition, long offset) {
        LogRange range = context.catalog().topic(topic).select(partition).get(0);
        if (offset < range.begin() || offset >= range.end()) {
            throw AdminException.invalid("offset: " + offset + " (expected: that of a stored message, at least "
                    + range.begin() + " and below " + range.end() + ")");
        }
        return range;
    }
}
