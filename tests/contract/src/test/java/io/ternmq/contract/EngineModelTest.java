package io.ternmq.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.ternmq.Admin;
import io.ternmq.Message;
import io.ternmq.MessageSelection;
import io.ternmq.Receiver;
import io.ternmq.TernMQ;
import io.ternmq.TernMQException;
import io.ternmq.UnavailableException;
import io.ternmq.UnsupportedException;
import io.ternmq.contract.Program.Step;
import io.ternmq.contract.Target.Setup;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A random {@link Program} behaves like its model on every engine. {@code -Dternmq.seed} is the first seed,
 * {@code -Dternmq.seeds} their number, and {@code -Dternmq.engines} and {@code -Dternmq.kinds} are lists of setups and
 * kinds. {@code -Dternmq.minutes} lets the soak run that long instead. {@code -Dternmq.shrink=true} removes the steps that
 * a failure does not need; shorten its waits with {@code -Dternmq.patience=SECONDS}.
 */
@Tag("slow")
class EngineModelTest {

    /** Programs mostly wait, so several run at once. */
    private static final int THREADS = Integer.getInteger("ternmq.threads", 12);

    private static final @Nullable Long MINUTES = Long.getLong("ternmq.minutes");

    private static final AtomicInteger RUNS = new AtomicInteger();

    @RegisterExtension
    static final RemoteServer SERVER = new RemoteServer();

    @RegisterExtension
    static final RemoteServer SHARDED = RemoteServer.withShards(3);

    enum Kind {
        DELIVERY(2, 3, 14, 16),
        LOG(1, 1002),
        DEAD_LETTERS(1, 993_359_994),
        JOBS(2, 3),
        /** Deliveries with crashes, transaction checks and handlers that outlast their leases. */
        FAULTS(2, 4, 7, 1002, 187_018_757);

        /** The seeds of a run that names none. Most have once failed. */
        @SuppressWarnings("ImmutableEnumChecker") // the list is unmodifiable
        final List<Long> seeds;

        Kind(long... seeds) {
            this.seeds = LongStream.of(seeds).boxed().toList();
        }

        List<Step> generate(long seed) {
            return switch (this) {
                case DELIVERY, FAULTS -> DeliveryProgram.generate(seed, 30, this == FAULTS);
                case LOG -> LogProgram.generate(seed, 25);
                case JOBS -> JobProgram.generate(seed, 30);
                case DEAD_LETTERS -> DeadLetterProgram.generate(seed, 16);
            };
        }

        Program open(Target target, long seed) {
            return switch (this) {
                case DELIVERY, FAULTS -> new DeliveryProgram(target, seed, this == FAULTS);
                case LOG -> new LogProgram(target, seed);
                case JOBS -> new JobProgram(target, seed);
                case DEAD_LETTERS -> new DeadLetterProgram(target, seed);
            };
        }
    }

    private record Run(Setup setup, Kind kind, long seed) {
        @Override
        public String toString() {
            return setup + " " + kind + " seed " + seed;
        }
    }

    @TempDir
    Path folder;

    @Test
    void programsFollowTheModel() {
        assumeThat(MINUTES).as("the soak runs all kinds").isNull();
        runAll(Kind.DELIVERY, Kind.LOG, Kind.DEAD_LETTERS, Kind.JOBS);
    }

    @Tag("soak")
    @Test
    void programsWithFaultsFollowTheModel() {
        runAll(MINUTES == null ? new Kind[] {Kind.FAULTS} : Kind.values());
    }

    @ParameterizedTest
    @EnumSource(names = {"MEMORY", "FILE", "SERVER", "POSTGRESQL"})
    void enginesDifferAsDocumented(Setup setup) throws Exception {
        try (Target target = target(setup);
                Connection connection = DriverManager.getConnection(url(setup))) {
            connection.setAutoCommit(false);
            TernMQ mq = target.open().mq;
            Admin admin = mq.admin();
            admin.putTopic("probe", 1);
            mq.consumer("probe").on("missing", message -> {}).start();
            assertThat(Stream.of(EngineFeature.values()).filter(feature -> switch (feature) {
                        case SHARING -> seesProbe(target);
                        case SHARED_PARTITIONS ->
                            target.has(EngineFeature.SHARING) && sharesPartition(mq, target.open().mq);

                        case ALLOCATION ->
                            isSupported(() -> mq.consumer("allocating")
                                    .allocate((member, members, partitions) -> partitions)
                                    .on("probe", message -> {})
                                    .start());
                        case JOINING -> isSupported(() -> mq.joining(connection).send(Message.to("probe")));
                        case BACKUP -> isSupported(admin::backup);
                        case FEATURE_LEVEL -> isSupported(admin::featureLevel);
                        case TOPIC_ACCESS ->
                            isSupported(() -> admin.configureTopic("probe", topic -> topic.readable(false)));
                        case READ_ONLY_IS_OUTAGE ->
                            isSupported(() -> admin.configureTopic("probe", topic -> topic.writable(false)))
                                    && catchThrowable(() -> mq.producer()
                                                    .attempts(1)
                                                    .open()
                                                    .send(Message.to("probe")))
                                            instanceof UnavailableException;
                        case TOPIC_CREATION -> admin.topic("missing").isPresent();
                        case RETRY_IN_TOPIC -> storesRetryInTopic(mq);
                    }))
                    .hasSameElementsAs(EngineFeature.documentedFor(setup.scheme));
        }
    }

    private static boolean seesProbe(Target target) {
        try {
            return target.open().mq.admin().topic("probe").isPresent();
        } catch (TernMQException locked) {
            return false;
        }
    }

    private static boolean sharesPartition(TernMQ one, TernMQ other) {
        one.admin().putTopic("single", 1);
        try (Receiver first = one.receiver("sharing", "single").open();
                Receiver second = other.receiver("sharing", "single").open()) {
            one.send(List.of(Message.to("single"), Message.to("single")));
            return Stream.of(first, second)
                    .noneMatch(each -> each.receive(1, Duration.ofMinutes(1), Duration.ofSeconds(1))
                            .isEmpty());
        }
    }

    private static boolean storesRetryInTopic(TernMQ mq) {
        String id = mq.send(Message.to("retried")).id();
        try (Receiver receiver = mq.receiver("retrying", "retried").open()) {
            receiver.receive(1, Duration.ofMinutes(1), Program.PATIENCE).get(0).deadLetter();
            mq.admin().deadLetters("retrying").retry(id);
            receiver.receive(1, Duration.ofMinutes(1), Program.PATIENCE).get(0).ack();
        }
        return mq.admin().messages("retried").browse(MessageSelection.ALL).count() > 1;
    }

    private static boolean isSupported(Runnable call) {
        try {
            call.run();
            return true;
        } catch (TernMQException rejected) {
            return !(rejected instanceof UnsupportedException);
        }
    }

    private static <E extends Enum<E>> List<E> chosen(String property, E[] all) {
        List<String> names = List.of(System.getProperty(property, "").split(",", -1));
        return Stream.of(all)
                .filter(each -> names.contains(each.name()) || names.equals(List.of("")))
                .toList();
    }

    private static Iterator<Run> runs(List<Setup> setups, List<Kind> kinds) {
        Long first = Long.getLong("ternmq.seed");
        Long count = Long.getLong("ternmq.seeds");
        Stream<Run> runs;
        if (first == null && count == null && MINUTES == null) {
            runs = kinds.stream()
                    .flatMap(kind -> kind.seeds.stream()
                            .flatMap(seed -> setups.stream().map(setup -> new Run(setup, kind, seed))));
        } else {
            long endNanos =
                    System.nanoTime() + TimeUnit.MINUTES.toNanos(MINUTES == null ? Integer.MAX_VALUE / 64 : MINUTES);
            runs = LongStream.iterate(
                            first == null ? 1 : first, seed -> System.nanoTime() - endNanos < 0, seed -> seed + 1)
                    .limit(count != null ? count : MINUTES == null ? 1 : Long.MAX_VALUE)
                    .boxed()
                    .flatMap(seed ->
                            kinds.stream().flatMap(kind -> setups.stream().map(setup -> new Run(setup, kind, seed))));
        }
        return runs.iterator();
    }

    private void runAll(Kind... kinds) {
        List<Setup> setups = chosen("ternmq.engines", Setup.values()).stream()
                .filter(setup -> setup != Setup.MYSQL || System.getProperty("ternmq.engines") != null)
                .toList();
        for (Setup setup : setups) { // creates the tables, or skips the test if a database is not installed
            target(setup).open().close();
        }
        Iterator<Run> runs = runs(setups, chosen("ternmq.kinds", kinds));
        List<String> failures = new CopyOnWriteArrayList<>();
        ExecutorService threads = Executors.newFixedThreadPool(THREADS);
        try {
            Stream.generate(() -> CompletableFuture.runAsync(
                            () -> {
                                for (Run run = next(runs); run != null; run = next(runs)) {
                                    check(run).ifPresent(failures::add);
                                }
                            },
                            threads))
                    .limit(THREADS)
                    .toList()
                    .forEach(CompletableFuture::join);
        } finally {
            threads.shutdown();
        }
        assertThat(failures).isEmpty();
    }

    private static synchronized @Nullable Run next(Iterator<Run> runs) {
        return runs.hasNext() ? runs.next() : null;
    }

    private Optional<String> check(Run run) {
        List<Step> steps = run.kind.generate(run.seed);
        return run(run, steps)
                .map(failure -> "\n" + run + ": " + failure + "\nprogram: "
                        + (Boolean.getBoolean("ternmq.shrink") ? shrink(run, steps) : steps));
    }

    private List<Step> shrink(Run run, List<Step> failing) {
        List<Step> shortest = failing;
        for (int size = failing.size() / 2; size > 0; size /= 2) {
            for (int end = shortest.size(); end >= size; end -= size) {
                List<Step> shorter = new ArrayList<>(shortest);
                shorter.subList(end - size, end).clear();
                shortest = run(run, shorter).isPresent() ? shorter : shortest;
            }
        }
        return shortest;
    }

    private Optional<String> run(Run run, List<Step> steps) {
        long startNanos = System.nanoTime();
        try (Target target = target(run.setup);
                Program program = run.kind.open(target, run.seed)) {
            String remark = program.run(steps);
            System.out.println(run + " passed in " + TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos)
                    + " s: " + remark);
            return Optional.empty();
        } catch (Exception | AssertionError failure) {
            String text = Stream.of(failure.getStackTrace())
                            .filter(frame -> frame.getClassName().contains("Program"))
                            .map(frame -> frame.getMethodName() + ':' + frame.getLineNumber())
                            .toList()
                    + " "
                    + (failure instanceof ConditionTimeoutException && failure.getCause() != null
                                    ? failure.getCause()
                                    : failure)
                            .toString()
                            .replaceAll("\\s+", " ");
            System.out.println(run + " failed: " + text);
            return Optional.of(text);
        }
    }

    private Target target(Setup setup) {
        return new Target(
                setup,
                RUNS.incrementAndGet(),
                folder,
                setup == Setup.SHARDED ? SHARDED::queue : SERVER::queue,
                setup == Setup.OUTBOX || setup.scheme.equals("jdbc:") ? url(setup) : null);
    }

    private static String url(Setup setup) {
        return DatabaseServer.shared(
                        switch (setup) {
                            case MARIADB -> DatabaseKind.MARIADB;
                            case MYSQL -> DatabaseKind.MYSQL;
                            default -> DatabaseKind.POSTGRESQL;
                        })
                .defaultUrl();
    }
}
