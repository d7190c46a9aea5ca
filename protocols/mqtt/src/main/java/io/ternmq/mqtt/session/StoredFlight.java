package io.ternmq.mqtt.session;

import io.ternmq.admin.WireName;
import io.ternmq.mqtt.legacy.StoredFlightText;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateType;
import java.util.List;

/** An immutable copy of an {@link InFlightState}. */
@WireName("Flight")
public record StoredFlight(long low, long sentTo, List<Long> done, List<Long> received) {
    /** By client id. */
    public static final StateType<StoredFlight> ROWS =
            StateType.of(StateKind.MQTT_FLIGHT, StoredFlight.class, new StoredFlightText());
}
