package io.ternmq.admin.problem;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.admin.HealthProblem;
import io.ternmq.admin.problem.ClusterRules.NodeFacts;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterRulesTest {
    private static final Map<String, List<String>> THREE_REPLICAS = Map.of("x", List.of("n0", "n1", "n2"));

    private static List<String> check(Map<String, List<String>> replicas, String... zones) {
        List<NodeFacts> nodes = IntStream.range(0, zones.length)
                .mapToObj(i -> new NodeFacts("n" + i, "1", zones[i], 0, 0))
                .toList();
        return ClusterRules.check(nodes, replicas).stream()
                .map(HealthProblem::detail)
                .toList();
    }

    @Test
    void aClusterWithoutZonesOrWithEnoughHasNoProblem() {
        assertThat(check(THREE_REPLICAS, "", "", "")).isEmpty();
        assertThat(check(THREE_REPLICAS, "a", "b", "c")).isEmpty();
    }

    @Test
    void eachShardIsJudgedByItsOwnReplicas() {
        var replicas = Map.of("x", List.of("n0", "n2", "n3"), "y", List.of("n0", "n1", "n2"));

        assertThat(check(replicas, "a", "a", "b", "c"))
                .containsExactly("y loses its quorum with zone a, which has 2 of its 3 replicas");
        assertThat(check(Map.of("x", List.of("n0", "n1", "n2", "n3")), "a", "a", "b", "c"))
                .containsExactly("x loses its quorum with zone a, which has 2 of its 4 replicas");
    }

    @Test
    void aNodeWithoutAZoneIsNamedUnlessItsVersionDoesNotSay() {
        assertThat(check(THREE_REPLICAS, "a", "", null)).containsExactly("the node n1 has no zone");
    }

    @ParameterizedTest
    @CsvSource({"-5, 5, -5, 5, 0", "-9000, 9000, -5, 5, 0", "2000, 2010, -5, 5, 1", "2000, 2010, 2000, 2010, 0"})
    void reportsOnlyAClockSkewThatTheNetworkCannotExplain(long aMin, long aMax, long bMin, long bMax, int count) {
        var nodes = List.of(new NodeFacts("a", "1", "", aMin, aMax), new NodeFacts("b", "1", "", bMin, bMax));

        assertThat(ClusterRules.check(nodes, Map.of())).hasSize(count).allMatch(ProblemKind.CLOCK_SKEW::matches);
    }

    @ParameterizedTest
    @CsvSource({"10000, 1000, 60000,", "10001, 0, 0, node-down", "0, 1001, 0, node-behind", "0, 1, 60001, node-behind"})
    void judgesAFollowerByItsSilenceAndItsLag(long silentMs, long lagEntries, long lagMs, String kind) {
        assertThat(ClusterRules.follower("n1", silentMs, lagEntries, lagMs, 100_000)
                        .map(HealthProblem::kind)
                        .orElse(null))
                .isEqualTo(kind);
    }
}
