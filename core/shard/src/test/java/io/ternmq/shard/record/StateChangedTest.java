package io.ternmq.shard.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateType;
import io.ternmq.protocol.state.StateValue;
import io.ternmq.shard.legacy.LegacyState;
import java.util.List;
import org.junit.jupiter.api.Test;

class StateChangedTest {
    record Login(String secret) {}

    @Test
    void aDumpShowsFieldsButNoSecretsInEitherForm() {
        var lock = StateType.of(StateKind.QUEUE_LOCK, Login.class);
        assertThat(LegacyState.put(lock.key("g", "t", "0").id(), lock.encode(new Login("shown"))))
                .hasToString("StateChanged[QUEUE_LOCK [g, t, 0], value={secret=shown}]");
        for (StateKind kind : List.of(StateKind.ACCOUNT, StateKind.ACCESS_TOKEN, StateKind.ALERT_CHANNEL)) {
            var type = StateType.of(kind, String.class);
            for (StateValue value : List.of(type.encode("hidden"), StateValue.ofText("hidden"))) {
                assertThat(LegacyState.put(type.key("ada").id(), value).toString())
                        .contains("ada", "not shown")
                        .doesNotContain("hidden");
            }
        }
    }

    @Test
    void everyKindHasItsOwnCode() {
        assertThat(StateKind.values()).allMatch(kind -> StateKind.of(kind.code()) == kind);
    }

    @Test
    void aNewerVersionIsReported() {
        assertThatThrownBy(() -> new StateValue(2, new byte[0])).hasMessageContaining("newer TernMQ");
    }
}
