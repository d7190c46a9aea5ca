package io.ternmq.alert;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.admin.problem.Limits;
import io.ternmq.protocol.access.SettingStore;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateTable;
import java.time.Duration;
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

    private static final class UnwritableStore implements SettingStore {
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
