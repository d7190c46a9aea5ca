package io.ternmq.alert;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.admin.AlertAdmin.ActiveAlert;
import io.ternmq.admin.HealthProblem;
import io.ternmq.admin.problem.Limits;
import io.ternmq.admin.problem.ProblemKind;
import io.ternmq.protocol.access.SettingStore;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateTable;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class AlertsTest {

    @Test
    void aSilenceThatCannotBeStoredSuppressesNothing() {
        try (var alerts =
                new Alerts("broker-a", new UnwritableStore(), null, () -> 1_000, metric -> true, new Limits(() -> 0))) {
            assertThatThrownBy(() -> alerts.silence("*", "*", Duration.ofHours(1), ""))
                    .isInstanceOf(RejectedException.class);
            assertThat(alerts.silences()).isEmpty();
        }
    }

    @Test
    void anAlertThatNoChannelKnowsSurvivesARestartAndThenEnds() {
        var store = new MemoryStore();
        var nowMs = new AtomicLong(1_000);
        List<HealthProblem> problems = List.of(ProblemKind.WRITES_STALLED.at("broker-a", "no write has finished"));
        List<ActiveAlert> before;
        try (var alerts = new Alerts("broker-a", store, null, nowMs::get, _ -> true, new Limits(() -> 0))) {
            alerts.evaluateProblems(problems);
            nowMs.addAndGet(60_000);
            alerts.evaluateProblems(problems);
            alerts.sendNotifications();
            before = alerts.active();
        }

        try (var alerts = new Alerts("broker-a", store, null, nowMs::get, _ -> true, new Limits(() -> 0))) {
            assertThat(alerts.active()).hasSize(1).isEqualTo(before);
            nowMs.addAndGet(60_000);
            alerts.evaluateProblems(List.of());
            alerts.sendNotifications();
        }

        try (var alerts = new Alerts("broker-a", store, null, nowMs::get, _ -> true, new Limits(() -> 0))) {
            assertThat(alerts.active()).isEmpty();
        }
    }

    private static final class MemoryStore extends UnwritableStore {
        private final StateTable table = new StateTable();

        @Override
        public StateTable committed() {
            return table;
        }

        @Override
        public <V> void put(StateKey<V> key, V value) {
            table.apply(key.id(), key.type().encode(value));
        }
    }

    private static class UnwritableStore implements SettingStore {
        @Override
        public StateTable committed() {
            return new StateTable();
        }

        @Override
        public <V> void put(StateKey<V> key, V value) {
            throw RejectedException.busy();
        }

        @Override
        public void delete(StateKey<?> key) {
            throw RejectedException.busy();
        }

        @Override
        public <T> T change(Function<Edit, T> rule) {
            throw RejectedException.busy();
        }
    }
}
