package io.ternmq.cli.client;

import io.ternmq.TernMQException;
import io.ternmq.client.admin.SystemNames;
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

    public static final String TOPIC = SystemNames.AUDIT_TOPIC;

    private final AdminConnection adminConnection;
    private final EpochClock clock;

    public AuditTrail(AdminConnection adminConnection, EpochClock clock) {
        this.adminConnection = adminConnection;
        this.clock = clock;
    }

    /**
     * Records a completed action.
     *
     * @param action the command, such as {@code dlq purge}
     * @param subject the affected group or topic
     * @return a one-line error; empty on success
     */
    public Optional<String> record(String action, String subject, Map<String, ?> details) {
        Map<String, Object> line = new LinkedHashMap<>();
        line.put("when", Instant.ofEpochMilli(clock.time()).toString());
        line.put("who", principal());
        line.put("action", action);
        line.put("subject", subject);
        line.putAll(details);
        Map<String, String> properties =
                Map.of(PropertyNames.KEYS, subject, PropertyNames.TAGS, action.replace(' ', '-'));
        try {
            var topicAdminClient = new TopicAdminClient(adminConnection);
            if (topicAdminClient.find(TOPIC).isEmpty()) {
                topicAdminClient.put(TOPIC, 1);
            }
            byte[] body = JsonText.line(line).getBytes(StandardCharsets.UTF_8);
            new MessageSender(adminConnection, TOPIC).send(new CliMessage(TOPIC, properties, body));
            return Optional.empty();
        } catch (TernMQException failure) {
            return Optional.of(
                    "the command succeeded, but was not recorded in topic " + TOPIC + ": " + failure.getMessage());
        }
    }

    /** Under sudo, returns the invoking user. */
    private static String principal() {
        String user = System.getenv().getOrDefault("SUDO_USER", System.getProperty("user.name", "?"));
        return user + "@" + ThisHost.name();
    }
}
