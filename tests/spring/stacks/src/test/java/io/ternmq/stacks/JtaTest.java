package io.ternmq.stacks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.arjuna.ats.internal.jta.transaction.arjunacore.TransactionSynchronizationRegistryImple;
import io.agroal.api.AgroalDataSource;
import io.agroal.api.configuration.supplier.AgroalDataSourceConfigurationSupplier;
import io.agroal.narayana.NarayanaTransactionIntegration;
import io.ternmq.InvalidRequestException;
import io.ternmq.Message;
import io.ternmq.TernMQ;
import io.ternmq.TransactionChecker.Decision;
import io.ternmq.jdbc.JtaTransactions;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import jakarta.transaction.TransactionManager;
import jakarta.transaction.TransactionSynchronizationRegistry;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** Sends that follow Narayana's transactions. {@link StacksTest} adds faults to the joined ones. */
class JtaTest {

    private final TransactionManager manager = com.arjuna.ats.jta.TransactionManager.transactionManager();
    private final TransactionSynchronizationRegistry registry = new TransactionSynchronizationRegistryImple();

    @Test
    void preparedMessagesEndAsTheirTransactionDoes() throws Exception {
        try (TernMQ queue =
                TernMQ.at("mem:").transactions("shop", _ -> Decision.UNKNOWN).open()) {
            assertFollows(queue.following(JtaTransactions.preparing(registry)));
        }
    }

    @Test
    void anOutboxJoinsTheTransaction() throws Exception {
        try (AgroalDataSource pool = pool();
                TernMQ queue = TernMQ.at("mem:").outbox(pool).open()) {
            assertFollows(queue.following(JtaTransactions.joining(registry, pool)));
        }
    }

    private void assertFollows(TernMQ mq) throws Exception {
        List<String> received = new CopyOnWriteArrayList<>();
        mq.consumer("shipping")
                .on("orders", order -> received.add(order.text()))
                .start();

        manager.begin();
        mq.send(order("rolled back"));
        manager.setRollbackOnly();
        assertThatThrownBy(() -> mq.send(order("doomed"))).isInstanceOf(InvalidRequestException.class);
        manager.rollback();
        manager.begin();
        mq.send(order("first"));
        mq.sendAsync(order("second")).join();
        manager.commit();
        mq.producer().timeout(Duration.ofMinutes(1)).open().send(order("outside"));

        await().atMost(Duration.ofMinutes(1)).until(() -> received.contains("outside"));
        assertThat(received).containsExactly("first", "second", "outside");
    }

    private static Message order(String text) {
        return Message.to("orders").orderingGroup("customer").body(text);
    }

    private AgroalDataSource pool() throws SQLException {
        String url = DatabaseServer.shared(DatabaseKind.POSTGRESQL).createDatabase("jta");
        return AgroalDataSource.from(new AgroalDataSourceConfigurationSupplier()
                .connectionPoolConfiguration(pooling -> pooling.maxSize(10)
                        .transactionIntegration(new NarayanaTransactionIntegration(manager, registry))
                        .connectionFactoryConfiguration(factory -> factory.jdbcUrl(url))));
    }
}
