package io.ternmq.mqtt.session;

import io.ternmq.protocol.mqtt.TopicFilter;
import java.util.List;

/**
 * How the server treats devices and the back ends that serve them.
 *
 * @param recordsUser whether a client's messages carry the name of its user
 * @param keysByClientId whether the client id is the key of a client's messages
 * @param bindsClientIds whether a client id must be made from the name of its user
 * @param dropsForbidden whether a forbidden publish of an MQTT 3 client is acknowledged and dropped, instead of closing
 *     the connection
 * @param retainFilters the MQTT topics whose retained messages other protocols can set
 */
public record FleetSettings(
        boolean recordsUser,
        boolean keysByClientId,
        boolean bindsClientIds,
        boolean dropsForbidden,
        List<TopicFilter> retainFilters) {
    public static final FleetSettings DEFAULT = new FleetSettings(false, false, false, false, List.of());

    public FleetSettings {
        retainFilters = List.copyOf(retainFilters);
    }
}
