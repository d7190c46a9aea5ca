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
    private static final int SLOWEST_MAX = 20;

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
        if (Boolean.parseBoolean(args[2])) {
            System.out.println("These were the quick tests. CONTRIBUTING.md shows how to run the others.");
        } else {
            summary.slowest().forEach(line -> System.out.println("[slowest] " + line));
        }
        summary.skipped().forEach(line -> System.out.println("[skipped] " + line));
        summary.failed().forEach(line -> System.out.println("[failed] " + line));
        System.out.println(summary.total());
    }

    /** A class's time is the sum of its tests, even if they ran concurrently. */
    Stream<String> slowest() {
        Map<String, Double> secondsByClass = results.stream()
                .collect(
                        groupingBy(test -> test.module() + " " + test.className(), summingDouble(TestResult::seconds)));
        return secondsByClass.entrySet().stream()
                .sorted(Map.Entry.<String, Double>comparingByValue().reversed())
                .limit(SLOWEST_MAX)
                .map(entry -> String.format(Locale.ROOT, "%4.0f s %s", entry.getValue(), entry.getKey()));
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
