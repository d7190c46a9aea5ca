package io.ternmq.spring.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.InvalidRequestException;
import io.ternmq.Message;
import io.ternmq.ReceivedMessage;
import io.ternmq.TernMQ;
import io.ternmq.junit.TestClock;
import io.ternmq.spring.TernListener;
import io.ternmq.spring.TernTemplate;
import io.ternmq.spring.test.HandledMessages;
import io.ternmq.spring.test.TernTest;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.sql.DataSource;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** An application whose queue is in its database, tested on H2. Like a slice, it has no auto-configuration of its own. */
@SpringBootTest(
        classes = TernTestDatabaseTest.Billing.class,
        properties = {"ternmq.address=jdbc:", "ternmq.transactions=joined", "spring.main.web-application-type=none"})
@TernTest
class TernTestDatabaseTest {

    @SpringBootConfiguration
    static class Billing {

        @Bean
        DataSource dataSource() {
            return new DriverManagerDataSource("jdbc:h2:mem:");
        }

        @Bean
        JdbcTransactionManager transactionManager(DataSource dataSource) {
            return new JdbcTransactionManager(dataSource);
        }

        @Bean
        TransactionTemplate transactions(JdbcTransactionManager manager) {
            return new TransactionTemplate(manager);
        }

        @Bean
        Bills bills(TernMQ queue, DataSource dataSource, TransactionTemplate transactions) {
            return new Bills(queue, dataSource, transactions, new CopyOnWriteArrayList<>());
        }
    }

    record Bills(TernMQ queue, DataSource dataSource, TransactionTemplate transactions, List<String> calls) {

        /** Rolls back at the first attempt, and fails after its commit at the second. */
        @TernListener(topics = "orders", group = "billing")
        void bill(ReceivedMessage message) {
            transactions.executeWithoutResult(status -> {
                calls.add(message.attempt() + " " + queue.once(message, dataSource));
                if (message.attempt() == 1) {
                    status.setRollbackOnly();
                }
            });
            if (message.attempt() < 3) {
                throw new IllegalStateException("attempt " + message.attempt());
            }
        }

        /** Fails within its work at the first attempt, and after it at the second. */
        @TernListener(topics = "parcels", group = "packing")
        void pack(ReceivedMessage message) throws Exception {
            queue.handleOnce(message, dataSource::getConnection, connection -> {
                if (message.attempt() == 3) {
                    throw new IOException("packed twice");
                }
                queue.joining(connection).send(Message.to("reminders").body("packed in " + message.attempt()));
                if (message.attempt() == 1) {
                    throw new IOException("no box");
                }
            });
            if (message.attempt() == 2) {
                throw new IOException("no label");
            }
        }

        @TernListener(topics = "reminders", group = "reminding")
        void remind(ReceivedMessage message) {
            if (message.text().equals("fails") && message.attempt() == 1) {
                throw new IllegalStateException("not yet");
            }
        }
    }

    @Autowired
    private TernTemplate messages;

    @Autowired
    private TestClock clock;

    @Autowired
    private HandledMessages handled;

    @Autowired
    private Bills bills;

    @Test
    void onceIsTrueUntilATransactionWithItHasCommitted() {
        messages.send("orders", new Order("1", 1));
        for (int i = 0; i < 2; i++) {
            handled.awaitFailure("billing");
            clock.advance(Duration.ofHours(1));
        }
        handled.await("billing");

        assertThat(bills.calls()).containsExactly("1 true", "2 true", "3 false");
    }

    @Test
    void handleOnceCommitsItsWorkAndItsSendsOnce() {
        messages.send("parcels", "1");
        for (int i = 0; i < 2; i++) {
            handled.awaitFailure("packing");
            clock.advance(Duration.ofHours(1));
        }
        handled.await("packing");

        assertThat(handled.await("reminding").text()).isEqualTo("packed in 2");
    }

    @RepeatedTest(2)
    void nothingOfAnEarlierTestArrives() {
        clock.advance(Duration.ofDays(1));
        messages.sendDelayed("reminders", "mine", Duration.ofMinutes(1));
        clock.advance(Duration.ofMinutes(1));
        assertThat(handled.await("reminding").text()).isEqualTo("mine");

        messages.send("reminders", "fails");
        handled.awaitFailure("reminding");
        messages.sendDelayed("reminders", "delayed", Duration.ofHours(1));
        bills.transactions()
                .executeWithoutResult(status -> messages.sendDelayed("reminders", "joined", Duration.ofHours(1)));
    }

    @Test
    void sendsAndCancellationsFollowTheTransaction() {
        TransactionTemplate transaction = bills.transactions();
        String paid = transaction.execute(status -> messages.sendCancellable("reminders", "paid", Duration.ofHours(1)));
        String unpaid = messages.sendCancellable("reminders", "unpaid", Duration.ofHours(2));
        transaction.executeWithoutResult(status -> messages.cancel(paid));
        transaction.executeWithoutResult(status -> {
            messages.cancel(unpaid);
            messages.send("reminders", "rolled back");
            status.setRollbackOnly();
        });
        clock.advance(Duration.ofHours(2));

        assertThat(handled.await("reminding").text()).isEqualTo("unpaid");
    }

    @Test
    void rejectsTheSameRequestsAsADatabase() {
        TernMQ queue = messages.queue();
        Message message = Message.to("reminders").body("x");

        assertThatThrownBy(() -> queue.joining(bills.dataSource()).send(message))
                .isInstanceOf(InvalidRequestException.class);
    }
}
