package io.ternmq.checker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ternmq.checker.fault.Fault;
import io.ternmq.checker.rule.Goal;
import io.ternmq.checker.workload.Workload;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The run that every change must pass. A failed run is never repeated. */
class GuaranteesTest {
    private static final Path RUNS = Path.of("target", "runs");

    private static Scenario upgrade() {
        return Scenario.once(Deployment.CLUSTER, List.of(Workload.KAFKA, Workload.DELAYS), Fault.UPGRADE)
                .reaching(Goal.SEND_DURING_UPGRADE, Goal.RECOVERED_OFFSET, Goal.DELAYED_DELIVERY);
    }

    @Test
    void theScenariosCoverEveryTargetWorkloadFaultAndGoal() {
        List<Scenario> all = Stream.of(
                        List.of(upgrade()),
                        ClusterSoakTest.scenarios(),
                        ShardsSoakTest.scenarios(),
                        SitesSoakTest.scenarios(),
                        StandaloneSoakTest.scenarios())
                .flatMap(List::stream)
                .toList();

        assertThat(all).extracting(Scenario::target).contains(Deployment.values());
        assertThat(all).flatMap(Scenario::named).contains(Workload.values());
        assertThat(all.stream().flatMap(scenario -> scenario.schedule().faults()))
                .contains(Fault.values());
        assertThat(all)
                .noneMatch(scenario -> scenario.goals().isEmpty())
                .flatMap(Scenario::goals)
                .contains(Goal.values());
        assertThat(all)
                .allMatch(scenario -> new Options(List.of(scenario.toString().split(" ", -1)))
                        .scenario(scenario.target(), scenario.seed())
                        .equals(scenario));
    }

    @Tag("slow")
    @Test
    void noGuaranteeBreaksInAnUpgradeFromTheLastRelease() throws Exception {
        check(upgrade());
    }

    static void check(Scenario scenario) throws Exception {
        List<String> missing = Sandbox.missing(scenario);
        assumeTrue(missing.isEmpty(), "needs " + missing);

        Sandbox.Result result = Sandbox.run(scenario, RUNS);

        assertThat(result.passed())
                .withFailMessage("%sLogs and history: %s", result.report(), result.directory())
                .isTrue();
        System.out.println(result.summary());
    }
}
