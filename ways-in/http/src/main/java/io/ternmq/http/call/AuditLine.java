package io.ternmq.http.call;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/**
 * An audit log entry for an HTTP request.
 *
 * @param members all fields of the entry, by name
 */
record AuditLine(String action, String subject, Map<String, Object> members) {
    private static final int VALUE_CHARS_MAX = 200;
    private static final int BODY_BYTES_MAX = 64 * 1024;
    /** Message bodies are never written to the audit log. */
    private static final String MESSAGE = "body";

    static AuditLine of(Operation.Deed deed, Call call, String outcome) {
        Map<String, Object> wanted = wanted(call);
        String part = call.part(deed.subject());
        String subject = part == null ? Objects.toString(wanted.remove(deed.subject()), "") : part;

        Map<String, Object> members = new LinkedHashMap<>();
        members.put("when", Instant.ofEpochMilli(call.timeMs()).toString());
        members.put("who", call.who().isEmpty() ? "http" : call.who());
        members.put("action", deed.action());
        members.put("subject", subject);
        members.put("from", call.origin().addressText());
        members.put("outcome", outcome);
        if (deed.isDetailed()) {
            wanted.forEach(members::putIfAbsent);
        }
        return new AuditLine(deed.action(), subject, members);
    }

    /** Returns the short top-level fields of the request body. */
    private static Map<String, Object> wanted(Call call) {
        Map<String, Object> wanted = new LinkedHashMap<>();
        if (call.body().length() > 0 && call.body().length() <= BODY_BYTES_MAX) {
            try {
                JsonNode body = Json.tree(call.bodyBytes());
                body.properties().forEach(member -> {
                    if (member.getKey().equals(MESSAGE)) {
                        return;
                    }
                    String text = member.getValue().isTextual()
                            ? member.getValue().textValue()
                            : new String(Json.bytes(member.getValue()), StandardCharsets.UTF_8);
                    if (text.length() <= VALUE_CHARS_MAX) {
                        wanted.put(member.getKey(), text);
                    }
                });
            } catch (IOException noJson) {
                return wanted; // the request was rejected, which the outcome records
            }
        }
        return wanted;
    }

    byte[] bytes() {
        return Json.bytes(members);
    }
}
