package io.ternmq.checker;

import io.ternmq.checker.fault.Fault;
import io.ternmq.checker.fault.Schedule;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * All that determines a run, apart from timing.
 *
 * @param rounds for the target {@code growth}, only those between its steps
 * @param faults those to draw from; empty for all that apply, with an upgrade in every fourth seed
 * @param loadPercent scales the rate of every workload
 */
record Scenario(Deployment target, long seed, int rounds, List<Fault> faults, int loadPercent) {

    static final int FULL_LOAD = 100;

    Scenario(Deployment target, long seed, int rounds, List<Fault> faults) {
        this(target, seed, rounds, faults, FULL_LOAD);
    }

    Schedule schedule() {
        Stream<Fault> candidates = faults.isEmpty()
                ? Stream.of(Fault.values()).filter(fault -> fault != Fault.UPGRADE || seed % 4 == 0)
                : faults.stream();
        List<Fault> survivable = candidates.filter(target::survives).toList();
        return target == Deployment.GROWTH
                ? Schedule.ofGrowth(seed, survivable, rounds)
                : Schedule.draw(seed, survivable, rounds);
    }

    boolean upgrades() {
        return schedule().faults().anyMatch(Fault.UPGRADE::equals);
    }

    String name() {
        return text(target) + "-" + seed;
    }

    /** Returns the options of {@code bench/check} that repeat it. */
    @Override
    public String toString() {
        return "--target " + text(target) + " --seed " + seed + " --rounds " + rounds
                + (loadPercent == FULL_LOAD ? "" : " --load " + loadPercent)
                + (faults.isEmpty()
                        ? ""
                        : faults.stream().map(Scenario::text).collect(Collectors.joining(",", " --faults ", "")));
    }

    static String text(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
