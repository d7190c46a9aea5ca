package io.ternmq.shard.dedup;

import io.ternmq.admin.problem.LimitKind;
import io.ternmq.protocol.limit.MemoryAccount;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.limit.Overdraft;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.send.ProducerSequence;
import io.ternmq.shard.catalog.EpochPage;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.record.ProducerBatchStored;
import io.ternmq.shard.record.ProducersExpired;
import io.ternmq.shard.state.ProducerState;
import io.ternmq.shard.state.ProducerTable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Decides whether an idempotent producer's batch is new, repeated or out of order. Shard thread only. */
public final class ProducerSequences {
    /** A producer's state in a partition expires after this time without a batch, as in Kafka. */
    public static final long IDLE_MS_MAX = TimeUnit.DAYS.toMillis(1);

    /** The same, if memory is short. It is longer than clients retry a batch by default. */
    public static final long IDLE_MS_MIN = TimeUnit.MINUTES.toMillis(15);

    final BatchOrder order = new BatchOrder();
    private final Overdraft overdraft = new Overdraft();

    /**
     * Returns the stored batch that this one repeats, or null if it is the producer's next one.
     *
     * @throws RejectedException if it is neither
     */
    @Nullable
    ProducerBatchStored check(Decision decision, int queueNo, ProducerSequence sequence, int count, boolean isRetry) {
        ProducerState producer = decision.state().producers().get(queueNo, sequence.producerId());
        if (producer == null) {
            checkUnknown(sequence, isRetry);
            return null;
        }
        if (sequence.epoch() < producer.epoch()) {
            throw new RejectedException(
                    ErrorCode.STALE_EPOCH,
                    "producer epoch: " + sequence.epoch() + " (expected: at least " + producer.epoch() + ")");
        }
        ProducerBatchStored original = producer.find(sequence, count);
        int expected = sequence.epoch() == producer.epoch() ? producer.nextSequence() : 0;
        if (original == null && sequence.first() > expected && mayHaveLostBatches(decision, producer)) {
            checkUnknown(sequence, isRetry);
        } else if (original == null && sequence.first() != expected) {
            throw new RejectedException(
                    ErrorCode.OUT_OF_SEQUENCE,
                    "sequence number: " + sequence.first() + " (expected: " + expected + ")");
        }
        return original;
    }

    /**
     * A restore or a failover can lose a producer's latest batches. librdkafka would take the resulting sequence error
     * as fatal, which is right only for a transaction.
     */
    private static boolean mayHaveLostBatches(Decision decision, ProducerState producer) {
        EpochPage epochs = EpochPage.first(decision.state().table(), producer.topic());
        return epochs != null && producer.writtenMs() < epochs.startedMs() && !producer.isTransactional();
    }

    /**
     * A batch that is not number 0 has either overtaken the producer's first one, or follows batches whose state is gone.
     * Only a retry is known to be the latter. The former must not be stored, because librdkafka takes its success to mean
     * that all earlier batches are stored too.
     */
    private void checkUnknown(ProducerSequence sequence, boolean isRetry) {
        if (sequence.first() != 0 && !isRetry) {
            throw new RejectedException(
                    ErrorCode.UNKNOWN_PRODUCER,
                    "sequence number: " + sequence.first()
                            + " (expected: 0, because the partition has no state of this producer)");
        }
    }

    /** Makes room for the state that the batch adds. Returns false if the command has been rejected. */
    boolean admits(Command command, Decision decision, String topic, int queueNo, ProducerSequence sequence) {
        ProducerTable producers = decision.state().producers();
        ProducerState known = producers.get(queueNo, sequence.producerId());
        long growthBytes = producers.growthBytes(topic, known);
        if (growthBytes == 0) {
            return true;
        }
        if (!decision.admitsRecords(command, Decision.RECORDS_BYTES)) {
            return false;
        }
        if (known == null
                && !producers.hasRoom(queueNo, sequence.producerId())
                && !expire(decision, decision.nowMs() - IDLE_MS_MIN)) {
            decision.memory().limits().hit(LimitKind.KAFKA_PRODUCERS, topic);
            throw new RejectedException(
                    ErrorCode.BUSY,
                    "pairs of a producer and a partition with the same hash: full (expected: at most "
                            + ProducerTable.PART_PAIRS_MAX + "); add a shard");
        }
        if (!hasShare(decision.memory(), producers, topic, growthBytes)
                && !expire(decision, decision.nowMs() - IDLE_MS_MIN)) {
            throw RejectedException.overShare(
                    decision.memory(), MemoryUse.TRANSACTIONS, topic, producers.heapBytes(topic));
        }
        return true;
    }

    private boolean hasShare(MemoryAccount memory, ProducerTable producers, String topic, long growthBytes) {
        long freeBytes = memory.freeBytes(MemoryUse.TRANSACTIONS) - spareBytes(producers);
        return overdraft.admits(
                memory.budget(), producers.heapBytes(), freeBytes, producers.heapBytes(topic), growthBytes);
    }

    /** Drops the state of the producers that were already idle for too long at the given time. */
    static void expireIdle(Decision decision, long atMs) {
        boolean hasCapacity = decision.memory()
                .hasCapacity(MemoryUse.TRANSACTIONS, spareBytes(decision.state().producers()));
        if (decision.hasSpace(Decision.RECORDS_BYTES)) {
            var _ = expire(decision, atMs - (hasCapacity ? IDLE_MS_MAX : IDLE_MS_MIN));
        }
    }

    private static boolean expire(Decision decision, long beforeMs) {
        boolean hasIdle = decision.state().producers().hasIdle(beforeMs);
        if (hasIdle) {
            decision.append(new ProducersExpired(beforeMs));
        }
        return hasIdle;
    }

    /** Returns the memory that producers must leave to deduplication and transactions, which share their budget. */
    static long spareBytes(ProducerTable producers) {
        return producers.heapBytes() / 4;
    }
}
