package io.ternmq.coordinator.transaction;

import io.ternmq.admin.problem.LimitKind;
import io.ternmq.protocol.send.ProducerEpoch;
import io.ternmq.protocol.send.ProducerTransaction;
import io.ternmq.protocol.send.TransactionalId;
import io.ternmq.protocol.send.TransactionalId.Open;
import io.ternmq.protocol.send.TransactionalId.Phase;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The transitions of one transactional id at one moment. Each returns the next state or throws a
 * {@link TransactionRejection}, and changes nothing.
 */
final class TransactionMachine {
    /** After this epoch, a producer gets a new id, as in Kafka. */
    static final int EPOCH_MAX = Short.MAX_VALUE - 1;

    private final String id;
    private final @Nullable TransactionalId stored;
    private final long nowMs;
    private final LongSupplier newProducerIds;

    /** @param stored null if the id is unknown */
    TransactionMachine(String id, @Nullable TransactionalId stored, long nowMs, LongSupplier newProducerIds) {
        this.id = id;
        this.stored = stored;
        this.nowMs = nowMs;
        this.newProducerIds = newProducerIds;
    }

    /**
     * Starts a new incarnation. If a transaction is ongoing, it only aborts that, and must be repeated afterwards.
     *
     * @param own what the producer has been so far (KIP-360); null for a new one, which fences all others
     * @param owner see {@link TransactionalId#owner}
     */
    TransactionalId init(@Nullable ProducerEpoch own, int timeoutMs, String owner) {
        if (stored == null) {
            return empty(new ProducerEpoch(newProducerIds.getAsLong(), 0), own, timeoutMs, 0, owner);
        }
        boolean isRepeated = own != null && own.equals(stored.previous());
        if (own != null && !isRepeated && !own.equals(stored.producer())) {
            throw fenced(own);
        }
        requireNotPrepared();
        if (stored.phase() == Phase.ONGOING) {
            return decide(false, nextEpoch(), own);
        } else if (isRepeated && stored.phase().isCommit()) {
            return stored; // the commit stays repeatable
        }
        return empty(isRepeated ? stored.producer() : nextEpoch(), own, timeoutMs, stored.number(), owner);
    }

    private TransactionalId empty(
            ProducerEpoch producer, @Nullable ProducerEpoch previous, int timeoutMs, long number, String owner) {
        return new TransactionalId(producer, previous, Phase.EMPTY, timeoutMs, number, -1, nowMs, null, owner);
    }

    /** Checks that this is the id's current producer. */
    TransactionalId verify(ProducerEpoch producer) {
        TransactionalId state = known();
        if (producer.equals(state.producer())) {
            return state;
        } else if (producer.id() == state.producer().id() || producer.equals(state.previous())) {
            throw fenced(producer);
        }
        throw new TransactionRejection(
                TransactionError.INVALID_PRODUCER_ID_MAPPING,
                "producer id: " + producer.id() + " (expected: that of the transactional id '" + id + "')");
    }

    /** @param mayBegin whether to begin a transaction if none is ongoing */
    TransactionalId add(
            ProducerEpoch producer, Map<String, Set<Integer>> partitions, Set<Integer> shards, boolean mayBegin) {
        TransactionalId state = verify(producer);
        requireNotPrepared();
        Open open = state.open();
        if (open == null && !mayBegin) {
            throw wrongPhase();
        }
        ProducerTransaction transaction = open == null
                ? new ProducerTransaction(id, producer.id(), producer.epoch(), state.number() + 1, nowMs)
                : open.transaction();
        Map<String, Set<Integer>> all = new TreeMap<>(partitions);
        if (open != null) {
            open.partitions().forEach((topic, known) -> all.merge(topic, known, TransactionMachine::union));
        }
        TransactionLimits.requireAtMost(
                LimitKind.KAFKA_TRANSACTION_PARTITIONS,
                TransactionError.POLICY_VIOLATION,
                "partitions in a transaction",
                all.values().stream().mapToInt(Set::size).sum(),
                TransactionLimits.PARTITIONS_MAX);
        var extended = new Open(
                transaction, all, open == null ? shards : union(open.shards(), shards), TransactionalId.NO_POSITION);
        return new TransactionalId(
                producer,
                null,
                Phase.ONGOING,
                state.timeoutMs(),
                transaction.number(),
                transaction.startMs(),
                nowMs,
                extended,
                state.owner());
    }

    private static Set<Integer> union(Set<Integer> some, Set<Integer> others) {
        Set<Integer> all = new TreeSet<>(some);
        all.addAll(others);
        return all;
    }

    /** @param bumpsEpoch whether each transaction has its own epoch (KIP-890), so that no late request reaches the next one */
    TransactionalId end(ProducerEpoch producer, boolean isCommit, boolean bumpsEpoch) {
        TransactionalId state = known();
        boolean isSameOutcome =
                isCommit ? state.phase().isCommit() : state.phase().isAbort();
        if (producer.equals(state.previous())) {
            // Flink repeats a commit from a new producer, which has not negotiated KIP-890.
            if (isSameOutcome && (bumpsEpoch || isCommit)) {
                return state;
            }
            throw bumpsEpoch && state.phase().isCommit() ? wrongPhase() : fenced(producer);
        }
        if (verify(producer).phase() == Phase.ONGOING) {
            return bumpsEpoch ? decide(isCommit, nextEpoch(), producer) : decide(isCommit, producer, null);
        } else if (bumpsEpoch && !isCommit) {
            // The producer cannot know whether a batch that is still on its way will begin a transaction.
            requireNotPrepared();
            return decide(false, nextEpoch(), producer).completed();
        } else if (!bumpsEpoch && isSameOutcome) {
            return state;
        }
        throw wrongPhase();
    }

    /** Aborts an overdue transaction. Its producer can continue after it has aborted too. */
    TransactionalId expire() {
        TransactionalId state = known();
        return state.isOverdue(nowMs) ? decide(false, nextEpoch(), state.producer()) : state;
    }

    /** Aborts the transaction of that number for an operator, and fences its producer. */
    TransactionalId abort(long number) {
        if (stored == null) {
            throw TransactionRejection.unknownId(TransactionError.TRANSACTIONAL_ID_NOT_FOUND, id);
        } else if (number != stored.number()) {
            throw new TransactionRejection(
                    TransactionError.INVALID_TXN_STATE,
                    "transaction of '" + id + "': " + number + " (expected: the latest, " + stored.number() + ")");
        } else if (stored.phase() == Phase.ONGOING) {
            return decide(false, nextEpoch(), null);
        } else if (stored.phase().isAbort()) {
            return stored;
        }
        throw wrongPhase();
    }

    private TransactionalId decide(boolean isCommit, ProducerEpoch next, @Nullable ProducerEpoch previous) {
        TransactionalId state = known();
        return new TransactionalId(
                next,
                previous,
                isCommit ? Phase.PREPARE_COMMIT : Phase.PREPARE_ABORT,
                state.timeoutMs(),
                state.number(),
                state.open() == null ? nowMs : state.startMs(),
                nowMs,
                state.open(),
                state.owner());
    }

    private ProducerEpoch nextEpoch() {
        ProducerEpoch current = known().producer();
        return current.epoch() < EPOCH_MAX
                ? new ProducerEpoch(current.id(), current.epoch() + 1)
                : new ProducerEpoch(newProducerIds.getAsLong(), 0);
    }

    private TransactionalId known() {
        if (stored == null) {
            throw TransactionRejection.unknownId(TransactionError.INVALID_PRODUCER_ID_MAPPING, id);
        }
        return stored;
    }

    private void requireNotPrepared() {
        if (known().phase().isPrepared()) {
            throw new TransactionRejection(
                    TransactionError.CONCURRENT_TRANSACTIONS,
                    "the previous transaction of '" + id + "' is still ending");
        }
    }

    private TransactionRejection fenced(ProducerEpoch producer) {
        return new TransactionRejection(
                TransactionError.PRODUCER_FENCED,
                "producer epoch of '" + id + "': " + producer.epoch() + " (expected: "
                        + known().producer().epoch() + "; another producer has the id, or the transaction has ended)");
    }

    private TransactionRejection wrongPhase() {
        return new TransactionRejection(
                TransactionError.INVALID_TXN_STATE,
                "transaction of '" + id + "': " + known().phase() + " (expected: ONGOING)");
    }
}
