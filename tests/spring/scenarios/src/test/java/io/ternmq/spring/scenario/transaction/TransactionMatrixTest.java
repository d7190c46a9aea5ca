package io.ternmq.spring.scenario.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.zaxxer.hikari.HikariDataSource;
import io.ternmq.BusyException;
import io.ternmq.InvalidRequestException;
import io.ternmq.Message;
import io.ternmq.Reader;
import io.ternmq.StartAt;
import io.ternmq.TernMQ;
import io.ternmq.TernMQBuilder;
import io.ternmq.TransactionChecker;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import io.ternmq.spring.TernTemplate;
import io.ternmq.spring.TransactionMode;
import io.ternmq.spring.TransactionTracker;
import io.ternmq.spring.scenario.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Engine × transaction manager × pool auto-commit × transaction mode × phase, on threads that are reused throughout.
 * {@code -Dternmq.seed=N -Dternmq.programs=N} select other and more random programs.
 */
@Timeout(300)
class TransactionMatrixTest {

    private static final long SEED = Long.getLong("ternmq.seed", 1);
    private static final int PROGRAM_COUNT = Integer.getInteger("ternmq.programs", 8);
    private static final AtomicInteger TOPICS = new AtomicInteger();

    @TempDir
    private static Path directory;

    private static ExecutorService threads;
    private static ServerProcess server;

    enum Engine {
        MEMORY,
        FILE,
        SERVER,
        POSTGRESQL,
        PGBOUNCER,
        MARIADB,
        MYSQL;

        boolean isDatabase() {
            return compareTo(POSTGRESQL) >= 0;
        }
    }

    enum Manager {
        JDBC,
        JPA
    }

    /** An application's pool, transaction manager and queue. */
    private static final class Setup implements AutoCloseable {

        final HikariDataSource pool = new HikariDataSource();
        final LocalContainerEntityManagerFactoryBean jpa = new LocalContainerEntityManagerFactoryBean();
        final Manager manager;
        final TernMQ queue;

        Setup(Engine engine, Manager manager, boolean autoCommit) {
            this.manager = manager;
            DatabaseKind kind = engine.isDatabase() ? DatabaseKind.valueOf(engine.name()) : DatabaseKind.POSTGRESQL;
            pool.setJdbcUrl(DatabaseServer.shared(kind).url());
            pool.setAutoCommit(autoCommit);
            pool.setMinimumIdle(0);
            pool.setMaximumPoolSize(16);
            if (engine == Engine.MYSQL && manager == Manager.JDBC) {
                // With REPEATABLE READ, two transactions deadlock in any table if each inserts a row, rolls back to a
                // savepoint, and inserts again. The setups with JPA have no savepoints, and cover that level.
                pool.setTransactionIsolation("TRANSACTION_READ_COMMITTED");
            }
            if (manager == Manager.JPA) {
                jpa.setDataSource(pool);
                jpa.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
                jpa.setManagedTypes(PersistenceManagedTypes.of());
                jpa.setJpaPropertyMap(Map.of("jakarta.persistence.validation.mode", "none"));
                jpa.afterPropertiesSet();
            }
            TernMQBuilder builder = switch (engine) {
                case MEMORY -> TernMQ.at("mem:");
                case FILE -> TernMQ.at("file:" + directory.resolve("embedded")).set("flush", "async");
                case SERVER -> TernMQ.at(server.address()).set("request.timeout", "20s");
                default -> TernMQ.at("jdbc:").using(pool).set("prefix", "matrix_");
            };
            queue = builder.transactions("matrix", half -> TransactionChecker.Decision.UNKNOWN)
                    .open();
        }

        AbstractPlatformTransactionManager manager(boolean isTracked) {
            AbstractPlatformTransactionManager created = manager == Manager.JPA
                    ? new JpaTransactionManager(jpa.getObject())
                    : new JdbcTransactionManager(pool);
            if (isTracked) {
                created.addListener(new TransactionTracker());
            }
            return created;
        }

        TernTemplate template(TransactionMode mode) {
            TernTemplate template = new TernTemplate(queue);
            return mode == TransactionMode.JOINED ? template.joining(pool) : template.inTransactions(mode);
        }

        String newTopic() {
            String topic = "matrix-" + TOPICS.incrementAndGet();
            queue.admin().putTopic(topic, 1);
            return topic;
        }

        /** Reads until the expected messages and then a marker have arrived, so that a surplus one cannot hide. */
        List<String> readAll(String topic, List<String> expected, Runnable sendMarker) {
            List<String> arrived = new ArrayList<>();
            sendMarker.run();
            try (Reader reader = queue.reader(topic).startAt(StartAt.EARLIEST).open()) {
                while (!arrived.contains("marker") || arrived.size() <= expected.size()) {
                    if (!arrived.addAll(reader.read(32, Duration.ofSeconds(20)).stream()
                            .map(message -> message.text())
                            .toList())) {
                        break;
                    }
                }
            }
            assertThat(arrived.remove("marker")).as("the marker has arrived").isTrue();
            return arrived;
        }

        @Override
        public void close() {
            queue.close();
            jpa.destroy();
            pool.close();
        }
    }

    @BeforeAll
    static void start() throws IOException {
        threads = Executors.newFixedThreadPool(2);
        server = ServerProcess.start(directory);
    }

    @AfterAll
    static void stop() {
        threads.shutdownNow();
        if (server != null) {
            server.close();
        }
    }

    static Stream<Arguments> setups() {
        return Stream.of(Engine.values())
                .flatMap(engine -> Stream.of(Manager.values())
                        .flatMap(manager ->
                                Stream.of(true, false).map(autoCommit -> Arguments.of(engine, manager, autoCommit))));
    }

    @ParameterizedTest(name = "{0}, {1}, auto-commit {2}")
    @MethodSource("setups")
    void exactlyTheMessagesOfTheModelArrive(Engine engine, Manager manager, boolean autoCommit) {
        try (Setup setup = new Setup(engine, manager, autoCommit)) {
            for (TransactionMode mode : TransactionMode.values()) {
                boolean joins = mode == TransactionMode.JOINED;
                // To save time, the default mode runs on one engine that it joins, and on one where it prepares.
                boolean isSkipped =
                        mode == TransactionMode.AUTO && engine != Engine.MEMORY && engine != Engine.POSTGRESQL;
                if (!isSkipped && (!joins || engine.isDatabase())) {
                    check(setup, mode);
                }
            }
        }
    }

    /** One thread uses a manager that is tracked as a bean would be; the other one does so only to join. */
    private static void check(Setup setup, TransactionMode mode) {
        String topic = setup.newTopic();
        TernTemplate template = setup.template(mode);
        List<CompletableFuture<Interpreter>> runs = Stream.of(true, false)
                .map(isTracked -> new Interpreter(
                        setup.manager(isTracked || mode == TransactionMode.JOINED || mode == TransactionMode.AUTO),
                        setup.manager == Manager.JDBC,
                        template,
                        topic,
                        isTracked ? "tracked" : "untracked"))
                .map(interpreter -> CompletableFuture.supplyAsync(() -> run(interpreter, topic), threads))
                .toList();
        List<String> expected = new ArrayList<>();
        for (CompletableFuture<Interpreter> run : runs) {
            Interpreter interpreter = run.join();
            if (mode == TransactionMode.IMMEDIATE) {
                interpreter.expected().clear();
                interpreter.expected().addAll(interpreter.sent());
            }
            interpreter.checkFutures();
            expected.addAll(interpreter.expected());
        }

        assertThat(setup.readAll(
                        topic,
                        expected,
                        () -> new TransactionTemplate(setup.manager(true))
                                .executeWithoutResult(status -> template.send(topic, "marker"))))
                .as("%s, seed %d", mode, SEED)
                .containsExactlyInAnyOrderElementsOf(expected);
    }

    private static Interpreter run(Interpreter interpreter, String topic) {
        Step.everyPhase().forEach(interpreter::run);
        Random random = new Random(SEED * 31 + topic.hashCode() * 1_000_003L);
        for (int i = 0; i < PROGRAM_COUNT; i++) {
            interpreter.run(Step.scope(
                    Propagation.REQUIRED,
                    random.nextInt(4) == 0 ? Step.Ending.THROW : Step.Ending.COMMIT,
                    Step.random(random, 3),
                    Step.random(random, 3)));
        }
        return interpreter;
    }

    @ParameterizedTest
    @EnumSource(Engine.class)
    void aTimeoutIsCancelledOnlyByAPaymentThatCommits(Engine engine) {
        try (Setup setup = new Setup(engine, Manager.JDBC, false)) {
            String topic = setup.newTopic();
            TernTemplate template =
                    setup.template(engine.isDatabase() ? TransactionMode.JOINED : TransactionMode.AFTER_COMMIT);
            TransactionTemplate transaction = new TransactionTemplate(setup.manager(true));
            Duration timeout = Duration.ofSeconds(3);
            String paid = transaction.execute(status -> template.sendCancellable(topic, "paid", timeout));
            transaction.executeWithoutResult(status -> template.cancel(paid));
            transaction.executeWithoutResult(
                    status -> template.cancel(template.sendCancellable(topic, "paid at once", timeout)));
            String declined = transaction.execute(status -> template.sendCancellable(topic, "declined", timeout));
            transaction.executeWithoutResult(status -> {
                template.cancel(declined);
                template.sendCancellable(topic, "rolled back", timeout);
                status.setRollbackOnly();
            });

            assertThat(setup.readAll(topic, List.of("declined"), () -> template.sendDelayed(topic, "marker", timeout)))
                    .containsExactly("declined");
            template.cancel(paid);
            template.cancel(declined);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"MEMORY", "POSTGRESQL"})
    void anAsynchronousFailureThatIsIgnoredFailsTheCommit(Engine engine) {
        try (Setup setup = new Setup(engine, Manager.JDBC, true)) {
            TernTemplate template =
                    setup.template(engine.isDatabase() ? TransactionMode.JOINED : TransactionMode.AFTER_COMMIT);

            assertThatThrownBy(() -> new TransactionTemplate(setup.manager(true)).executeWithoutResult(status -> {
                        var ignored =
                                template.sendAsync(Message.to("no such topic").body("x"));
                    }))
                    .satisfiesAnyOf(
                            failure -> assertThat(failure).isInstanceOf(InvalidRequestException.class),
                            failure -> assertThat(failure).hasCauseInstanceOf(InvalidRequestException.class));
        }
    }

    @Test
    void anUntrackedManagerJoinsExceptWhereItsTransactionMayHaveFinished() {
        try (Setup setup = new Setup(Engine.POSTGRESQL, Manager.JDBC, false)) {
            String topic = setup.newTopic();
            TernTemplate template = setup.template(TransactionMode.JOINED);
            TransactionTemplate transaction = new TransactionTemplate(setup.manager(false));
            transaction.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);

            assertThatThrownBy(() -> transaction.executeWithoutResult(status -> {
                        template.send(topic, "joined");
                        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                            @Override
                            public void afterCommit() {
                                transaction.executeWithoutResult(inner -> template.send(topic, "guessed"));
                            }
                        });
                    }))
                    .hasMessageContaining("TransactionTracker");

            assertThat(setup.readAll(topic, List.of("joined"), () -> template.send(topic, "marker")))
                    .containsExactly("joined");
        }
    }

    @Test
    void aTransactionOnAnotherPoolDoesNotJoinAConnectionThatItOnlyBorrowed() {
        try (Setup queueSide = new Setup(Engine.POSTGRESQL, Manager.JDBC, false);
                Setup other = new Setup(Engine.MEMORY, Manager.JDBC, false)) {
            String topic = queueSide.newTopic();
            TernTemplate template = queueSide.template(TransactionMode.JOINED);
            new TransactionTemplate(other.manager(true)).executeWithoutResult(status -> {
                new JdbcTemplate(queueSide.pool).execute("SELECT 1");
                template.send(topic, "committed");
            });

            assertThat(queueSide.readAll(topic, List.of("committed"), () -> template.send(topic, "marker")))
                    .containsExactly("committed");
        }
    }

    @ParameterizedTest(name = "tracked {0}")
    @ValueSource(booleans = {true, false})
    void joiningIsRejectedWhereNothingWouldCommitIt(boolean isTracked) {
        try (Setup setup = new Setup(Engine.POSTGRESQL, Manager.JDBC, false)) {
            String topic = setup.newTopic();
            TransactionTemplate transaction = new TransactionTemplate(setup.manager(isTracked));
            List<Throwable> failures = new ArrayList<>();
            Runnable send = () -> failures.add(catchThrowable(
                    () -> setup.queue.joining(setup.pool).send(Message.to(topic).body("lost"))));
            Runnable callback = () -> {
                send.run();
                if (isTracked) {
                    transaction.executeWithoutResult(participating -> send.run());
                }
            };
            transaction.executeWithoutResult(status ->
                    TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                        @Override
                        public void afterCommit() {
                            callback.run();
                        }

                        @Override
                        public void afterCompletion(int outcome) {
                            callback.run();
                        }
                    }));
            for (Propagation propagation : List.of(Propagation.SUPPORTS, Propagation.NOT_SUPPORTED)) {
                transaction.setPropagationBehavior(propagation.value());
                transaction.executeWithoutResult(status -> send.run());
            }

            assertThat(failures).hasSize(isTracked ? 6 : 4).hasOnlyElementsOfType(InvalidRequestException.class);
        }
    }

    @Test
    void aCancellationThatCannotSeeItsMessageFails() {
        try (Setup setup = new Setup(Engine.POSTGRESQL, Manager.JDBC, false)) {
            String topic = setup.newTopic();
            TernTemplate template = setup.template(TransactionMode.JOINED);
            TransactionTemplate transaction = new TransactionTemplate(setup.manager(true));
            transaction.setIsolationLevel(TransactionDefinition.ISOLATION_REPEATABLE_READ);

            assertThatThrownBy(() -> transaction.executeWithoutResult(status -> {
                        new JdbcTemplate(setup.pool).execute("SELECT 1");
                        template.cancel(CompletableFuture.supplyAsync(
                                        () -> template.sendCancellable(topic, "x", Duration.ofHours(1)), threads)
                                .join());
                    }))
                    .isInstanceOf(BusyException.class);
        }
    }
}
