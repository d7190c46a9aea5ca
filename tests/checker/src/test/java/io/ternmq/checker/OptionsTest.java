package io.ternmq.checker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.checker.fault.Fault;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class OptionsTest {
    private static Options options(String line) {
        return new Options(List.of(line.split(" ", -1)));
    }

    @Test
    void skippedFaultsStayOutOfTheRunAndOfItsRepetition() {
        Scenario scenario = options("--rounds 40 --skip-faults upgrade,rescue").scenario(Deployment.SHARDS, 4);
        assertThat(scenario.schedule().faults()).contains(Fault.RESTORE).doesNotContain(Fault.UPGRADE, Fault.RESCUE);
        assertThat(options(scenario.toString()).scenario(Deployment.SHARDS, 4)).isEqualTo(scenario);
    }

    @Test
    void skippingAFaultKeepsTheUpgradeOfEveryFourthSeed() {
        Options options = options("--skip-faults rescue");
        assertThat(LongStream.rangeClosed(1, 8)
                        .filter(seed ->
                                options.scenario(Deployment.SHARDS, seed).upgrades()))
                .containsExactly(4L, 8L);
    }

    @Test
    void contradictoryOptionsAreRejected() {
        assertThatThrownBy(() -> options("--faults kill --skip-faults kill").scenario(Deployment.SERVER, 1))
                .hasMessage("--skip-faults: kill (expected: to leave a fault for the target server)");
        assertThatThrownBy(() -> options("--runs 2 --seeds 1-3").runs())
                .hasMessage("--runs cannot be combined with --seeds or --minutes");
    }
}
