package io.ternmq.kafka.share;

import io.ternmq.kafka.api.ShareAcknowledgeApi.Leader;
import io.ternmq.kafka.api.ShareFetchApi.AcquiredRecords;
import io.ternmq.kafka.api.ShareFetchApi.PartitionData;
import io.ternmq.kafka.api.ShareFetchApi.Response;
import io.ternmq.kafka.api.ShareFetchApi.TopicData;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.kafka.codec.Records;
import io.ternmq.kafka.record.BatchEncoder;
import io.ternmq.kafka.share.AcquiredRanges.Range;
import io.ternmq.node.messaging.Delivery;
import io.ternmq.node.messaging.LeaseId;
import io.ternmq.node.messaging.TopicPartitions;
import io.ternmq.protocol.receive.Settlement;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/** Builds the response to a ShareFetch, and notes its records in the session. Not thread-safe. */
final class ShareFetchResponse {
    /** The size at which a response takes no more records. Only bodies that are stored compressed can reach it. */
    private static final int BYTES_MAX = 4 << 20;

    /**
     * A message of the group's retry topic, such as a retried dead letter, has no offset in the subscribed topic. It
     * appears at this offset, plus its retry partition's share of the range, plus its offset there.
     */
    private static final long RETRY_OFFSETS = 1L << 62;

    private static final int RETRY_PARTITION_SHIFT = 44;

    private static final Settlement NO_ROOM = new Settlement.Released(0);

    /** The consumer learns of a new partition with its next heartbeat. */
    private static final Settlement NOT_IN_SESSION = new Settlement.Released(1_000);

    private final ShareSession session;
    private final Map<SharePartition, Part> parts = new LinkedHashMap<>();
    private int remainingBytes;
    private boolean hasFailures;
    private boolean hasRecords;

    private static final class Part {
        private final List<ByteBuffer> batches = new ArrayList<>(1);
        private final List<AcquiredRecords> acquired = new ArrayList<>(1);
        private @Nullable ShareException failure;
        private @Nullable ShareException acknowledgeFailure;
    }

    ShareFetchResponse(ShareSession session, int bytesMax) {
        this.session = session;
        this.remainingBytes = Math.max(1, Math.min(bytesMax, BYTES_MAX));
    }

    private Part part(SharePartition partition) {
        return parts.computeIfAbsent(partition, absent -> new Part());
    }

    void acknowledged(SharePartition partition, @Nullable ShareException failure) {
        part(partition).acknowledgeFailure = failure;
    }

    void failed(SharePartition partition, ShareException failure) {
        part(partition).failure = failure;
        hasFailures = true;
    }

    boolean hasFailures() {
        return hasFailures;
    }

    /** @param deliveries of one shard */
    void add(ShareSource source, List<Delivery> deliveries, long nowMs) {
        TopicPartitions topic = source.topic();
        int shard = deliveries.get(0).lease().shard();
        Map<SharePartition, List<Delivery>> byPartition = new LinkedHashMap<>();
        for (int from = 0, to = 1; to <= deliveries.size(); to++) {
            LeaseId lease = deliveries.get(from).lease();
            if (to == deliveries.size()
                    || !isSameQueue(lease, deliveries.get(to).lease())) {
                SharePartition partition = lease.topic().equals(topic.name())
                        ? new SharePartition(topic.id(), topic.map().partition(shard, lease.queueId()))
                        : Objects.requireNonNull(source.byShard().get(shard)).get(0);
                byPartition
                        .computeIfAbsent(partition, absent -> new ArrayList<>())
                        .addAll(deliveries.subList(from, to));
                from = to;
            }
        }
        long untilMs = nowMs + session.leaseMs();
        byPartition.forEach((partition, leased) -> {
            leased.sort(Comparator.comparingLong(delivery -> offset(topic, delivery)));
            boolean isWanted = session.partitions.contains(partition);
            int count = isWanted ? encode(part(partition), source, leased) : 0;
            ranges(topic, leased.subList(0, count), untilMs, (range, attempt) -> {
                session.acquired.add(partition, range);
                part(partition).acquired.add(new AcquiredRecords(range.first(), range.last(), (short)
                        Math.min(attempt, Short.MAX_VALUE)));
            });
            List<Range> unsent = new ArrayList<>();
            ranges(topic, leased.subList(count, leased.size()), untilMs, (range, attempt) -> unsent.add(range));
            session.acquired.abandon(unsent, isWanted ? NO_ROOM : NOT_IN_SESSION);
        });
    }

    private static boolean isSameQueue(LeaseId one, LeaseId other) {
        return one.queueId() == other.queueId() && one.topic().equals(other.topic());
    }

    private static long offset(TopicPartitions topic, Delivery delivery) {
        LeaseId lease = delivery.lease();
        return lease.topic().equals(topic.name())
                ? lease.offset()
                : RETRY_OFFSETS + ((long) lease.queueId() << RETRY_PARTITION_SHIFT) + lease.offset();
    }

    /** Returns how many of the messages had room. */
    private int encode(Part part, ShareSource source, List<Delivery> leased) {
        TopicPartitions topic = source.topic();
        int next = 0;
        while (next < leased.size() && remainingBytes > 0) {
            long baseOffset = offset(topic, leased.get(next));

            var batch = new BatchEncoder(
                    leased.subList(next, leased.size()).stream()
                            .mapToInt(each -> each.record().length)
                            .sum(),
                    source.isCompacted());
            batch.limit(remainingBytes, !hasRecords);
            int first = next;
            while (next < leased.size()
                    && offset(topic, leased.get(next)) - baseOffset < Integer.MAX_VALUE
                    && batch.add(
                            offset(topic, leased.get(next)), leased.get(next).record())) {
                next++;
            }
            if (next == first) {
                break;
            }
            hasRecords = true;
            remainingBytes -= batch.length();
            part.batches.addAll(batch.finish().parts());
        }
        return next;
    }

    /** Passes on each run of consecutive offsets that have the same delivery count, with that count. */
    private static void ranges(
            TopicPartitions topic, List<Delivery> leased, long untilMs, ObjIntConsumer<Range> action) {
        for (int from = 0, to = 1; to <= leased.size(); to++) {
            Delivery head = leased.get(from);
            long first = offset(topic, head);
            if (to == leased.size()
                    || leased.get(to).attempt() != head.attempt()
                    || offset(topic, leased.get(to)) != first + to - from) {
                action.accept(
                        new Range(
                                first,
                                first + to - from - 1,
                                first - head.lease().offset(),
                                head.lease(),
                                untilMs),
                        head.attempt());
                from = to;
            }
        }
    }

    Response build(int throttleMs) {
        Map<UUID, List<PartitionData>> byTopic = new LinkedHashMap<>();
        parts.forEach((partition, part) -> {
            ShareException failure = part.acquired.isEmpty() ? part.failure : null;
            byTopic.computeIfAbsent(partition.topicId(), absent -> new ArrayList<>())
                    .add(new PartitionData(
                            partition.number(),
                            ShareException.errorOf(failure),
                            ShareException.messageOf(failure),
                            ShareException.errorOf(part.acknowledgeFailure),
                            ShareException.messageOf(part.acknowledgeFailure),
                            Leader.UNKNOWN,
                            new Records(part.batches),
                            part.acquired));
        });
        List<TopicData> topics = byTopic.entrySet().stream()
                .map(topic -> new TopicData(topic.getKey(), topic.getValue()))
                .toList();
        return new Response(throttleMs, KafkaError.NONE, null, session.leaseMs(), topics, List.of());
    }
}
