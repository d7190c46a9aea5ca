package io.ternmq.checker;

import io.ternmq.checker.fault.Fault;
import io.ternmq.checker.fault.Schedule;
import io.ternmq.checker.fault.Setup;
import io.ternmq.checker.testbed.ServerTarget;
import io.ternmq.checker.workload.Workload;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * All that determines a run, apart from timing.
 *
 * @param rounds for the target {@code growth}, only those between its steps
 * @param faults those to draw from; empty for all that apply, with an upgrade in every fourth seed
 * @param named the workloads; empty for the half that the seed draws
 * @param loadPercent scales the rate of every workload
 */
record Scenario(Deployment target, long seed, int rounds, List<Fault> faults, List<Workload> named, int loadPercent) {

    static final int FULL_LOAD = 100;
    private static final int SPARE_ROUNDS = 3;

    Scenario(Deployment target, long seed, int rounds, List<Fault> faults, List<Workload> named) {
        this(target, seed, rounds, faults, named, FULL_LOAD);
    }

    Set<Workload> workloads() {
        Set<Workload> served = named.isEmpty() ? EnumSet.allOf(Workload.class) : EnumSet.copyOf(named);
        served.removeIf(workload -> !target.serves(workload));
        Set<Workload> drawn = EnumSet.noneOf(Workload.class);
        drawn.addAll(named.isEmpty() ? Workload.draw(seed, served) : served);
        if (upgrades() && (target.setup == Setup.CLUSTER || target.setup == Setup.SERVER)) {
            drawn.add(Workload.PARTITION_COUNTS); // finalizing converts its topic's map and fences
        }
        return drawn;
    }

    static List<Fault> defaultFaults(long seed) {
        return Stream.of(Fault.values())
                .filter(fault -> fault != Fault.UPGRADE || seed % 4 == 0)
                .toList();
    }

    private Stream<Fault> survivable() {
        return (faults.isEmpty() ? defaultFaults(seed) : faults).stream().filter(target::survives);
    }

    /** Returns the rounds that follow the schedule while too few transfers have committed. Each awaits its recovery. */
    List<Schedule.Round> spareRounds() {
        if (target == Deployment.GROWTH) {
            return List.of(); // it has lost a zone
        }
        // These two need servers that were started for them.
        List<Fault> possible = survivable()
                .filter(fault -> fault != Fault.UPGRADE && fault != Fault.BURST)
                .toList();
        return new Random(seed)
                .longs(SPARE_ROUNDS)
                .boxed()
                .flatMap(each -> Schedule.draw(each, possible, 1).rounds().stream())
                .toList();
    }

    Schedule schedule() {
        List<Fault> survivable = survivable().toList();
        return target == Deployment.GROWTH
                ? Schedule.ofGrowth(seed, survivable, rounds)
                : Schedule.draw(seed, survivable, rounds);
    }

    ServerTarget.Needs needs() {
        return new ServerTarget.Needs(
                workloads().contains(Workload.USERS),
                workloads().contains(Workload.COMPACTION),
                schedule().faults().anyMatch(Fault.BURST::equals));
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
                + (faults.isEmpty() ? "" : " --faults " + text(faults))
                + (named.isEmpty() ? "" : " --workloads " + text(named));
    }

    static String text(Collection<? extends Enum<?>> constants) {
        return constants.stream().map(Scenario::text).collect(Collectors.joining(","));
    }

    static String text(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
