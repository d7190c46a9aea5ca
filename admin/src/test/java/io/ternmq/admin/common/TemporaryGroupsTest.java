package io.ternmq.admin.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TemporaryGroupsTest {
    private static final String UUID = "3f2b8c1e-9a4d-4e7f-b6a0-5c1d2e3f4a5b";

    @Test
    void theDefaultPatternsMatchOnlyGeneratedNames() {
        TemporaryGroups temporary = TemporaryGroups.of(Map.of());

        assertThat(List.of("console-consumer-4711", "anonymous%2E" + UUID, UUID, "cache-" + UUID + "-1"))
                .allMatch(temporary::isGenerated);
        assertThat(List.of("console-consumer-audit", "my-console-consumer-1", "anonymous.feedback", UUID.substring(1)))
                .noneMatch(temporary::isGenerated);
        assertThat(new TemporaryGroups("", 1).isGenerated(UUID)).isFalse();
        assertThat(new TemporaryGroups("a.b-*", 1).isGenerated("axb-1")).isFalse();
    }

    @Test
    void invalidSettingsAreNamed() {
        for (String names : List.of("tmp-{id}", "*a*b*", "x".repeat(1_001))) {
            assertThatThrownBy(() -> TemporaryGroups.of(Map.of(TemporaryGroups.NAMES, names)))
                    .hasMessageStartingWith("group.temporary-names: '" + names + "' (expected: ");
        }
        assertThatThrownBy(() -> TemporaryGroups.of(Map.of(TemporaryGroups.TIMEOUT, "0s")))
                .hasMessage("group.temporary-timeout: '0s' (expected: 1s to 365d)");
    }

    @Test
    void aUseOrAnOutageRestartsTheTimeout() {
        var checks = new IdleChecks(10);

        assertThat(checks.count(List.of("left", "back"), 20)).isEmpty();
        assertThat(checks.count(List.of("left"), 20)).containsExactly("left");
        assertThat(checks.count(List.of("back"), 20)).isEmpty();
        checks.restart();
        assertThat(checks.count(List.of("back"), 20)).isEmpty();
        assertThat(checks.count(List.of("back"), 20)).containsExactly("back");
    }
}
