package io.ternmq.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.fixtures.Seeds;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Lives of a log on a failing disk, each from one seed: {@code -Dternmq.seeds=2000} says how many, {@code
 * -Dternmq.seed=17} replays one.
 */
class FaultTest {
    @Test
    void fsyncedAndPublishedEntriesSurviveOnceAndOnlyASuffixIsLost() {
        List<Long> seeds = Seeds.range(200).boxed().toList();
        Set<String> met = new HashSet<>();
        seeds.forEach(seed -> live(seed).forEach(report -> met.add(report.replaceAll(" .*", ""))));
        if (seeds.size() >= 100) {
            assertThat(met).contains("flipped", "unreadable", "damaged", "deleted", "failed", "full");
        }
    }

    private static List<String> live(long seed) {
        try {
            return new LogSimulation(seed).run();
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError("replay with -Dternmq.seed=" + seed + ": " + e.getMessage(), e);
        }
    }

    @Test
    void aSimulationIsDeterministic() {
        assertThat(new LogSimulation(42).run()).isEqualTo(new LogSimulation(42).run());
    }
}
