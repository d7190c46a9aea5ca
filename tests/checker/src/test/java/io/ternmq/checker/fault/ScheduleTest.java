package io.ternmq.checker.fault;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

class ScheduleTest {
    private static List<Fault> faults(Setup setup) {
        return Stream.of(Fault.values()).filter(fault -> fault.appliesTo(setup)).toList();
    }

    @Property(seed = "1", tries = 200)
    void aSeedDeterminesTheSchedule(@ForAll long seed, @ForAll Setup setup) {
        assertThat(Schedule.draw(seed, faults(setup), 8)).isEqualTo(Schedule.draw(seed, faults(setup), 8));
    }

    @Property(seed = "1", tries = 200)
    void everyFaultOccursAndAtMostOneCopyOfTheDataIsAtRisk(@ForAll long seed, @ForAll Setup setup) {
        Schedule schedule = Schedule.draw(seed, faults(setup), faults(setup).size());

        assertThat(schedule.faults()).containsAll(faults(setup));
        assertThat(schedule.rounds()).allSatisfy(round -> {
            long procedures = round.entries().stream()
                    .filter(entry -> entry.fault().scope != Fault.Scope.SHARED)
                    .count();
            assertThat(round.entries()).hasSizeBetween(1, 3);
            assertThat(procedures).isLessThanOrEqualTo(round.awaitsRecovery() ? 1 : 0);
        });
    }

    @Property(seed = "1", tries = 200)
    void faultsOverlapEachStepOfGrowthAndARecoveryFollowsTheLostZone(@ForAll long seed) {
        List<Fault> faults = faults(Setup.CLUSTER).stream()
                .filter(fault -> fault != Fault.ADD_SHARD)
                .toList();
        Schedule schedule = Schedule.ofGrowth(seed, faults, 2);

        assertThat(schedule.faults())
                .startsWith(Fault.FORM_CLUSTER)
                .containsSubsequence(
                        Fault.ADD_SHARD,
                        Fault.ADD_SHARD,
                        Fault.EXTEND_TOPICS,
                        Fault.ADD_NODES,
                        Fault.SET_REPLICAS,
                        Fault.LOST_ZONE);
        assertThat(schedule.rounds())
                .filteredOn(round -> !faults.contains(round.entries().get(0).fault()))
                .hasSize(schedule.rounds().size() - 2)
                .allSatisfy(
                        step -> assertThat(step.entries()).anyMatch(entry -> entry.fault().scope == Fault.Scope.SHARED))
                .last()
                .matches(Schedule.Round::awaitsRecovery);
    }
}
