package io.ternmq.mqtt.session;

import io.ternmq.admin.WireName;
import java.util.List;

/**
 * An immutable copy of an {@link InFlightState}.
 *
 * @param waitingSinceMs no unacknowledged message is older; 0 if that is not known
 */
@WireName("Flight")
public record StoredFlight(long low, long sentTo, List<Long> done, List<Long> received, long waitingSinceMs) {}
