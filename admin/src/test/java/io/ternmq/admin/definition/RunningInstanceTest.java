package io.ternmq.admin.definition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.admin.problem.LimitKind;
import io.ternmq.admin.problem.Limits;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RunningInstanceTest {

    private static final long MINUTE_MS = 60_000;

    private final Map<String, RunningInstance> rows = new HashMap<>();
    private final Limits limits = new Limits(() -> 0);

    private List<String> announce(String instance, String revision, long nowMs) {
        RunningInstance.Update update = RunningInstance.announce(rows, "shop", instance, revision, nowMs, limits);
        rows.keySet().removeAll(update.removed());
        rows.put(update.key(), Objects.requireNonNull(update.stored()));
        return update.revisions();
    }

    @Test
    void aCrashedInstanceStopsCountingAndAnOutageKeepsTheOrder() {
        assertThat(announce("a", "old", 0)).containsExactly("old");
        assertThat(announce("b", "new", 0)).containsExactly("old", "new");

        assertThat(announce("b", "new", 10 * MINUTE_MS)).containsExactly("new");
        assertThat(announce("a", "old", 10 * MINUTE_MS)).containsExactly("old", "new");

        assertThat(announce("c", "old", 100 * MINUTE_MS)).containsExactly("old");
        assertThat(rows).hasSize(1);
    }

    @Test
    void onlyRunningInstancesCountForTheLimit() {
        IntStream.range(0, LimitKind.DECLARING_INSTANCES.max())
                .forEach(i -> rows.put("other/" + i, new RunningInstance("one", 1, MINUTE_MS)));

        assertThatThrownBy(() -> announce("a", "one", 0)).hasMessageContaining("fewer than 2000");
        assertThat(announce("a", "one", MINUTE_MS)).containsExactly("one");
    }
}
