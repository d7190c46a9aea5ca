package io.ternmq.coordinator.transaction;

import io.ternmq.admin.problem.Limit;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.admin.problem.Limits;
import io.ternmq.coordinator.LeaderBarrier;
import io.ternmq.node.LocalShard;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.limit.Owners;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.send.TransactionalId;
import io.ternmq.protocol.send.TransactionalId.Open;
import io.ternmq.protocol.send.TransactionalId.Phase;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateTable;
import io.ternmq.protocol.state.StateValue;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.StateCommand;
import io.ternmq.shard.state.StateWrite;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Runs each transition as a command of the metadata shard, together with that shard's own part of the transaction. Once
 * a decision is durable, it starts the roll-forward. Thread-safe.
 */
final class TransactionStore {
    /** The command that decides a transaction holds its row twice, and also offsets and markers. */
    private static final int ROWS_PER_COMMAND = 8;

    private final LocalShard shard;
    private final RollForward rollForward;
    private final IdRetention retention;
    private final Owners idOwners = new Owners();
    private final OpenIds openIds = new OpenIds(TransactionLimits.OPEN_MAX);
    private volatile Runnable openListener = () -> {};

    /** The shard's own table, once a command has seen it. The catalog's copy has no transactional ids. */
    private volatile @Nullable StateTable table;

    /** Returns the next state, or throws a {@link TransactionRejection}. */
    interface Step {
        TransactionalId apply(TransactionMachine machine);
    }

    TransactionStore(LocalShard shard, RollForward rollForward, IdRetention retention) {
        this.shard = shard;
        this.rollForward = rollForward;
        this.retention = retention;
        Limits limits = shard.memory().limits();
        limits.get(LimitKind.KAFKA_OPEN_TRANSACTIONS)
                .measure(() -> new Limit.Use(openIds.count(), TransactionLimits.OPEN_MAX));
        limits.get(LimitKind.KAFKA_TRANSACTIONAL_IDS).measure(this::idUse);
    }

    private Limit.Use idUse() {
        StateTable rows = table;
        return new Limit.Use(
                rows == null ? 0 : rows.count(TransactionalId.STORED), retention.countMax(""), idOwners.largest());
    }

    CompletableFuture<TransactionalId> change(String id, Step step) {
        return change(shard.broker().shard()::submit, id, step, (decision, state) -> {});
    }

    /** @param effect appends further records if the step succeeds */
    CompletableFuture<TransactionalId> change(
            Predicate<Command> mailbox, String id, Step step, BiConsumer<Decision, TransactionalId> effect) {
        var outcome = new FutureOutcome<TransactionReply<TransactionalId>>(new CompletableFuture<>());
        // Attached before the command is submitted, so that the states of an id arrive in order.
        CompletableFuture<TransactionalId> result = outcome.future().thenApply(reply -> {
            TransactionalId state = reply.value();
            if (state == null) {
                throw new TransactionRejection(reply.error(), reply.detail());
            }
            track(id, state);
            rollForward.onStored(id, state);
            return state;
        });
        outcome.submit(mailbox, StateCommand.write(outcome, decision -> decide(decision, id, step, effect)));
        return result;
    }

    private TransactionReply<TransactionalId> decide(
            Decision decision, String id, Step step, BiConsumer<Decision, TransactionalId> effect) {
        TransactionalId stored = decision.state().table().get(TransactionalId.STORED.key(id));
        TransactionalId next;
        try {
            next = step.apply(new TransactionMachine(
                    id,
                    stored == null ? null : rollForward.current(id, stored),
                    decision.nowMs(),
                    CoordinatedTransactions::newProducerId));
            requireRoom(decision, id, stored, next);
        } catch (TransactionRejection rejection) {
            LimitKind exceeded = rejection.limit();
            if (exceeded != null) {
                decision.memory().limits().hit(exceeded, id);
            }
            LeaderBarrier.append(shard, decision);
            return TransactionReply.failed(rejection);
        }
        if (next.equals(stored)) {
            LeaderBarrier.append(shard, decision);
        } else if (next.phase().isPrepared()) {
            next = storeDecision(decision, id, next);
        } else {
            put(decision, id, next);
        }
        effect.accept(decision, next);
        return TransactionReply.of(next);
    }

    private void requireRoom(Decision decision, String id, @Nullable TransactionalId stored, TransactionalId next) {
        if (stored == null) {
            long count = decision.state().table().count(TransactionalId.STORED);
            if (!retention.admits(idOwners, decision.owner(), id, count)) {
                throw new TransactionRejection(
                        TransactionError.POLICY_VIOLATION,
                        "transactional ids with '" + id + "', of which a larger heap may allow more: " + (count + 1)
                                + " (expected: at most " + retention.countMax(id) + ")",
                        LimitKind.KAFKA_TRANSACTIONAL_IDS);
            }
        } else if (stored.open() == null && next.open() != null) {
            openIds(decision).requireRoom(ownerOf(next));
        }
    }

    private static TransactionalId storeDecision(Decision decision, String id, TransactionalId decided) {
        Open open = decided.requireOpen();
        boolean isLocal = open.shards().stream().allMatch(number -> number == 0);
        TransactionalId next = isLocal ? decided.completed() : decided;
        put(decision, id, next);
        long position = decision.lastRecordPosition();
        if (!isLocal) {
            // The next leader needs the position, which a record cannot know of itself.
            next = decided.decidedAt(position);
            put(decision, id, next);
        }
        if (open.shards().contains(0)) {
            var _ = new ParticipantRequest.EndInShard(
                            open.transaction(), decided.phase().isCommit(), position)
                    .decide(decision);
        }
        return next;
    }

    /** No limit on memory keeps a transaction from ending. */
    private static void put(Decision decision, String id, TransactionalId state) {
        StateKey<TransactionalId> key = TransactionalId.STORED.key(id);
        var write = new StateWrite(decision.state(), key, state);
        if (!decision.state().table().contains(key)) {
            write.requireCapacity(true);
            decision.requireMemory(MemoryUse.METADATA, write.growthBytes());
        } else if (state.phase() == Phase.ONGOING && write.growthBytes() > 0) {
            int bytesMax = Math.min(
                            decision.limits().recordBytesMax(),
                            decision.limits().commandBytesMax())
                    / ROWS_PER_COMMAND;
            if (write.storedBytes() > bytesMax) {
                decision.memory().limits().hit(LimitKind.KAFKA_TRANSACTION_PARTITIONS, id);
                throw new RejectedException(
                        ErrorCode.TOO_LARGE,
                        "list of the transaction's partitions: " + write.storedBytes() + " bytes (expected: at most "
                                + bytesMax + ")");
            }
            write.requireCapacity(true);
            decision.requireHeadroom(MemoryUse.METADATA, write.growthBytes());
        }
        decision.requireSpace(Decision.RECORDS_BYTES + write.storedBytes());
        decision.append(write.record());
    }

    private static String ownerOf(TransactionalId state) {
        return Objects.requireNonNullElse(state.owner(), "");
    }

    private void track(String id, TransactionalId state) {
        if (state.open() == null) {
            openIds.remove(id);
        } else {
            openIds.add(id, ownerOf(state));
            openListener.run();
        }
    }

    /** The listener runs on any thread, whenever a stored state has an open transaction. */
    void setOpenListener(Runnable listener) {
        openListener = listener;
    }

    /** Valid once a {@link #read} of the open transactions has completed. */
    boolean hasOpen() {
        return openIds.count() > 0;
    }

    private OpenIds openIds(Decision decision) {
        if (table == null) {
            decision.state().table().all(TransactionalId.STORED).forEach((key, state) -> track(key.name(0), state));
            table = decision.state().table();
        }
        return openIds;
    }

    /** Returns the stored states of the ids with an open transaction, or of all ids. They are decoded off the shard thread. */
    CompletableFuture<Map<String, TransactionalId>> read(boolean isOpenOnly) {
        return read(decision -> isOpenOnly
                ? openIds(decision).all().stream()
                        .map(TransactionalId.STORED::key)
                        .toList()
                : decision.state().table().keys(TransactionalId.STORED));
    }

    CompletableFuture<Map<String, TransactionalId>> read(Function<Decision, List<StateKey<TransactionalId>>> keys) {
        return FutureOutcome.read(shard, decision -> {
                    Map<String, StateValue> rows = new HashMap<>();
                    for (StateKey<TransactionalId> key : keys.apply(decision)) {
                        StateValue value = decision.state().table().value(key.id());
                        if (value != null) {
                            rows.put(key.name(0), value);
                        }
                    }
                    return rows;
                })
                .thenApplyAsync(TransactionStore::decode, shard.node()::offload);
    }

    private static Map<String, TransactionalId> decode(Map<String, StateValue> rows) {
        Map<String, TransactionalId> states = new TreeMap<>();
        rows.forEach((id, value) -> states.put(id, value.decode(TransactionalId.STORED.key(id))));
        return states;
    }
}
