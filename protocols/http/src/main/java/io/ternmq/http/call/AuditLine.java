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

    static AuditLine of(Operation.Deed audit, HttpCall httpCall, String outcome) {
        Map<String, Object> requestFields = requestFields(httpCall);
        String pathValue = httpCall.optionalPath(audit.subject());
        String subject = pathValue == null ? Objects.toString(requestFields.remove(audit.subject()), "") : pathValue;

        Map<String, Object> members = new LinkedHashMap<>();
        members.put("when", Instant.ofEpochMilli(httpCall.timeMs()).toString());
        members.put("who", httpCall.callerName().isEmpty() ? "http" : httpCall.callerName());
        members.put("action", audit.action());
        members.put("subject", subject);
        members.put("from", httpCall.origin().addressText());
        members.put("outcome", outcome);
        if (audit.isDetailed()) {
            requestFields.forEach(members::putIfAbsent);
        }
        return new AuditLine(audit.action(), subject, members);
    }

    /** Returns the short top-level fields of the request body. */
    private static Map<String, Object> requestFields(HttpCall httpCall) {
        Map<String, Object> requestFields = new LinkedHashMap<>();
        if (httpCall.body().length() > 0 && httpCall.body().length() <= BODY_BYTES_MAX) {
            try {
                JsonNode body = Json.tree(httpCall.bodyBytes());
                body.properties().forEach(member -> {
                    if (member.getKey().equals(MESSAGE)) {
                        return;
                    }
                    String text = member.getValue().isTextual()
                            ? member.getValue().textValue()
                            : new String(Json.bytes(member.getValue()), StandardCharsets.UTF_8);
                    if (text.length() <= VALUE_CHARS_MAX) {
                        requestFields.put(member.getKey(), text);
                    }
                });
            } catch (IOException invalidJson) {
                return requestFields; // the request was rejected, which the outcome records
            }
        }
        return requestFields;
    }

    byte[] bytes() {
        return Json.bytes(members);
    }
}
