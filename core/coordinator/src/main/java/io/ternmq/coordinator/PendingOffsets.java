package io.ternmq.coordinator;

import io.ternmq.node.messaging.TopicPartitions;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.member.PendingOffset;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.send.ProducerTransaction;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateTable;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.StateCommands;
import io.ternmq.shard.record.CommittedOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The consumer offsets of a shard's open transactions. They become the groups' offsets at the commit. Shard thread only. */
public final class PendingOffsets {

    /** The commit deletes the row, and writes the offset, its metadata, the end of its leases and the group's marker. */
    private static final int RECORDS_PER_OFFSET = 5;

    private static final int RECORD_BYTES = 64;
    private static final int UTF8_BYTES_MAX = 3;

    private PendingOffsets() {}

    /** Returns why the client may not commit this offset, or {@link GroupError#NONE}. */
    public static GroupError check(
            Principal principal, String group, GroupOffset offset, @Nullable TopicPartitions topic) {
        try {
            principal.requireReceive(offset.topic(), group);
        } catch (RejectedException denied) {
            return GroupError.TOPIC_AUTHORIZATION_FAILED;
        }
        if (Names.isRetryTopic(offset.topic()) && principal.isGuestOf(group)) {
            return GroupError.TOPIC_AUTHORIZATION_FAILED; // the retries that the commit would skip are not known yet
        }
        if (topic == null || !topic.has(offset.partition())) {
            return GroupError.UNKNOWN_TOPIC_OR_PARTITION;
        }
        return offset.metadata().length() > GroupLimits.OFFSET_METADATA_CHARS_MAX
                ? GroupError.OFFSET_METADATA_TOO_LARGE
                : GroupError.NONE;
    }

    /** Adds offsets to an open transaction, and drops those of the producer's earlier ones, which are orphans. */
    public static void add(
            Decision decision, ProducerTransaction transaction, String group, List<QueueOffset> offsets) {
        var rows = new RowChanges(decision);
        Map<StateKey<PendingOffset>, PendingOffset> all = new HashMap<>();
        stored(decision, transaction).forEach((key, pending) -> {
            if (pending.number() < transaction.number()) {
                var _ = rows.delete(key);
            } else {
                all.put(key, pending);
            }
        });
        for (QueueOffset offset : offsets) {
            Topic topic = decision.state().topics().get(offset.topic());
            if (topic == null || !topic.hasQueue(offset.queueId())) {
                throw RejectedException.unknownTopic(offset.topic());
            }
            var key = PendingOffset.STORED.key(
                    Long.toString(transaction.producerId()), group, offset.topic(), Integer.toString(offset.queueId()));
            var pending =
                    new PendingOffset(transaction.number(), offset.offset(), offset.leaderEpoch(), offset.metadata());
            all.put(key, pending);
            rows.rewrite(key, pending);
        }
        requireCommittable(decision, all);
        StateCommands.admitOffsets(
                decision,
                offsets.stream()
                        .map(offset -> new CommittedOffset(group, offset.topic(), offset.queueId(), offset.offset()))
                        .toList());
        rows.append(true);
    }

    /** One command commits all offsets, and also writes the markers. */
    private static void requireCommittable(Decision decision, Map<StateKey<PendingOffset>, PendingOffset> all) {
        long bytes = all.entrySet().stream()
                .mapToLong(row -> (long) RECORDS_PER_OFFSET
                                * (RECORD_BYTES
                                        + row.getKey().name(1).length()
                                        + row.getKey().name(2).length())
                        + (long) UTF8_BYTES_MAX * row.getValue().metadata().length())
                .sum();
        int bytesMax = decision.limits().commandBytesMax() / 2;
        if (bytes > bytesMax) {
            throw new RejectedException(
                    ErrorCode.TOO_LARGE,
                    "offsets of a transaction in one shard: " + bytes + " bytes (expected: at most " + bytesMax + ")");
        }
    }

    /** Commits or drops a transaction's offsets. The outcome is decided, so no limit on memory may reject it. */
    public static void end(Decision decision, ProducerTransaction transaction, boolean isCommit) {
        var rows = new RowChanges(decision);
        Map<String, List<QueueOffset>> byGroup = new TreeMap<>();
        stored(decision, transaction).forEach((key, pending) -> {
            if (pending.number() <= transaction.number()) {
                var _ = rows.delete(key);
            }
            if (pending.number() == transaction.number() && isCommit) {
                byGroup.computeIfAbsent(key.name(1), group -> new ArrayList<>())
                        .add(new QueueOffset(
                                key.name(2),
                                Integer.parseInt(key.name(3)),
                                pending.offset(),
                                pending.leaderEpoch(),
                                pending.metadata()));
            }
        });
        rows.append(true);
        byGroup.forEach((group, offsets) -> {
            var _ = new ShardOffsets.StoreGroupOffsets(group, offsets, true).decide(decision, Principal.OWNER, true);
        });
    }

    private static Map<StateKey<PendingOffset>, PendingOffset> stored(
            Decision decision, ProducerTransaction transaction) {
        StateTable table = decision.state().table();
        Map<StateKey<PendingOffset>, PendingOffset> rows = new HashMap<>();
        table.keys(PendingOffset.STORED, Long.toString(transaction.producerId()))
                .forEach(key -> rows.put(key, Objects.requireNonNull(table.get(key))));
        return rows;
    }

    /** Returns the queues in which the group has pending offsets, by topic. */
    static Map<String, Set<Integer>> queuesOf(Decision decision, String group) {
        return decision.state().table().keys(PendingOffset.STORED).stream()
                .filter(key -> key.name(1).equals(group))
                .collect(Collectors.groupingBy(
                        key -> key.name(2),
                        Collectors.mapping(key -> Integer.valueOf(key.name(3)), Collectors.toSet())));
    }
}
