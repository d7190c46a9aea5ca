package io.ternmq.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.Message;
import io.ternmq.TernMQ;
import io.ternmq.TernMQBuilder;
import io.ternmq.TernMQException;
import io.ternmq.UnsupportedException;
import io.ternmq.contract.EngineProgram.Step;
import io.ternmq.contract.EngineProgram.Target;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import io.ternmq.server.settings.ServerSetting;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A random program behaves like the {@link QueueModel} on every engine. {@code -Dternmq.seed} is the first seed,
 * {@code -Dternmq.seeds} their number, and {@code -Dternmq.engines} a list of setups. {@code -Dternmq.shrink=true} removes
 * the steps that a failure does not need; shorten its waits with {@code -Dternmq.patience=SECONDS}.
 */
@Tag("slow")
class EngineModelTest {

    /** Each of them has once failed. */
    private static final List<Long> SEEDS = List.of(6L, 8L, 14L, 15L);

    private static final int STEPS = 30;
    /** Programs mostly wait, so several run at once. */
    private static final int THREADS = 6;

    private static final AtomicInteger RUNS = new AtomicInteger();

    @RegisterExtension
    static final RemoteServer SERVER = new RemoteServer();

    /** Several shards need a fixed port; this one is in a range that neither the system nor other tests use. */
    @RegisterExtension
    static final RemoteServer SHARDED = new RemoteServer(
            Map.of(ServerSetting.SHARDS, "3", ServerSetting.BROKER_PORT, "14480", ServerSetting.GRPC_ENABLED, "false"));

    enum Setup {
        MEMORY("mem:"),
        FILE("file:"),
        SERVER("tern://"),
        SHARDED("tern://"),
        OUTBOX("tern://"),
        POSTGRESQL("jdbc:"),
        MARIADB("jdbc:");

        final String scheme;

        Setup(String scheme) {
            this.scheme = scheme;
        }
    }

    @TempDir
    Path folder;

    static Stream<Setup> setups() {
        String chosen = System.getProperty("ternmq.engines");
        return chosen == null
                ? Stream.of(Setup.values())
                : Stream.of(chosen.split(",", -1)).map(Setup::valueOf);
    }

    @ParameterizedTest
    @MethodSource("setups")
    void programsFollowTheModel(Setup setup) {
        runAll(setup, false);
    }

    /** Runs an eighth of the seeds. */
    @Tag("soak")
    @ParameterizedTest
    @MethodSource("setups")
    void programsThatOutlastTheirLeasesFollowTheModel(Setup setup) {
        runAll(setup, true);
    }

    @ParameterizedTest
    @EnumSource(names = {"MEMORY", "FILE", "SERVER", "POSTGRESQL"})
    void enginesDifferAsDocumented(Setup setup) throws SQLException {
        Supplier<TernMQBuilder> queue = target(setup).queue();
        try (TernMQ mq = queue.get().open();
                Connection connection = DriverManager.getConnection(url(setup))) {
            connection.setAutoCommit(false);
            mq.admin().putTopic("probe", 1);
            mq.consumer("probe").on("missing", message -> {}).start();
            assertThat(Stream.of(EngineFeature.values()).filter(feature -> switch (feature) {
                        case SHARING -> seesProbe(queue.get());
                        case ALLOCATION ->
                            isSupported(() -> mq.consumer("allocating")
                                    .allocate((member, members, partitions) -> partitions)
                                    .on("probe", message -> {})
                                    .start());
                        case JOINING -> isSupported(() -> mq.joining(connection).send(Message.to("probe")));
                        case BACKUP -> isSupported(() -> mq.admin().backup());
                        case TOPIC_CREATION -> mq.admin().topic("missing").isPresent();
                    }))
                    .hasSameElementsAs(EngineFeature.documentedFor(setup.scheme));
        }
    }

    private static boolean seesProbe(TernMQBuilder queue) {
        try (TernMQ second = queue.open()) {
            return second.admin().topic("probe").isPresent();
        } catch (TernMQException locked) {
            return false;
        }
    }

    private static boolean isSupported(Runnable call) {
        try {
            call.run();
            return true;
        } catch (TernMQException rejected) {
            return !(rejected instanceof UnsupportedException);
        }
    }

    private void runAll(Setup setup, boolean outlastsLeases) {
        Long first = Long.getLong("ternmq.seed");
        Long count = Long.getLong("ternmq.seeds");
        List<Long> seeds = first == null && count == null
                ? SEEDS
                : LongStream.iterate(first == null ? 1 : first, seed -> seed + 1)
                        .limit(count == null ? 1 : Math.max(1, outlastsLeases ? count / 8 : count))
                        .boxed()
                        .toList();
        target(setup).queue().get().open().close(); // creates the tables, or skips a database that is not installed
        ExecutorService threads = Executors.newFixedThreadPool(THREADS);
        try {
            List<CompletableFuture<Optional<String>>> runs = seeds.stream()
                    .map(seed -> CompletableFuture.supplyAsync(
                            () -> check(setup, seed, EngineProgram.generate(seed, STEPS, outlastsLeases)), threads))
                    .toList();
            assertThat(runs.stream().map(CompletableFuture::join).flatMap(Optional::stream))
                    .isEmpty();
        } finally {
            threads.shutdown();
        }
    }

    private Optional<String> check(Setup setup, long seed, List<Step> steps) {
        return run(setup, seed, steps)
                .map(failure -> "\n" + setup + " seed " + seed + ": " + failure + "\nprogram: "
                        + (Boolean.getBoolean("ternmq.shrink") ? shrink(setup, seed, steps) : steps));
    }

    private List<Step> shrink(Setup setup, long seed, List<Step> failing) {
        List<Step> shortest = failing;
        for (int size = failing.size() / 2; size > 0; size /= 2) {
            for (int end = shortest.size(); end >= size; end -= size) {
                List<Step> shorter = new ArrayList<>(shortest);
                shorter.subList(end - size, end).clear();
                shortest = run(setup, seed, shorter).isPresent() ? shorter : shortest;
            }
        }
        return shortest;
    }

    private Optional<String> run(Setup setup, long seed, List<Step> steps) {
        try (var program = new EngineProgram(target(setup), "run" + RUNS.incrementAndGet(), seed, steps)) {
            System.out.println(setup + " seed " + seed + " passed, with " + program.run() + " pairs of operations");
            return Optional.empty();
        } catch (Exception | AssertionError failure) {
            String text = Stream.of(failure.getStackTrace())
                            .filter(frame -> frame.getClassName().equals(EngineProgram.class.getName()))
                            .map(frame -> frame.getMethodName() + ':' + frame.getLineNumber())
                            .toList()
                    + " "
                    + (failure instanceof ConditionTimeoutException && failure.getCause() != null
                                    ? failure.getCause()
                                    : failure)
                            .toString()
                            .replaceAll("\\s+", " ");
            System.out.println(setup + " seed " + seed + " failed: " + text);
            return Optional.of(text);
        }
    }

    private Target target(Setup setup) {
        int number = RUNS.incrementAndGet();
        Supplier<TernMQBuilder> queue = () -> switch (setup) {
            case MEMORY -> TernMQ.at("mem:");
            case FILE -> TernMQ.at("file:" + folder.resolve("data" + number)).set("segment.size", "16MiB");
            case SERVER -> SERVER.queue();
            case SHARDED -> SHARDED.queue();
            case OUTBOX ->
                SERVER.queue()
                        .outbox(url(setup))
                        .set("outbox.prefix", "model_outbox_")
                        .set("outbox.name", "outbox" + number)
                        .set("outbox.beat", "1s");
            case POSTGRESQL, MARIADB ->
                TernMQ.at(url(setup)).set("prefix", "model_").set("beat", "1s");
        };
        Set<EngineFeature> features = EngineFeature.documentedFor(setup.scheme);
        return new Target(
                queue,
                features.contains(EngineFeature.SHARING),
                features.contains(EngineFeature.JOINING) || setup == Setup.OUTBOX
                        ? () -> DriverManager.getConnection(url(setup))
                        : null);
    }

    private static String url(Setup setup) {
        return DatabaseServer.shared(setup == Setup.MARIADB ? DatabaseKind.MARIADB : DatabaseKind.POSTGRESQL)
                .defaultUrl();
    }
}
