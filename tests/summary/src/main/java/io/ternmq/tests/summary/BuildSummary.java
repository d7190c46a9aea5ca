package io.ternmq.tests.summary;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.summingDouble;
import static java.util.stream.Collectors.toList;

import io.ternmq.tests.summary.TestResult.Outcome;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Sums up the tests of all modules, which Surefire reports only one module at a time. */
public final class BuildSummary {
    private static final int NAMES_MAX = 3;

    /** How long one test method may take in each check, with all its arguments. */
    private static final int QUICK_SECONDS_MAX = 15;

    private static final int CI_SECONDS_MAX = 120;

    private final List<TestResult> results;

    BuildSummary(List<TestResult> results) {
        this.results = results;
    }

    /** @param args the checkout directory, the build's start time, and whether this is a quick build */
    public static void main(String[] args) throws IOException {
        var summary = new BuildSummary(TestResult.readAll(Path.of(args[0]), Instant.parse(args[1])));
        if (summary.results.isEmpty()) {
            return;
        }
        System.out.println(); // a test library ends its output without a line break
        boolean isQuick = Boolean.parseBoolean(args[2]);
        if (isQuick) {
            System.out.println("These were the quick tests. CONTRIBUTING.md shows how to run the others.");
        }
        summary.slowerThan(isQuick ? QUICK_SECONDS_MAX : CI_SECONDS_MAX)
                .forEach(line -> System.out.println("[too slow] " + line));
        summary.skipped().forEach(line -> System.out.println("[skipped] " + line));
        summary.failed().forEach(line -> System.out.println("[failed] " + line));
        System.out.println(summary.total());
    }

    /** Names the methods that have outgrown their check. They fail no build, because a busy machine slows all tests. */
    Stream<String> slowerThan(int secondsMax) {
        Map<String, Double> secondsByMethod = results.stream()
                .collect(groupingBy(
                        test -> test.module() + " " + test.className() + "." + test.method(),
                        summingDouble(TestResult::seconds)));
        return secondsByMethod.entrySet().stream()
                .filter(entry -> entry.getValue() > secondsMax)
                .sorted(Map.Entry.<String, Double>comparingByValue().reversed())
                .map(entry -> String.format(
                        Locale.ROOT,
                        "%s: %.0f s (expected: at most %d s)",
                        entry.getKey(),
                        entry.getValue(),
                        secondsMax));
    }

    Stream<String> skipped() {
        return with(Outcome.SKIPPED).collect(groupingBy(TestResult::reason, TreeMap::new, toList())).entrySet().stream()
                .map(entry -> entry.getKey() + ": " + entry.getValue().size() + " in " + classes(entry.getValue()));
    }

    Stream<String> failed() {
        return Stream.concat(with(Outcome.FAILURE), with(Outcome.ERROR))
                .map(test -> test.module() + " " + test.className() + "." + test.name() + ": " + test.reason());
    }

    String total() {
        return "Tests run: " + results.size() + ", Failures: " + count(Outcome.FAILURE) + ", Errors: "
                + count(Outcome.ERROR) + ", Skipped: " + count(Outcome.SKIPPED);
    }

    private long count(Outcome outcome) {
        return with(outcome).count();
    }

    private Stream<TestResult> with(Outcome outcome) {
        return results.stream().filter(test -> test.outcome() == outcome);
    }

    private static String classes(List<TestResult> tests) {
        List<String> names =
                tests.stream().map(TestResult::className).distinct().sorted().toList();
        return names.size() <= NAMES_MAX ? String.join(", ", names) : names.size() + " classes";
    }
}
