package io.ternmq.mqtt.session;

import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateType;
import java.util.List;

/**
 * The {@linkplain FleetSettings#retainFilters filters} whose topics have valid read offsets. After a restart, reading
 * resumes there, while a filter that is new starts at the end of its topics.
 */
public record RetainFilters(List<String> filters) {
    public static final StateKey<RetainFilters> ROW =
            StateType.of(StateKind.MQTT_RETAIN_FILTERS, RetainFilters.class).key();

    static final RetainFilters NONE = new RetainFilters(List.of());
}
