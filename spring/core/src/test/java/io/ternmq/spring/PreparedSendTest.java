package io.ternmq.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ternmq.SendReceipt;
import io.ternmq.StartAt;
import io.ternmq.Subscription;
import io.ternmq.TernMQ;
import io.ternmq.TernMQException;
import io.ternmq.TransactionChecker.Decision;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.TransactionSystemException;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;

/** A prepared send that cannot be committed with its transaction is left to the transaction checker. */
class PreparedSendTest {
    /** Longer than the check interval: a check that finds the transaction still open is repeated after 30 s. */
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private final List<String> checked = new CopyOnWriteArrayList<>();

    @Test
    void theCheckerDecidesIfTheOutcomeOfTheTransactionIsUnknown() {
        Transactions transactions = new Transactions(() -> {
            throw new TransactionSystemException("the commit timed out");
        });
        try (TernMQ queue = open("mem:")) {
            TernTemplate template = new TernTemplate(queue).inTransactions(TransactionMode.PREPARED);
            TransactionStatus transaction = transactions.getTransaction(null);
            CompletableFuture<SendReceipt> receipt = template.sendAsync("orders", "42");

            assertThatThrownBy(() -> transactions.commit(transaction)).isInstanceOf(TransactionSystemException.class);

            assertThat(receipt).isCompletedExceptionally();
            assertThatThrownBy(receipt::join).hasRootCauseMessage("the outcome of the transaction is unknown");
            assertCheckedAndDelivered(queue, "42");
        }
    }

    @Test
    void theCheckerDecidesIfTheQueueIsGoneAtTheCommit(@TempDir Path folder) {
        try (TernMQ queue = open("file:" + folder)) {
            Transactions transactions = new Transactions(queue::close);
            TernTemplate template = new TernTemplate(queue).inTransactions(TransactionMode.PREPARED);
            TransactionStatus transaction = transactions.getTransaction(null);
            CompletableFuture<SendReceipt> receipt = template.sendAsync("orders", "43");

            transactions.commit(transaction);

            assertThat(receipt).isCompletedExceptionally();
            assertThatThrownBy(receipt::join).hasCauseInstanceOf(TernMQException.class);
        }
        try (TernMQ queue = open("file:" + folder)) {
            assertCheckedAndDelivered(queue, "43");
        }
    }

    private TernMQ open(String address) {
        return TernMQ.at(address)
                .set("transaction.timeout", "1s")
                .transactions("shop", prepared -> {
                    checked.add(prepared.text());
                    return Decision.COMMIT;
                })
                .open();
    }

    private void assertCheckedAndDelivered(TernMQ queue, String body) {
        List<String> received = new CopyOnWriteArrayList<>();
        Subscription subscription = queue.consumer("billing")
                .startAt(StartAt.EARLIEST)
                .on("orders", order -> received.add(order.text()))
                .start();
        try (subscription) {
            await().atMost(PATIENCE).until(() -> received.contains(body));
        }
        assertThat(checked).contains(body);
    }

    /** Spring's transaction handling, with the given action in place of a database's commit. */
    private static final class Transactions extends AbstractPlatformTransactionManager {
        private static final long serialVersionUID = 1;

        private final transient Runnable commit;

        Transactions(Runnable commit) {
            this.commit = commit;
        }

        @Override
        protected Object doGetTransaction() {
            return new Object();
        }

        @Override
        protected void doBegin(Object transaction, TransactionDefinition definition) {}

        @Override
        protected void doCommit(DefaultTransactionStatus status) {
            commit.run();
        }

        @Override
        protected void doRollback(DefaultTransactionStatus status) {}
    }
}
