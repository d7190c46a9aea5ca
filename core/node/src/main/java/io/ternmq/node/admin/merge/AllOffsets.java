package io.ternmq.node.admin.merge;

import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.Merges;
import io.ternmq.admin.NumberedOffset;
import io.ternmq.admin.OffsetAdmin;
import io.ternmq.admin.Page;
import io.ternmq.admin.common.PageSize;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The consumer offsets in all shards. Partition numbers are local to each shard. */
record AllOffsets(ShardCalls calls) implements OffsetAdmin {
    @Override
    public Reset preview(String group, Target target) {
        requireAllPartitions(target);
        Reset preview = calls.complete(admin -> admin.offsets().preview(group, target)).stream()
                .map(ShardCalls.Part::value)
                .reduce(Reset::merge)
                .orElseThrow();
        NumberedOffset.requireKnown(
                Objects.requireNonNullElse(target.offsets(), List.of()),
                NumberedOffset.byPartition(preview.offsets()).keySet());
        return preview;
    }

    /** Lets every shard check its offsets before any shard moves. */
    private void check(String group, Target target) {
        if (target.offsets() != null) {
            var _ = preview(group, target);
        }
    }

    @Override
    public Reset reset(String group, Target target) {
        check(group, target);
        return reset(target, admin -> admin.offsets().reset(group, target));
    }

    @Override
    public Reset forceReset(String group, Target target, boolean maySkip) {
        check(group, target);
        return reset(target, admin -> admin.offsets().forceReset(group, target, maySkip));
    }

    @Override
    public void copy(String group, String source, @Nullable String topic) {
        calls.broadcast(admin -> admin.offsets().copy(group, source, topic));
    }

    @Override
    public List<Given> inFlight(String group, int countMax) {
        return firstLeases(admin -> admin.offsets().inFlight(group, countMax), countMax);
    }

    @Override
    public List<Given> inFlightIn(String group, List<String> topics, int countMax) {
        return firstLeases(admin -> admin.offsets().inFlightIn(group, topics, countMax), countMax);
    }

    private List<Given> firstLeases(Function<AdminAreas, List<Given>> ofShard, int countMax) {
        return calls.items(ofShard)
                .sorted(Comparator.comparing(given -> Objects.requireNonNullElse(given.since(), Instant.MAX)))
                .limit(countMax)
                .toList();
    }

    @Override
    public List<BlockedKeyView> blockedKeys(String group, int countMax) {
        return firstKeys(admin -> admin.offsets().blockedKeys(group, countMax), countMax);
    }

    @Override
    public List<BlockedKeyView> blockedKeysIn(String group, List<String> topics, int countMax) {
        return firstKeys(admin -> admin.offsets().blockedKeysIn(group, topics, countMax), countMax);
    }

    private List<BlockedKeyView> firstKeys(Function<AdminAreas, List<BlockedKeyView>> ofShard, int countMax) {
        return calls.items(ofShard)
                .sorted(BlockedKeyView.LONGEST_FIRST)
                .limit(countMax)
                .toList();
    }

    /** Asks each shard for more keys, because a key can lead in total without leading in any shard. */
    @Override
    public List<FairKeyView> fairKeys(String group, int countMax) {
        PageSize.checkCount(countMax);
        return Merges.byKey(
                        calls.items(admin -> admin.offsets().fairKeys(group, Page.LIMIT_MAX)),
                        FairKeyView::key,
                        FairKeyView::merge)
                .stream()
                .sorted(FairKeyView.LARGEST_LAG_FIRST)
                .limit(countMax)
                .toList();
    }

    @Override
    public Checkpoint checkpoint(String group, String topic, int partition) {
        throw calls.shardRequired();
    }

    @Override
    public long removedCount(String topic, int partition, long from, long to) {
        throw calls.shardRequired();
    }

    @Override
    public List<String> heldBackTopics() {
        throw calls.shardRequired();
    }

    @Override
    public void skip(String group, String topic, int partition, long offset) {
        throw calls.shardRequired();
    }

    @Override
    public Skip previewSkip(String group, String topic, int partition, long offset) {
        throw calls.shardRequired();
    }

    private Reset reset(Target target, Function<AdminAreas, Reset> reset) {
        requireAllPartitions(target);
        return calls.broadcast(reset, Reset::merge);
    }

    private void requireAllPartitions(Target target) {
        if (target.partition() != null) {
            throw calls.shardRequired();
        }
    }
}
