package io.ternmq.checker;

import io.ternmq.checker.fault.Fault;
import io.ternmq.checker.fault.Schedule;
import io.ternmq.checker.fault.Setup;
import io.ternmq.checker.rule.Goal;
import io.ternmq.checker.testbed.Jvm;
import io.ternmq.checker.testbed.ServerTarget;
import io.ternmq.checker.testbed.Testbed.Disks;
import io.ternmq.checker.workload.Workload;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * All that determines a run, apart from timing.
 *
 * @param rounds for the target {@code growth}, only those between its steps
 * @param faults those to draw from; empty for all that apply, with an upgrade in every fourth seed
 * @param named the workloads; empty for the half that the seed draws
 * @param loadPercent scales the rate of every workload
 * @param goals the states that the run must reach
 */
record Scenario(
        Deployment target,
        long seed,
        int rounds,
        List<Fault> faults,
        List<Workload> named,
        int loadPercent,
        Jvm jvm,
        List<Goal> goals) {

    static final int FULL_LOAD = 100;
    private static final int SPARE_ROUNDS = 3;

    Scenario(Deployment target, long seed, int rounds, List<Fault> faults, List<Workload> named) {
        this(target, seed, rounds, faults, named, FULL_LOAD, Jvm.LIGHT, List.of());
    }

    /** Returns the shortest run in which all the faults occur, with the seed 1 or that of {@code -Dternmq.seed}. */
    static Scenario once(Deployment target, List<Workload> workloads, Fault... faults) {
        return IntStream.rangeClosed(1, faults.length)
                .mapToObj(rounds ->
                        new Scenario(target, Long.getLong("ternmq.seed", 1), rounds, List.of(faults), workloads))
                .filter(scenario -> scenario.schedule().faults().toList().containsAll(List.of(faults)))
                .findFirst()
                .orElseThrow();
    }

    Scenario on(Jvm options) {
        return new Scenario(target, seed, rounds, faults, named, loadPercent, options, goals);
    }

    Scenario withLoad(int percent) {
        return new Scenario(target, seed, rounds, faults, named, percent, jvm, goals);
    }

    Scenario reaching(Goal... states) {
        return new Scenario(target, seed, rounds, faults, named, loadPercent, jvm, List.of(states));
    }

    private Set<Workload> chosenWorkloads() {
        Set<Workload> served = named.isEmpty() ? EnumSet.allOf(Workload.class) : EnumSet.copyOf(named);
        served.removeIf(workload -> !target.serves(workload));
        Set<Workload> drawn = EnumSet.noneOf(Workload.class);
        drawn.addAll(named.isEmpty() ? Workload.draw(seed, served) : served);
        if (faults.stream().anyMatch(fault -> fault.needsTransactions() && target.survives(fault))) {
            drawn.add(Workload.KAFKA_TRANSACTIONS);
        }
        if (target.hasOutbox()) {
            drawn.add(Workload.OUTBOX);
        }
        if (target == Deployment.UNEQUAL_DISKS || target.setup == Setup.SITES) {
            drawn.add(Workload.ARCHIVE);
        }
        return drawn;
    }

    Set<Workload> workloads() {
        Set<Workload> drawn = chosenWorkloads();
        if (upgrades()) {
            drawn.remove(Workload.FAIR_KEYS); // the applications begin with a client that has none
        }
        if (upgrades() && (target.setup == Setup.CLUSTER || target.setup == Setup.SERVER)) {
            drawn.add(Workload.PARTITION_COUNTS); // finalizing converts its topic's map and fences
        }
        return drawn;
    }

    private List<Fault> defaultFaults() {
        boolean hasTransactions = chosenWorkloads().contains(Workload.KAFKA_TRANSACTIONS);
        return Stream.of(Fault.values())
                .filter(fault -> hasTransactions || !fault.needsTransactions())
                .filter(fault -> fault != Fault.UPGRADE || seed % 4 == 0)
                .toList();
    }

    /** A small disk keeps no freed segment for the next backup, so it cannot restore every time between two. */
    Disks disks() {
        if (target == Deployment.UNEQUAL_DISKS) {
            return Disks.UNEQUAL;
        }
        if (target.setup == Setup.SITES) {
            return Disks.USUAL; // an old site keeps two logs
        }
        List<Fault> restoresToATime = List.of(Fault.POINT_IN_TIME_RESTORE, Fault.TOPIC_RECOVERY);
        return needs().archive() && survivable().noneMatch(restoresToATime::contains) ? Disks.SMALL : Disks.USUAL;
    }

    Stream<Fault> survivable() {
        return (faults.isEmpty() ? defaultFaults() : faults).stream().filter(target::survives);
    }

    /** Returns the rounds that follow the schedule while too few transfers have committed. Each awaits its recovery. */
    List<Schedule.Round> spareRounds() {
        if (target == Deployment.GROWTH) {
            return List.of(); // it has lost a zone
        }
        // These need servers that were started for them.
        List<Fault> possible = survivable()
                .filter(fault -> fault != Fault.UPGRADE
                        && fault != Fault.BURST
                        && (!fault.needsTransactions() || needs().shards()))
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
                workloads().contains(Workload.USERS) || target.hasOutbox(),
                workloads().contains(Workload.COMPACTION),
                schedule().faults().anyMatch(Fault.BURST::equals),
                schedule().faults().anyMatch(Fault::needsTransactions),
                workloads().contains(Workload.ARCHIVE),
                target == Deployment.BACKUPS,
                target == Deployment.UNEQUAL_DISKS,
                target.setup == Setup.SITES);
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
                + (jvm == Jvm.LIGHT ? "" : " --jvm " + text(jvm)) + (goals.isEmpty() ? "" : " --goals " + text(goals))
                + (faults.isEmpty() ? "" : " --faults " + text(faults))
                + (named.isEmpty() ? "" : " --workloads " + text(named));
    }

    static String text(Collection<? extends Enum<?>> constants) {
        return constants.stream().map(Scenario::text).collect(Collectors.joining(","));
    }

    static String text(Enum<?> constant) {
        return constant.toString().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
