package io.ternmq.spring.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.HikariPoolMXBean;
import io.ternmq.InvalidRequestException;
import io.ternmq.JobResult;
import io.ternmq.Message;
import io.ternmq.Producer;
import io.ternmq.Reader;
import io.ternmq.StartAt;
import io.ternmq.TernMQ;
import io.ternmq.TransactionChecker;
import io.ternmq.UnavailableException;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import io.ternmq.spring.TernTemplate;
import io.ternmq.spring.TransactionMode;
import io.ternmq.spring.boot.TernMQAutoConfiguration;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.ReactiveTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.reactive.AbstractReactiveTransactionManager;
import org.springframework.transaction.reactive.GenericReactiveTransaction;
import org.springframework.transaction.reactive.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.publisher.Mono;

/** With no setting, a send in a transaction is atomic with it, or fails before the commit. */
class DefaultModeTest {
    private static final String H2 = "jdbc:h2:mem:";
    private static final String MEMORY = "--ternmq.address=mem:";

    record OrderPlaced(String id) {}

    record Events(TernTemplate messages) {
        @TransactionalEventListener
        void afterCommit(OrderPlaced event) {
            messages.send("orders", event.id());
        }
    }

    @SpringBootConfiguration
    @ImportAutoConfiguration(TernMQAutoConfiguration.class)
    @EnableTransactionManagement
    @Import(Events.class)
    static class Application {
        @Bean
        HikariDataSource dataSource(Environment environment) {
            var pool = new HikariDataSource();
            pool.setJdbcUrl(environment.getRequiredProperty("database"));
            pool.setMaximumPoolSize(3);
            return pool;
        }

        @Bean
        PlatformTransactionManager transactionManager(DataSource dataSource) {
            return new DataSourceTransactionManager(dataSource);
        }
    }

    @Import(Application.class)
    static class WithChecker {
        @Bean
        TransactionChecker checker() {
            return message -> TransactionChecker.Decision.UNKNOWN;
        }
    }

    @Import(Application.class)
    static class OwnQueue {
        @Bean
        TernMQ queue() {
            return TernMQ.open("mem:");
        }
    }

    @Import(Application.class)
    static class Reactive {
        @Bean
        ReactiveTransactionManager reactiveManager() {
            return new AbstractReactiveTransactionManager() {
                private static final long serialVersionUID = 1;

                @Override
                protected Object doGetTransaction(TransactionSynchronizationManager manager) {
                    return manager;
                }

                @Override
                protected Mono<Void> doBegin(
                        TransactionSynchronizationManager manager,
                        Object transaction,
                        TransactionDefinition definition) {
                    return Mono.empty();
                }

                @Override
                protected Mono<Void> doCommit(
                        TransactionSynchronizationManager manager, GenericReactiveTransaction status) {
                    return Mono.empty();
                }

                @Override
                protected Mono<Void> doRollback(
                        TransactionSynchronizationManager manager, GenericReactiveTransaction status) {
                    return Mono.empty();
                }
            };
        }
    }

    private static ConfigurableApplicationContext start(Class<?> application, String database, String... settings) {
        return new SpringApplicationBuilder(application)
                .web(WebApplicationType.NONE)
                .properties("database=" + database, "ternmq.producer.timeout=20s")
                .run(settings);
    }

    private static TransactionTemplate transactions(ConfigurableApplicationContext context) {
        return new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
    }

    private static void placeOneAndRollBackAnother(ConfigurableApplicationContext context) {
        TernTemplate messages = context.getBean(TernTemplate.class);
        transactions(context).executeWithoutResult(status -> {
            messages.sendOrdered("orders", "42", "rolled back");
            status.setRollbackOnly();
        });
        transactions(context).executeWithoutResult(status -> messages.sendOrdered("orders", "42", "placed"));
    }

    private static void assertArrive(ConfigurableApplicationContext context, String... expected) {
        List<String> arrived = new ArrayList<>();
        try (Reader reader = context.getBean(TernMQ.class)
                .reader("orders")
                .startAt(StartAt.EARLIEST)
                .open()) {
            await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
                reader.read(10, Duration.ofMillis(100)).forEach(message -> arrived.add(message.text()));
                assertThat(arrived).containsExactlyInAnyOrder(expected);
            });
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB"})
    void theFirstSendCreatesAnOutboxThatARestartRelaysUnasked(DatabaseKind kind, @TempDir Path folder) {
        String database = DatabaseServer.shared(kind).createDatabase("default_mode");
        String address = "--ternmq.address=file:" + folder;
        try (var context = start(Application.class, database, address, "--ternmq.settings.outbox.relay=false")) {
            context.getBean(TernTemplate.class).send("orders", "without a transaction");
            assertThat(context.getBean(TernMQ.class).admin().health().reasons())
                    .noneMatch(each -> each.contains("outbox"));
            assertThatThrownBy(() -> new JdbcTemplate(context.getBean(DataSource.class))
                            .execute("SELECT 1 FROM tern_outbox_version"))
                    .hasStackTraceContaining("exist");

            placeOneAndRollBackAnother(context);
            transactions(context).executeWithoutResult(status -> context.publishEvent(new OrderPlaced("event")));

            assertThat(context.getBean(TernMQ.class)
                            .admin()
                            .outboxLag()
                            .orElseThrow()
                            .messages())
                    .isEqualTo(2);
        }
        try (var context = start(Application.class, database, address)) {
            assertArrive(context, "without a transaction", "placed", "event");
        }
    }

    @Test
    void theOutboxOpensWhileItsFirstSendersHoldTheWholePool() {
        String database = DatabaseServer.shared(DatabaseKind.POSTGRESQL).createDatabase("default_mode_full");
        try (var context = start(Application.class, database, MEMORY)) {
            HikariPoolMXBean pool = context.getBean(HikariDataSource.class).getHikariPoolMXBean();
            var exhausted = new CountDownLatch(1);
            List<CompletableFuture<Void>> senders = IntStream.range(0, 6)
                    .mapToObj(i -> CompletableFuture.runAsync(
                            () -> transactions(context).executeWithoutResult(status -> {
                                await().atMost(Duration.ofMinutes(1)).until(() -> exhausted.getCount() == 0);
                                context.getBean(TernTemplate.class).send("orders", "order " + i);
                            }),
                            task -> new Thread(task).start()))
                    .toList();
            await().atMost(Duration.ofMinutes(1)).until(() -> pool.getThreadsAwaitingConnection() >= 3);
            exhausted.countDown();

            senders.forEach(CompletableFuture::join);
            assertArrive(
                    context, IntStream.range(0, 6).mapToObj(i -> "order " + i).toArray(String[]::new));
        }
    }

    @Test
    void aKeyedSendFailsRatherThanOvertakeAnOutboxThatIsNotRelayed() {
        String database = DatabaseServer.shared(DatabaseKind.POSTGRESQL).createDatabase("default_mode_stuck");
        String noRelay = "--ternmq.settings.outbox.relay=false";
        try (var first = start(Application.class, database, MEMORY, noRelay);
                var second = start(Application.class, database, MEMORY, noRelay)) {
            placeOneAndRollBackAnother(first);
            await().atMost(Duration.ofMinutes(1))
                    .until(() ->
                            second.getBean(TernMQ.class).admin().outboxLag().isPresent());

            Producer hasty = second.getBean(TernMQ.class)
                    .producer()
                    .timeout(Duration.ofMillis(300))
                    .open();
            Message paid = Message.to("orders").orderingGroup("42").body("paid");
            assertThatThrownBy(() -> hasty.send(paid)).isInstanceOf(UnavailableException.class);
            assertThat(hasty.sendAsync(paid))
                    .failsWithin(Duration.ofMinutes(1))
                    .withThrowableThat()
                    .withCauseInstanceOf(UnavailableException.class);
            second.getBean(TernTemplate.class).sendOrdered("orders", "43", "another key");
            assertArrive(second, "another key");
        }
    }

    @Test
    void aQueueBeanOfTheApplicationFollowsTransactionsToo() {
        try (var context = start(OwnQueue.class, H2, "--ternmq.transactions=after-commit")) {
            TernMQ queue = context.getBean(TernMQ.class);
            transactions(context).executeWithoutResult(status -> {
                queue.send(Message.to("orders").body("rolled back"));
                status.setRollbackOnly();
            });
            transactions(context)
                    .executeWithoutResult(
                            status -> queue.send(Message.to("orders").body("placed")));

            assertArrive(context, "placed");
        }
    }

    @Test
    void theTemplateReturnsWhatItsJobsHaveDone() {
        String database = DatabaseServer.shared(DatabaseKind.POSTGRESQL).createDatabase("default_mode_jobs");
        try (var context = start(Application.class, database, "--ternmq.address=jdbc:")) {
            TernTemplate messages = context.getBean(TernTemplate.class);
            Message job = Message.to("timeouts")
                    .replacing("42")
                    .delay(Duration.ofHours(1))
                    .body("unpaid");

            assertThat(messages.send(job).jobResult()).contains(JobResult.ADDED);
            transactions(context).executeWithoutResult(status -> {
                assertThat(messages.send(job).jobResult()).contains(JobResult.REPLACED);
                assertThat(messages.cancel("timeouts", "42")).isEqualTo(JobResult.CANCELLED);
            });
            assertThat(messages.cancel("timeouts", "42")).isEqualTo(JobResult.NOT_PENDING);
        }
    }

    @Test
    void aUserWhoMayNotCreateTablesGetsTheCommandThatPrintsThem() {
        String database = DatabaseServer.shared(DatabaseKind.POSTGRESQL).createDatabase("default_mode_denied");
        DatabaseServer.executeAt(
                database, "CREATE ROLE default_mode_user", "REVOKE CREATE ON SCHEMA public FROM PUBLIC");
        try (var context = start(Application.class, database + "&options=-c%20role=default_mode_user", MEMORY)) {
            assertThatThrownBy(() -> placeOneAndRollBackAnother(context))
                    .hasMessageContaining("schema postgresql --prefix tern_outbox_");
        }
    }

    @Test
    void aQueueAtTheUrlOfTheTransactionsDatabaseIsJoined() {
        String database = DatabaseServer.shared(DatabaseKind.POSTGRESQL).createDatabase("default_mode_joined");
        try (var context = start(Application.class, database, "--ternmq.address=" + database)) {
            placeOneAndRollBackAnother(context);

            assertArrive(context, "placed");
        }
    }

    @Test
    void onAnotherDatabaseACheckerMakesTheSendPrepared() {
        try (var context = start(WithChecker.class, H2, MEMORY)) {
            placeOneAndRollBackAnother(context);
            transactions(context).executeWithoutResult(status -> context.publishEvent(new OrderPlaced("event")));

            assertArrive(context, "placed", "event");
        }
    }

    @Test
    void otherwiseTheSendThrowsAndNamesTheChoices() {
        try (var context = start(Application.class, H2, MEMORY)) {
            assertThatThrownBy(() -> placeOneAndRollBackAnother(context))
                    .isInstanceOf(InvalidRequestException.class)
                    .hasMessageContainingAll("PostgreSQL", "TransactionChecker", "after-commit");
        }
        try (var context = start(Application.class, H2, MEMORY, "--ternmq.transactions=after-commit")) {
            placeOneAndRollBackAnother(context);

            assertArrive(context, "placed");
        }
    }

    @Test
    void aSendThatMayBeInAReactiveTransactionIsRejected() {
        try (var context = start(Reactive.class, H2, MEMORY)) {
            TernTemplate messages = context.getBean(TernTemplate.class);

            assertThatThrownBy(() -> messages.send("orders", "unsure"))
                    .hasMessageContaining("ReactiveTransactionManager");
            messages.inTransactions(TransactionMode.IMMEDIATE).send("orders", "regardless");

            assertArrive(context, "regardless");
        }
    }
}
