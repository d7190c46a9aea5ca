package io.ternmq.mqtt;

import io.ternmq.mqtt.connection.MqttConnectionLimits;
import io.ternmq.mqtt.session.FleetSettings;
import io.ternmq.mqtt.session.SessionLimits;
import io.ternmq.pubsub.TopicRules;
import io.ternmq.tls.ServerTls;
import java.util.List;

/**
 * Configuration of the MQTT server.
 *
 * @param ports the ports; 0 picks a free one
 * @param fallsBackToFreePort whether to fall back to a free port if one is in use, as for ports that were not configured explicitly
 * @param topics where MQTT topics are stored
 */
public record MqttSettings(
        String host,
        List<Integer> ports,
        boolean fallsBackToFreePort,
        ServerTls tls,
        MqttConnectionLimits connections,
        SessionLimits sessions,
        TopicRules topics,
        FleetSettings fleet) {
    public MqttSettings {
        ports = List.copyOf(ports);
    }
}
