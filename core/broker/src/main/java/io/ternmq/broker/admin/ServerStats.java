package io.ternmq.broker.admin;

import io.ternmq.log.index.Holes;
import io.ternmq.log.index.QueueIndex;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.send.ProducerTransaction;
import io.ternmq.shard.ShardStats;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.StateCommands;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Server-wide statistics. Admin threads only. */
public final class ServerStats {
    private final ShardAccess shard;

    ServerStats(ShardAccess shard) {
        this.shard = shard;
    }

    /**
     * Counts of the messages that the broker holds back.
     *
     * @param timed scheduled messages, by topic
     * @param undecided pending transactional (half) messages
     * @param deadLetters retained dead letters by group, including redriven ones
     * @param buried the total ever dead-lettered, by group
     */
    public record Waiting(
            Map<String, Long> timed, long undecided, Map<String, Long> deadLetters, Map<String, Long> buried) {}

    public Waiting waiting() {
        Map<String, Long> timed = shard.execute(StateCommands::countTimers);
        long undecided = shard.query(state -> state.halfMessages().count());
        Map<String, Long> deadLetters = new TreeMap<>();
        Map<String, Long> buried = new TreeMap<>();
        for (Topic topic : shard.catalog().topics()) {
            if (Names.isDeadLetterTopic(topic.name())) {
                String group = topic.name().substring(Names.DEAD_LETTER_PREFIX.length());
                deadLetters.put(group, shard.messageCount(topic));
                buried.put(group, shard.queues().maxOffset(topic.queueNo(0)));
            }
        }
        return new Waiting(timed, undecided, deadLetters, buried);
    }

    /** A partition whose readers wait for a Kafka producer's transaction. */
    public record BlockedPartition(
            ProducerTransaction transaction,
            String topic,
            @Nullable Integer number) {}

    public int openTransactionCount() {
        return shard.query(state -> state.producerTransactions().all().size());
    }

    /** Returns the partitions of the transactions that began before the given time, longest held first. */
    public List<BlockedPartition> blockedPartitions(long beforeMs, int countMax) {
        return shard.query(state -> state.producerTransactions().all().stream()
                .filter(open -> open.transaction().startMs() < beforeMs)
                .flatMap(open -> open.partitions().stream()
                        .map(partition -> new BlockedPartition(
                                open.transaction(),
                                partition.topic(),
                                shard.partitionNumber(partition.topic(), partition.queueId()))))
                .limit(countMax)
                .toList());
    }

    public ShardStats stats() {
        return shard.shard().stats();
    }

    /**
     * Returns how far back the log goes, in epoch milliseconds; -1 if it cannot be read. Only a queue with moved messages
     * can go back further than the log's first entry, so the other queues are not read.
     */
    public long oldestMs() {
        QueueIndex queues = shard.queues();
        return shard.broker().catalog().topics().stream()
                .flatMapToInt(topic -> IntStream.of(topic.queueNos()))
                .filter(queueNo -> queues.movedEnd(queueNo) > queues.minOffset(queueNo))
                .mapToLong(queueNo -> shard.reader()
                        .storeTimeMs(queueNo, Holes.skip(queues, queueNo, queues.minOffset(queueNo)), shard.scratch()))
                .filter(storedMs -> storedMs >= 0)
                .reduce(shard.reader().firstEntryMs(shard.scratch()), Math::min);
    }
}
