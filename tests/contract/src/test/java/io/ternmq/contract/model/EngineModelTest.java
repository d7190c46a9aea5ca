package io.ternmq.contract.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.contract.Target.Setup;
import io.ternmq.contract.model.Program.Step;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@link Program}s. {@code docs/internals/testing.md} lists the properties that select them. */
@Tag("slow")
class EngineModelTest {

    /** Programs mostly wait, so several run at once. */
    private static final int THREADS = Integer.getInteger("ternmq.threads", 8);

    private static final AtomicInteger RUNS = new AtomicInteger();

    record Choice(Set<Row> rows, long seed) {
        static Choice of(String rows, long seed) {
            Set<Row> all = Pairs.withImplied(
                    Stream.of(rows.split(",", -1)).map(Row::valueOf).toList());
            assertThat(Pairs.obstacle(all)).as("why %s cannot meet", rows).isEmpty();
            assertThat(all).as("the kinds of rows").map(row -> row.kind).contains(Row.Kind.ENGINE, Row.Kind.SEND);
            return new Choice(all, seed);
        }

        /** Returns CI's runs. */
        static List<Choice> fixed() throws IOException {
            return Files.readAllLines(Path.of("src/test/resources/model-runs.txt")).stream()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .map(line -> line.split(" ", -1))
                    .map(words -> of(words[1], Long.parseLong(words[0])))
                    .toList();
        }

        @Override
        public String toString() {
            return "-Dternmq.seed=" + seed + " -Dternmq.rows="
                    + rows.stream().map(Row::name).collect(Collectors.joining(","));
        }
    }

    private final Pairs pairs = new Pairs();
    private final Set<List<Row>> met = ConcurrentHashMap.newKeySet();
    private final List<String> failures = new CopyOnWriteArrayList<>();
    private final long firstSeed = Long.getLong("ternmq.seed", 1);

    @TempDir
    Path folder;

    @Test
    void chosenCombinationsFollowTheRules() throws IOException {
        String rows = System.getProperty("ternmq.rows");
        runAll(
                rows == null
                        ? Choice.fixed().iterator()
                        : LongStream.range(firstSeed, firstSeed + Long.getLong("ternmq.seeds", 1))
                                .boxed()
                                .flatMap(seed -> Stream.of(rows.split(";", -1)).map(each -> Choice.of(each, seed)))
                                .iterator());
        assertThat(failures).isEmpty();
    }

    @Tag("soak")
    @Test
    void everyPairOfRowsFollowsTheRules() {
        List<List<Row>> possible = Pairs.possible();
        long endNanos = System.nanoTime() + TimeUnit.MINUTES.toNanos(Long.getLong("ternmq.minutes", 0));
        var random = new Random(firstSeed);
        runAll(LongStream.iterate(firstSeed, seed -> seed + 1)
                .takeWhile(seed ->
                        System.nanoTime() - endNanos < 0 || (met.size() < possible.size() && failures.isEmpty()))
                .mapToObj(seed -> new Choice(pairs.draw(random), seed))
                .iterator());
        System.out.println(RUNS + " runs; " + met.size() + " of " + possible.size() + " possible pairs have met");
        Pairs.of(EnumSet.allOf(Row.class))
                .filter(pair -> !possible.contains(pair))
                .collect(Collectors.groupingBy(pair -> Pairs.obstacle(pair).orElseThrow()))
                .forEach((reason, impossible) ->
                        System.out.println("cannot meet, because " + reason + ": " + impossible));
        assertThat(failures).isEmpty();
        assertThat(met).containsAll(possible);
    }

    private void runAll(Iterator<Choice> choices) {
        // This skips the test if a database is not installed.
        Stream.of(Setup.POSTGRESQL, Setup.MARIADB).forEach(Setup::databaseUrl);
        ExecutorService threads = Executors.newFixedThreadPool(THREADS);
        try {
            Stream.generate(() -> CompletableFuture.runAsync(
                            () -> {
                                for (Choice choice = next(choices); choice != null; choice = next(choices)) {
                                    check(choice);
                                }
                            },
                            threads))
                    .limit(THREADS)
                    .toList()
                    .forEach(CompletableFuture::join);
        } finally {
            threads.shutdown();
        }
    }

    private synchronized @Nullable Choice next(Iterator<Choice> choices) {
        return choices.hasNext() ? choices.next() : null;
    }

    private synchronized void onPassed(Set<Row> rows, Set<Row> idle) {
        Pairs.of(rows).filter(pair -> Collections.disjoint(pair, idle)).forEach(met::add);
        idle.forEach(row -> pairs.repeat(row, rows));
    }

    private void check(Choice choice) {
        List<Step> steps = Program.generate(choice.rows, choice.seed);
        run(choice, steps)
                .ifPresent(failure -> failures.add("\n" + choice + ": " + failure + "\nprogram: "
                        + (Boolean.getBoolean("ternmq.shrink") ? shrink(choice, steps) : steps)));
    }

    private List<Step> shrink(Choice choice, List<Step> failing) {
        List<Step> shortest = failing;
        for (int size = failing.size() / 2; size > 0; size /= 2) {
            for (int end = shortest.size(); end >= size; end -= size) {
                List<Step> shorter = new ArrayList<>(shortest);
                shorter.subList(end - size, end).clear();
                shortest = run(choice, shorter).isPresent() ? shorter : shortest;
            }
        }
        return shortest;
    }

    private Optional<String> run(Choice choice, List<Step> steps) {
        long startNanos = System.nanoTime();
        int number = RUNS.incrementAndGet();
        try (Run run = new Run(choice.rows, choice.seed, number, folder);
                Program program = new Program(run)) {
            onPassed(choice.rows, program.run(steps));
            System.out.println("passed run " + number + " in "
                    + TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos) + " s: " + choice);
            return Optional.empty();
        } catch (Exception | AssertionError failure) {
            Throwable cause = failure instanceof ConditionTimeoutException && failure.getCause() != null
                    ? failure.getCause()
                    : failure;
            String text = Stream.of(failure.getStackTrace())
                            .filter(frame -> frame.getClassName().startsWith(Program.class.getPackageName()))
                            .limit(5)
                            .map(frame -> frame.getFileName() + ':' + frame.getLineNumber())
                            .toList()
                    + " " + cause.toString().replaceAll("\\s+", " ");
            System.out.println("failed run " + number + ": " + choice + ": " + text);
            return Optional.of(text);
        }
    }
}
