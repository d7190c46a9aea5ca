package io.ternmq.coordinator.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.protocol.send.ProducerEpoch;
import io.ternmq.protocol.send.TransactionalId;
import io.ternmq.protocol.send.TransactionalId.Phase;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TransactionMachineTest {
    private static final int TIMEOUT_MS = 30;

    private TransactionalId state;
    private long nowMs;
    private long nextProducerId;

    private ProducerEpoch apply(TransactionStore.Step step) {
        state = step.apply(new TransactionMachine("id", state, nowMs, () -> nextProducerId++));
        return state.producer();
    }

    private ProducerEpoch init(ProducerEpoch own) {
        return apply(machine -> machine.init(own, TIMEOUT_MS, "shop"));
    }

    private ProducerEpoch add(ProducerEpoch producer, int shard) {
        return apply(machine -> machine.add(producer, Map.of("t", Set.of(shard)), Set.of(shard), true));
    }

    private ProducerEpoch end(ProducerEpoch producer, boolean isCommit) {
        return apply(machine -> machine.end(producer, isCommit, true));
    }

    private static void assertRejected(TransactionError error, Runnable request) {
        assertThatThrownBy(request::run)
                .isInstanceOfSatisfying(
                        TransactionRejection.class,
                        rejection -> assertThat(rejection.error()).isEqualTo(error));
    }

    private ProducerEpoch startAt(int epoch) {
        state = new TransactionalId(
                new ProducerEpoch(nextProducerId++, epoch), null, Phase.EMPTY, TIMEOUT_MS, 0, -1, nowMs, null, null);
        return state.producer();
    }

    @Test
    void aProducerRaisesItsOwnEpochOnceUntilAnotherFencesIt() {
        ProducerEpoch first = init(null);
        ProducerEpoch second = init(first);
        assertThat(List.of(first.epoch(), second.epoch(), init(first).epoch())).containsExactly(0, 1, 1);
        init(null);
        assertRejected(TransactionError.PRODUCER_FENCED, () -> init(second));
    }

    @Test
    void anIdBelongsToTheOwnerOfItsLatestProducer() {
        startAt(0);
        end(add(init(null), 1), true);
        state = state.completed();
        assertThat(state.owner()).isEqualTo("shop");

        apply(machine -> machine.init(null, TIMEOUT_MS, "billing"));
        assertThat(state.owner()).isEqualTo("billing");
    }

    @Test
    void theLastEpochIsFollowedByANewProducerId() {
        ProducerEpoch last = add(startAt(TransactionMachine.EPOCH_MAX), 1);
        ProducerEpoch next = end(last, true);
        assertThat(next).isEqualTo(new ProducerEpoch(last.id() + 1, 0)).isEqualTo(end(last, true));
        assertThat(state.open().transaction().producerId()).isEqualTo(last.id());
        assertRejected(TransactionError.CONCURRENT_TRANSACTIONS, () -> add(next, 1));
    }

    @Test
    void aProducerRecoversFromATimeoutButNotFromAnOperatorsAbort() {
        ProducerEpoch slow = add(init(null), 1);
        nowMs += TIMEOUT_MS + 1;
        apply(machine -> machine.expire().completed());
        assertRejected(TransactionError.PRODUCER_FENCED, () -> end(slow, true));
        ProducerEpoch recovered = add(end(slow, false), 1);
        assertRejected(TransactionError.INVALID_TXN_STATE, () -> apply(machine -> machine.abort(1)));
        apply(machine -> machine.abort(2).completed());
        assertRejected(TransactionError.PRODUCER_FENCED, () -> end(recovered, false));
        assertRejected(TransactionError.PRODUCER_FENCED, () -> init(recovered));
    }

    @Test
    void aTransactionHasALimitedNumberOfPartitions() {
        ProducerEpoch producer = init(null);
        Set<Integer> most =
                IntStream.range(0, TransactionLimits.PARTITIONS_MAX).boxed().collect(Collectors.toSet());
        apply(machine -> machine.add(producer, Map.of("other", most), Set.of(0), true));
        assertRejected(TransactionError.POLICY_VIOLATION, () -> add(producer, 0));
    }

    @Test
    void delayedAndRepeatedRequestsNeverChangeAnOutcomeOrReviveAFencedProducer() {
        long first = Long.getLong("ternmq.seed", 0);
        long commits = 0;
        for (long seed = first; seed < first + 200; seed++) {
            var run = new Run(new Random(seed));
            try {
                IntStream.range(0, 200).forEach(step -> run.step());
            } catch (AssertionError failure) {
                throw new AssertionError("-Dternmq.seed=" + seed, failure);
            }
            commits +=
                    run.outcomes.values().stream().filter(isCommit -> isCommit).count();
        }
        assertThat(commits).isGreaterThan(200);
    }

    /** Random requests of the latest few incarnations. */
    private final class Run {
        private final Random random;
        private final boolean bumpsEpoch;
        private final List<ProducerEpoch> issued = new ArrayList<>();
        private final Set<ProducerEpoch> fenced = new HashSet<>();
        private final Map<ProducerEpoch, Long> latestNumbers = new HashMap<>();
        private final Map<Long, Boolean> outcomes = new HashMap<>();

        Run(Random random) {
            this.random = random;
            this.bumpsEpoch = random.nextBoolean();
            issued.add(startAt(TransactionMachine.EPOCH_MAX - random.nextInt(40)));
        }

        void step() {
            TransactionalId before = state;
            nowMs += random.nextInt(10);
            int kind = random.nextInt(16);
            try {
                if (kind < 3) {
                    state = state.phase().isPrepared() ? state.completed() : state;
                } else if (kind == 3) {
                    apply(TransactionMachine::expire);
                } else if (kind == 4) {
                    init(null);
                    fenced.addAll(issued);
                } else {
                    request(issued.get(Math.max(0, issued.size() - 1 - Math.max(0, random.nextInt(-3, 3)))));
                }
            } catch (TransactionRejection rejection) {
                return;
            }
            check(before);
        }

        private void request(ProducerEpoch producer) {
            int kind = random.nextInt(10);
            if (kind == 0) {
                init(producer);
            } else if (kind < 6) {
                add(producer, kind);
                Long earlier = latestNumbers.put(producer, state.number());
                assertThat(!bumpsEpoch || earlier == null || earlier == state.number())
                        .as("one transaction in each epoch")
                        .isTrue();
            } else {
                decide(producer, kind > 6);
            }
            assertThat(fenced.contains(producer))
                    .as("a fenced producer was served")
                    .isFalse();
        }

        private void decide(ProducerEpoch producer, boolean isCommit) {
            boolean wasOngoing = state.phase() == Phase.ONGOING;
            ProducerEpoch next = apply(machine -> machine.end(producer, isCommit, bumpsEpoch));
            if (wasOngoing || isCommit) {
                assertThat(latestNumbers.get(producer))
                        .as("the ended transaction")
                        .isEqualTo(state.number());
                assertThat(outcomes.computeIfAbsent(state.number(), number -> isCommit))
                        .isEqualTo(isCommit);
            }
            try {
                assertThat(apply(machine -> machine.end(producer, isCommit, bumpsEpoch)))
                        .isEqualTo(next);
            } catch (TransactionRejection rejection) {
                throw new AssertionError("a retry failed after a success", rejection);
            }
        }

        private void check(TransactionalId before) {
            if (!state.producer().equals(before.producer())) {
                assertThat(issued).doesNotContain(state.producer());
                assertThat(state.producer().epoch()).isBetween(0, TransactionMachine.EPOCH_MAX);
                issued.add(state.producer());
            }
            if (state.phase().isPrepared()) {
                assertThat(state.phase().isCommit())
                        .isEqualTo(outcomes.computeIfAbsent(state.number(), number -> false));
            }
            if (before.open() != null && !(before.phase().isPrepared() && state.equals(before.completed()))) {
                assertThat(state.open().transaction()).isEqualTo(before.open().transaction());
                assertThat(state.open().shards()).containsAll(before.open().shards());
            }
        }
    }
}
