package io.ternmq.server.client;

import io.ternmq.TernMQException;
import io.ternmq.client.admin.OwnNames;
import io.ternmq.client.json.JsonText;
import io.ternmq.protocol.message.PropertyNames;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.agrona.concurrent.EpochClock;

/**
 * Writes the audit log as messages in a dedicated topic, so that the server stores it like any other data. Each body
 * is a JSON object: when (ISO 8601, UTC), who (user@host), action, subject (a group or a topic), and action-specific
 * details.
 */
public final class AuditTrail {

    public static final String TOPIC = OwnNames.AUDIT_TOPIC;

    private final Servers servers;
    private final EpochClock clock;

    public AuditTrail(Servers servers, EpochClock clock) {
        this.servers = servers;
        this.clock = clock;
    }

    /**
     * Records a completed action.
     *
     * @param action the command, such as {@code dlq purge}
     * @param subject the affected group or topic
     * @return a one-line error; empty on success
     */
    public Optional<String> note(String action, String subject, Map<String, ?> more) {
        Map<String, Object> line = new LinkedHashMap<>();
        line.put("when", Instant.ofEpochMilli(clock.time()).toString());
        line.put("who", who());
        line.put("action", action);
        line.put("subject", subject);
        line.putAll(more);
        Map<String, String> properties =
                Map.of(PropertyNames.KEYS, subject, PropertyNames.TAGS, action.replace(' ', '-'));
        try {
            var topics = new Topics(servers);
            if (topics.find(TOPIC).isEmpty()) {
                topics.put(TOPIC, 1);
            }
            byte[] body = JsonText.line(line).getBytes(StandardCharsets.UTF_8);
            new MessageSender(servers, TOPIC).send(new OutgoingMessage(TOPIC, properties, body));
            return Optional.empty();
        } catch (TernMQException notNoted) {
            return Optional.of("the command succeeded, but was not recorded in topic " + TOPIC + ": " + notNoted.getMessage());
        }
    }

    /** Under sudo, returns the invoking user. */
    private static String who() {
        String user = System.getenv().getOrDefault("SUDO_USER", System.getProperty("user.name", "?"));
        return user + "@" + ThisHost.name();
    }
}
