package io.ternmq.runtime.send;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ternmq.BusyException;
import io.ternmq.OutcomeUnknownException;
import io.ternmq.Partition;
import io.ternmq.SendReceipt;
import io.ternmq.TernMQException;
import io.ternmq.Transaction;
import io.ternmq.TransactionChecker.Decision;
import io.ternmq.UnavailableException;
import io.ternmq.engine.HalfMessageHandle;
import io.ternmq.runtime.StandInEngine;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Isolated("a full garbage collection would pause the other tests")
class EngineTransactionTest {

    private final Half half = new Half();
    private final StandInEngine engine = new StandInEngine();
    private final Transaction transaction = new EngineTransaction(half, OpenTransactions.begin("m-1", engine));

    @AfterEach
    void forget() {
        OpenTransactions.endAll(engine);
    }

    @Test
    void isOpenUntilItIsDecidedOrClosed() {
        assertThat(OpenTransactions.contains("m-1")).isTrue();

        transaction.commit();
        assertThat(OpenTransactions.contains("m-1")).isFalse();

        try (Transaction undone = new EngineTransaction(half, OpenTransactions.begin("m-2", engine))) {
            assertThat(undone.receipt()).isNotNull();
            assertThat(OpenTransactions.contains("m-2")).isTrue();
        }
        assertThat(OpenTransactions.contains("m-2")).isFalse();
    }

    @Test
    void isNoLongerOpenOnceItsQueueIsClosedOrItIsUnreferenced() {
        OpenTransactions.Work held = OpenTransactions.begin("m-3", engine);
        OpenTransactions.endAll(engine);
        assertThat(OpenTransactions.contains("m-3")).isFalse();
        held.end();

        OpenTransactions.Work unused = OpenTransactions.begin("m-4", engine);
        unused = OpenTransactions.begin("m-5", engine);
        await().atMost(Duration.ofSeconds(25)).untilAsserted(() -> {
            System.gc();
            assertThat(OpenTransactions.contains("m-4")).isFalse();
        });
    }

    /** Notes what is decided, and fails as the test says. */
    private static final class Half implements HalfMessageHandle {
        final List<Decision> decisions = new ArrayList<>();
        final Queue<TernMQException> failures = new ArrayDeque<>();

        @Override
        public SendReceipt receipt() {
            return new SendReceipt("id", new Partition("orders", "a", 0), 0, Optional.empty());
        }

        @Override
        public CompletableFuture<Void> end(Decision decision) {
            decisions.add(decision);
            TernMQException failure = failures.poll();
            return failure == null ? CompletableFuture.completedFuture(null) : CompletableFuture.failedFuture(failure);
        }
    }

    static List<TernMQException> failures() {
        return List.of(
                new BusyException("full"), new UnavailableException("gone"), new OutcomeUnknownException("no answer"));
    }

    @ParameterizedTest
    @MethodSource("failures")
    void failedCommitIsNotFollowedByARollback(TernMQException failure) {
        half.failures.add(failure);
        assertThatThrownBy(() -> {
                    try (transaction) {
                        transaction.commit();
                    }
                })
                .isSameAs(failure);
        assertThat(half.decisions).containsExactly(Decision.COMMIT);
    }

    @ParameterizedTest
    @MethodSource("failures")
    void aFailedCommitLeavesTheTransactionToTheChecker(TernMQException failure) {
        half.failures.add(failure);
        assertThatThrownBy(transaction::commit).isSameAs(failure);
        assertThat(OpenTransactions.contains("m-1")).isFalse();
    }

    @ParameterizedTest
    @MethodSource("failures")
    void aCommitMayBeTriedAgain(TernMQException failure) {
        half.failures.add(failure);
        try (transaction) {
            assertThatThrownBy(transaction::commit).isSameAs(failure);
            transaction.commit();
        }
        assertThat(half.decisions).containsExactly(Decision.COMMIT, Decision.COMMIT);
    }

    @Test
    void aTriedCommitIsNotFollowedByARollback() {
        half.failures.add(new BusyException("full"));
        assertThatThrownBy(transaction::commit).isInstanceOf(BusyException.class);
        assertThatThrownBy(transaction::rollback)
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("expected: COMMIT, which was already attempted");
        assertThat(half.decisions).containsExactly(Decision.COMMIT);
    }

    @Test
    void undecidedTransactionIsRolledBack() {
        transaction.close();
        transaction.close();
        assertThat(half.decisions).containsExactly(Decision.ROLLBACK);
    }

    @Test
    void aFailedRollbackIsTriedAgainByClosing() {
        half.failures.add(new BusyException("full"));
        assertThatThrownBy(transaction::rollback).isInstanceOf(BusyException.class);
        transaction.close();
        assertThat(half.decisions).containsExactly(Decision.ROLLBACK, Decision.ROLLBACK);
    }

    @Test
    void firstDecisionIsFinal() {
        transaction.commit();
        assertThatThrownBy(transaction::commit)
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("already been committed or rolled back");
        assertThatThrownBy(transaction::rollback).isInstanceOf(IllegalStateException.class);
        transaction.close();
        assertThat(half.decisions).containsExactly(Decision.COMMIT);
    }
}
