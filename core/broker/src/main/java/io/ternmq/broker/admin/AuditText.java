package io.ternmq.broker.admin;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Map;

/** Formats an audit log entry as a JSON object with string values. */
public final class AuditText {
    private AuditText() {}

    public static byte[] line(long nowMs, String principal, String action, String subject, Map<String, String> more) {
        StringBuilder json = new StringBuilder(128).append('{');
        field(json, "when", Instant.ofEpochMilli(nowMs).toString());
        field(json, "who", principal);
        field(json, "action", action);
        field(json, "subject", subject);
        more.forEach((name, value) -> field(json, name, value));
        return json.append('}').toString().getBytes(StandardCharsets.UTF_8);
    }

    private static void field(StringBuilder json, String name, String value) {
        if (json.length() > 1) {
            json.append(',');
        }
        quoted(json, name);
        json.append(':');
        quoted(json, value);
    }

    private static void quoted(StringBuilder json, String text) {
        json.append('"');
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '"' || c == '\\') {
                json.append('\\').append(c);
            } else if (c < ' ') {
                json.append(String.format("\\u%04x", (int) c));
            } else {
                json.append(c);
            }
        }
        json.append('"');
    }
}
