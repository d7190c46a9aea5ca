package io.ternmq.http.api;

import com.fasterxml.jackson.core.type.TypeReference;
import io.ternmq.admin.AuditAdmin;
import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.Json;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.Parameter;
import java.io.IOException;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** REST resource for the audit log, which covers all protocols. */
public final class AuditResource {
    private static final Parameter<String> TEXT =
            Parameter.filter("text", "Only entries that contain this text in any letter case, such as a group name.");
    private static final TypeReference<LinkedHashMap<String, Object>> MEMBERS = new TypeReference<>() {};

    private AuditResource() {}

    /** An audit log entry. */
    public record Deed(
            Instant time,
            String who,
            String action,
            String subject,
            Map<String, Object> details,
            @Nullable String broker) {}

    public static List<Operation> operations() {
        return List.of(Operation.get(HttpCall.BASE + "/audit", "Lists audit log entries, newest first.")
                .with(TEXT)
                .returnsPage(
                        Deed.class,
                        (call, admin) ->
                                admin.audit().list(call.get(TEXT), call.page()).map(AuditResource::parseEntry)));
    }

    private static Deed parseEntry(AuditAdmin.Entry entry) {
        try {
            Map<String, Object> members = Json.mapper().readValue(entry.json(), MEMBERS);
            members.remove("when");
            return new Deed(
                    entry.time(),
                    removeText(members, "who"),
                    removeText(members, "action"),
                    removeText(members, "subject"),
                    members,
                    entry.broker());
        } catch (IOException other) {
            return new Deed(entry.time(), "?", "?", "", Map.of(), entry.broker());
        }
    }

    private static String removeText(Map<String, Object> members, String name) {
        return Objects.toString(members.remove(name), "");
    }
}
