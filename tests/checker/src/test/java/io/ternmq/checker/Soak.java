package io.ternmq.checker;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/** The program behind {@code bench/check}: runs a range of seeds, a number of new ones, or new ones for some time. */
final class Soak {
    private final Options options;
    private final List<Deployment> targets;
    private final Options.SeedRange seeds;
    private final Optional<Duration> length;
    private final boolean takesTurns;
    private final long startNanos = System.nanoTime();
    private int started;
    private int failed;
    private Duration checked = Duration.ZERO;

    private Soak(Options options) {
        this.options = options;
        targets = options.targets();
        long seed = options.number("--seed")
                .orElseGet(() -> ThreadLocalRandom.current().nextLong(1, 1_000_000));
        takesTurns = options.runs().isPresent();
        seeds = options.seeds()
                .orElse(new Options.SeedRange(seed, seed + options.runs().orElse(1L) - 1));
        length = options.number("--minutes").map(Duration::ofMinutes);
    }

    public static void main(String[] arguments) throws Exception {
        Soak soak;
        long parallel;
        try {
            var options = new Options(List.of(arguments));
            parallel = options.number("--parallel").orElse(1L);
            soak = new Soak(options);
            soak.requirePrograms();
        } catch (IllegalArgumentException e) {
            System.err.println("bench/check: " + e.getMessage());
            System.exit(2);
            return;
        }

        List<Thread> lanes = new ArrayList<>();
        for (int i = 0; i < parallel; i++) {
            lanes.add(new Thread(soak::runLane));
        }
        lanes.forEach(Thread::start);
        for (Thread lane : lanes) {
            lane.join();
        }
        System.exit(soak.summarize());
    }

    private void requirePrograms() {
        for (Deployment target : targets) {
            List<String> missing = Sandbox.missing(options.scenario(target, seeds.first()));
            if (!missing.isEmpty()) {
                throw new IllegalArgumentException("the target " + Scenario.text(target) + " needs " + missing);
            }
        }
    }

    private synchronized Optional<Scenario> next() {
        int runsPerSeed = takesTurns ? 1 : targets.size();
        boolean isOver = length.map(time -> System.nanoTime() - startNanos > time.toNanos())
                .orElse(seeds.first() + started / runsPerSeed > seeds.last());
        if (isOver) {
            return Optional.empty();
        }
        int number = started++;
        // Each target goes through consecutive seeds. In a run for some time, no two targets share one at first.
        long seed = seeds.first() + number / runsPerSeed + (length.isEmpty() ? 0 : number % targets.size() * 1_001L);
        return Optional.of(options.scenario(targets.get(number % targets.size()), seed));
    }

    private void runLane() {
        for (Optional<Scenario> next = next(); next.isPresent(); next = next()) {
            long beginNanos = System.nanoTime();
            Sandbox.Result result;
            try {
                result = Sandbox.run(next.get(), Path.of(System.getProperty("ternmq.output")));
            } catch (IOException | InterruptedException e) {
                result = new Sandbox.Result(false, e + "\n", Path.of(""));
            }
            record(result, Duration.ofNanos(System.nanoTime() - beginNanos));
        }
    }

    private synchronized void record(Sandbox.Result result, Duration time) {
        checked = checked.plus(time);
        if (result.passed()) {
            System.out.println("passed " + result.summary());
        } else {
            failed++;
            boolean isBrief = seeds.first() < seeds.last() && !result.summary().isEmpty();
            System.out.println(
                    isBrief
                            ? "FAILED " + result.summary() + "; see "
                                    + result.directory().resolve("report.txt")
                            : "FAILED " + result.report() + "Logs and history: " + result.directory());
        }
    }

    private synchronized int summarize() {
        System.out.println((started - failed) + " passed, " + failed + " failed, in runs of " + checked.toMinutes()
                + " minutes in all");
        return failed == 0 ? 0 : 1;
    }
}
