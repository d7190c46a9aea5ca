package io.ternmq.spring.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import io.ternmq.ConsumeInterceptor;
import io.ternmq.Message;
import io.ternmq.PartlyHandledException;
import io.ternmq.ReceivedMessage;
import io.ternmq.TernMQ;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import io.ternmq.spring.TernListener;
import io.ternmq.spring.boot.TernMQAutoConfiguration;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.support.TransactionTemplate;

/** A message is acknowledged only if its listener's transaction has committed. The application starts lazily. */
class ListenerTransactionTest {

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private static ConfigurableApplicationContext context;
    private static TernMQ mq;

    static class Work {

        private final JdbcTemplate jdbc;
        private final TernMQ queue;

        Work(JdbcTemplate jdbc, TernMQ queue) {
            this.jdbc = jdbc;
            this.queue = queue;
            jdbc.execute("CREATE TABLE done (topic text, body text, id serial)");
        }

        public void save(ReceivedMessage message) {
            jdbc.update("INSERT INTO done VALUES (?, ?)", message.topic(), message.text());
        }

        public void saveExceptBad(List<ReceivedMessage> batch, boolean once) {
            Map<String, Throwable> failures = new HashMap<>();
            for (ReceivedMessage message : batch) {
                if (once && !queue.once(message, jdbc.getDataSource())) {
                    continue;
                }
                if (message.text().equals("bad")) {
                    failures.put(message.id(), new IllegalStateException("bad row"));
                } else {
                    save(message);
                }
            }
            if (!failures.isEmpty()) {
                throw new PartlyHandledException(failures);
            }
        }

        public boolean saveOnce(ReceivedMessage message) {
            boolean isFirst = queue.once(message, jdbc.getDataSource());
            if (isFirst) {
                save(message);
            }
            return isFirst;
        }

        @Transactional
        public void saveOnceAndCatchAnSqlErrorAtFirst(ReceivedMessage message) {
            if (queue.once(message, jdbc.getDataSource())) {
                save(message);
                if (message.attempt() == 1) {
                    assertThatThrownBy(() -> jdbc.execute("SELECT 1 / 0"));
                }
            }
        }

        @Transactional
        public void saveOnceAndFailAtFirst(ReceivedMessage message) throws IOException {
            if (queue.once(message, jdbc.getDataSource())) {
                if (message.attempt() == 1) {
                    throw new IOException("the carrier is down");
                }
                save(message);
            }
        }
    }

    static class Importer {

        private final Work work;
        private final TransactionTemplate transactions;

        Importer(Work work, TransactionTemplate transactions) {
            this.work = work;
            this.transactions = transactions;
        }

        @Transactional
        @TernListener(topics = "declared", group = "declared", batch = "32")
        public void declared(List<ReceivedMessage> batch) {
            work.saveExceptBad(batch, false);
        }

        @Transactional
        @TernListener(topics = "ordered", group = "ordered", batch = "32", ordered = true)
        public void ordered(List<ReceivedMessage> batch) {
            for (ReceivedMessage message : batch) {
                if (message.text().equals("3") && message.attempt() == 1) {
                    throw new PartlyHandledException(Map.of(message.id(), new IllegalStateException("locked")));
                }
                work.save(message);
            }
        }

        @TernListener(topics = "programmatic", group = "programmatic", batch = "32")
        public void programmatic(List<ReceivedMessage> batch) {
            transactions.executeWithoutResult(status -> work.saveExceptBad(batch, false));
        }

        @Transactional(noRollbackFor = PartlyHandledException.class)
        @TernListener(topics = "committing", group = "committing", batch = "32")
        public void committing(List<ReceivedMessage> batch) {
            work.saveExceptBad(batch, false);
        }

        @Transactional(noRollbackFor = PartlyHandledException.class)
        @TernListener(topics = "committing-once", group = "committing-once", batch = "32")
        public void committingOnce(List<ReceivedMessage> batch) {
            work.saveExceptBad(batch, true);
        }

        @TernListener(topics = "one-by-one", group = "one-by-one", batch = "32")
        public void oneByOne(List<ReceivedMessage> batch) {
            Map<String, Throwable> failures = new HashMap<>();
            for (ReceivedMessage message : batch) {
                try {
                    transactions.executeWithoutResult(status -> work.saveExceptBad(List.of(message), false));
                } catch (PartlyHandledException e) {
                    failures.put(message.id(), e);
                }
            }
            if (!failures.isEmpty()) {
                throw new PartlyHandledException(failures);
            }
        }

        @Transactional
        @TernListener(topics = "checked", group = "checked")
        public void checked(ReceivedMessage message) {
            this.<RuntimeException>failUndeclared(message);
        }

        /** Throws a checked exception without declaring it, as Kotlin does. */
        @SuppressWarnings("unchecked")
        private <E extends Exception> void failUndeclared(ReceivedMessage message) throws E {
            try {
                work.saveOnceAndFailAtFirst(message);
            } catch (IOException e) {
                throw (E) e;
            }
        }

        @TernListener(topics = "template", group = "template")
        public void template(ReceivedMessage message) {
            transactions.executeWithoutResult(status -> {
                if (work.saveOnce(message) && message.attempt() == 1) {
                    status.setRollbackOnly();
                }
            });
        }

        @TernListener(topics = "aborted", group = "aborted")
        public void aborted(ReceivedMessage message) {
            work.saveOnceAndCatchAnSqlErrorAtFirst(message);
        }

        @TernListener(topics = "delegating", group = "delegating")
        public void delegating(ReceivedMessage message) throws IOException {
            work.saveOnceAndFailAtFirst(message);
        }

        @Transactional
        @TernListener(topics = "rollback-only", group = "rollback-only")
        public void rollbackOnly(ReceivedMessage message) {
            work.save(message);
            if (message.attempt() == 1) {
                TransactionAspectSupport.currentTransactionStatus().setRollbackOnly();
            }
        }
    }

    /** Records the attempts that were acknowledged. */
    static class Attempts implements ConsumeInterceptor {

        private final Map<String, List<Integer>> byGroup = new ConcurrentHashMap<>();

        List<Integer> of(String group) {
            return byGroup.computeIfAbsent(group, any -> new CopyOnWriteArrayList<>());
        }

        @Override
        public void around(String group, List<ReceivedMessage> messages, Next next) throws Exception {
            next.proceed();
            of(group).add(messages.get(0).attempt());
        }
    }

    @SpringBootConfiguration
    @ImportAutoConfiguration(TernMQAutoConfiguration.class)
    @EnableTransactionManagement
    @Import({Work.class, Importer.class, Attempts.class})
    static class Application {

        @Bean
        HikariDataSource dataSource() {
            HikariDataSource pool = new HikariDataSource();
            pool.setJdbcUrl(DatabaseServer.shared(DatabaseKind.POSTGRESQL).createDatabase("listener_transactions"));
            return pool;
        }

        @Bean
        JdbcTemplate jdbc(DataSource source) {
            return new JdbcTemplate(source);
        }

        @Bean
        JdbcTransactionManager transactionManager(DataSource source) {
            return new JdbcTransactionManager(source);
        }

        @Bean
        TransactionTemplate transactions(JdbcTransactionManager manager) {
            return new TransactionTemplate(manager);
        }
    }

    @BeforeAll
    static void start() {
        var _ = DatabaseServer.shared(DatabaseKind.POSTGRESQL); // skips the test if there is none
        context = SpringApplication.run(
                Application.class,
                "--spring.main.web-application-type=none",
                "--spring.main.lazy-initialization=true",
                "--ternmq.address=jdbc:",
                "--ternmq.settings.partitions=1",
                "--ternmq.consumer.retry.attempts=2",
                "--ternmq.consumer.retry.delay=50ms");
        mq = context.getBean(TernMQ.class);
    }

    @AfterAll
    static void stop() {
        if (context != null) {
            context.close();
        }
    }

    private static void send(String topic, String... bodies) {
        mq.producer()
                .timeout(PATIENCE)
                .open()
                .send(Stream.of(bodies).map(Message.to(topic)::body).toList());
    }

    private static List<String> rows(String topic) {
        return context.getBean(JdbcTemplate.class)
                .queryForList("SELECT body FROM done WHERE topic = ? ORDER BY id", String.class, topic);
    }

    @ParameterizedTest
    @ValueSource(strings = {"declared", "programmatic", "committing", "one-by-one"})
    void ofAPartlyHandledBatchTheGoodMessagesAreSavedOnceAndTheBadOneIsDeadLettered(String topic) {
        send(topic, "a", "b", "c", "bad");
        await().atMost(PATIENCE).until(() -> mq.admin().deadLetters(topic).unresolved() == 1);
        assertThat(rows(topic)).containsExactlyInAnyOrder("a", "b", "c");
    }

    @ParameterizedTest
    @ValueSource(strings = {"checked", "delegating", "rollback-only", "template", "aborted"})
    void aFailedAttemptLeavesNothingAndIsRepeated(String topic) {
        List<Integer> attempts = context.getBean(Attempts.class).of(topic);
        send(topic, "a");
        await().atMost(PATIENCE).untilAsserted(() -> assertThat(attempts).containsExactly(2));
        assertThat(rows(topic)).containsExactly("a");
    }

    @Test
    void anOrderedBatchThatIsRolledBackIsCommittedInOrder() {
        send("ordered", "1", "2", "3", "4", "5", "6");

        await().atMost(PATIENCE).until(() -> rows("ordered").size() >= 6);

        assertThat(rows("ordered")).containsExactly("1", "2", "3", "4", "5", "6");
    }

    @Test
    void aRuleThatWouldCommitOnceForAFailedMessageIsOverridden() {
        send("committing-once", "bad");
        await().atMost(PATIENCE)
                .until(() -> mq.admin().deadLetters("committing-once").unresolved() == 1);
    }
}
