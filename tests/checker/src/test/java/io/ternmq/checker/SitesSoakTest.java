package io.ternmq.checker;

import static io.ternmq.checker.Scenario.once;
import static io.ternmq.checker.fault.Fault.CUT_LINK;
import static io.ternmq.checker.fault.Fault.FULL_DESTINATION;
import static io.ternmq.checker.fault.Fault.INTERRUPTED_PROMOTION;
import static io.ternmq.checker.fault.Fault.ISOLATED_SITE;
import static io.ternmq.checker.fault.Fault.KILLED_LEADER;
import static io.ternmq.checker.fault.Fault.KILLED_STANDBY;
import static io.ternmq.checker.fault.Fault.LASTING_CUT_LINK;
import static io.ternmq.checker.fault.Fault.LOST_SITE;
import static io.ternmq.checker.fault.Fault.PLANNED_SWITCH;
import static io.ternmq.checker.fault.Fault.UPGRADE;

import io.ternmq.checker.rule.Goal;
import io.ternmq.checker.workload.Workload;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A server or a cluster, with a standby at a second site. */
@Tag("soak")
class SitesSoakTest {
    private static final int LOAD_PERCENT = 40;

    static List<Scenario> scenarios() {
        return List.of(
                once(
                                Deployment.SITES,
                                List.of(
                                        Workload.HTTP,
                                        Workload.MQTT,
                                        Workload.DELAYS,
                                        Workload.CANCELLATIONS,
                                        Workload.DEDUPLICATION,
                                        Workload.USERS),
                                UPGRADE,
                                LOST_SITE,
                                ISOLATED_SITE,
                                PLANNED_SWITCH,
                                INTERRUPTED_PROMOTION,
                                FULL_DESTINATION,
                                KILLED_STANDBY)
                        .withLoad(LOAD_PERCENT)
                        .reaching(Goal.RECOVERED_TAIL, Goal.PLANNED_SWITCH, Goal.TWO_ACTIVE_SITES, Goal.NAMED_FAULT),
                once(
                                Deployment.CLUSTER_SITES,
                                List.of(Workload.KAFKA, Workload.KAFKA_TRANSACTIONS, Workload.ORDERED),
                                LOST_SITE,
                                ISOLATED_SITE,
                                PLANNED_SWITCH,
                                LASTING_CUT_LINK,
                                CUT_LINK,
                                KILLED_LEADER)
                        .withLoad(LOAD_PERCENT)
                        .reaching(Goal.RECOVERED_TAIL, Goal.PLANNED_SWITCH, Goal.TWO_ACTIVE_SITES, Goal.FAILOVER),
                once(
                                Deployment.OUTBOX_SITES,
                                List.of(Workload.REMOTING, Workload.OUTBOX, Workload.DELAYS),
                                LOST_SITE,
                                ISOLATED_SITE,
                                PLANNED_SWITCH)
                        .withLoad(LOAD_PERCENT)
                        .reaching(Goal.RECOVERED_TAIL, Goal.PLANNED_SWITCH));
    }

    @ParameterizedTest
    @MethodSource("scenarios")
    void noGuaranteeBreaks(Scenario scenario) throws Exception {
        GuaranteesTest.check(scenario);
    }
}
