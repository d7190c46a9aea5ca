package io.ternmq.checker;

import io.ternmq.checker.fault.Fault;
import io.ternmq.checker.rule.Goal;
import io.ternmq.checker.testbed.Jvm;
import io.ternmq.checker.workload.Workload;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The options of {@code bench/check}. */
final class Options {
    private static final List<String> NAMES = List.of(
            "--target",
            "--seed",
            "--seeds",
            "--runs",
            "--rounds",
            "--faults",
            "--skip-faults",
            "--workloads",
            "--with",
            "--load",
            "--jvm",
            "--goals",
            "--minutes",
            "--parallel");

    private static final Pattern RANGE = Pattern.compile("([1-9]\\d{0,8})-([1-9]\\d{0,8})");

    private final Map<String, String> values = new HashMap<>();

    /** Includes both ends. */
    record SeedRange(long first, long last) {}

    Options(List<String> words) {
        for (int i = 0; i < words.size(); i += 2) {
            if (!NAMES.contains(words.get(i)) || i + 1 == words.size()) {
                throw new IllegalArgumentException(words.get(i) + " (expected: one of " + NAMES + ", with a value)");
            }
            values.put(words.get(i), words.get(i + 1));
        }
    }

    Optional<Long> number(String name) {
        String text = values.get(name);
        if (text != null && !text.matches("[1-9]\\d{0,8}")) {
            throw new IllegalArgumentException(name + ": " + text + " (expected: a number from 1)");
        }
        return Optional.ofNullable(text).map(Long::valueOf);
    }

    Optional<Long> runs() {
        if (values.containsKey("--runs") && (values.containsKey("--seeds") || values.containsKey("--minutes"))) {
            throw new IllegalArgumentException("--runs cannot be combined with --seeds or --minutes");
        }
        return number("--runs");
    }

    Optional<SeedRange> seeds() {
        String text = values.get("--seeds");
        if (text == null) {
            return Optional.empty();
        }
        if (values.containsKey("--seed") || values.containsKey("--minutes")) {
            throw new IllegalArgumentException("--seeds cannot be combined with --seed or --minutes");
        }
        Matcher range = RANGE.matcher(text);
        if (!range.matches() || Long.parseLong(range.group(1)) > Long.parseLong(range.group(2))) {
            throw new IllegalArgumentException("--seeds: " + text + " (expected: a range such as 1-20)");
        }
        return Optional.of(new SeedRange(Long.parseLong(range.group(1)), Long.parseLong(range.group(2))));
    }

    /** Returns the chosen targets to which one of the chosen faults applies. */
    List<Deployment> targets() {
        List<Deployment> chosen = constants("--target", Deployment.values());
        List<Fault> faults = constants("--faults", Fault.values());
        List<Deployment> targets = (chosen.isEmpty() ? Stream.of(Deployment.values()) : chosen.stream())
                .filter(target -> faults.isEmpty() || faults.stream().anyMatch(target::survives))
                .toList();
        if (targets.isEmpty()) {
            throw new IllegalArgumentException(
                    "--faults: " + values.get("--faults") + " (expected: a fault that applies to the target)");
        }
        return targets;
    }

    Scenario scenario(Deployment target, long seed) {
        long rounds = number("--rounds").orElse(target == Deployment.GROWTH ? 1L : 8L);
        List<Workload> workloads = new ArrayList<>(constants("--workloads", Workload.values()));
        List<Workload> added = constants("--with", Workload.values());
        if (workloads.isEmpty() && !added.isEmpty()) {
            workloads.addAll(Workload.draw(
                    seed, Stream.of(Workload.values()).filter(target::serves).collect(Collectors.toSet())));
            workloads.removeIf(drawn -> added.stream().anyMatch(one -> Workload.conflict(List.of(drawn, one))));
        }
        workloads.removeAll(added);
        workloads.addAll(added);
        if (Workload.conflict(workloads)) {
            throw new IllegalArgumentException("--workloads: " + Scenario.text(workloads)
                    + " (expected: compaction without " + Scenario.text(Workload.EXCLUDED_BY_COMPACTION) + ")");
        }
        return new Scenario(
                target,
                seed,
                (int) rounds,
                faults(target, seed, workloads),
                workloads,
                number("--load").map(Long::intValue).orElse(Scenario.FULL_LOAD),
                constant("--jvm", Jvm.values()).orElse(Jvm.LIGHT),
                constants("--goals", Goal.values()));
    }

    private List<Fault> faults(Deployment target, long seed, List<Workload> workloads) {
        List<Fault> named = constants("--faults", Fault.values());
        List<Fault> skipped = constants("--skip-faults", Fault.values());
        if (skipped.isEmpty()) {
            return named;
        }
        List<Fault> left = new Scenario(target, seed, 1, named, workloads)
                .survivable()
                .filter(fault -> !skipped.contains(fault))
                .toList();
        if (left.isEmpty()) {
            throw new IllegalArgumentException("--skip-faults: " + Scenario.text(skipped)
                    + " (expected: to leave a fault for the target " + Scenario.text(target) + ")");
        }
        return left;
    }

    private <T extends Enum<T>> List<T> constants(String name, T[] all) {
        List<String> known = Stream.of(all).map(Scenario::text).toList();
        return Stream.ofNullable(values.get(name))
                .flatMap(list -> Stream.of(list.split(",", -1)))
                .map(text -> {
                    if (!known.contains(text)) {
                        throw new IllegalArgumentException(name + ": " + text + " (expected: some of " + known + ")");
                    }
                    return all[known.indexOf(text)];
                })
                .toList();
    }

    private <T extends Enum<T>> Optional<T> constant(String name, T[] all) {
        List<T> chosen = constants(name, all);
        if (chosen.size() > 1) {
            throw new IllegalArgumentException(name + ": " + values.get(name) + " (expected: one value)");
        }
        return chosen.stream().findFirst();
    }
}
