package io.ternmq.http.api;

import com.fasterxml.jackson.core.type.TypeReference;
import io.ternmq.http.call.Call;
import io.ternmq.http.call.Json;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.Parameter;
import io.ternmq.http.call.Shape;
import java.io.IOException;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** REST resource for the audit log, which covers all protocols. */
public final class AuditResource {
    private static final Parameter<String> TEXT =
            Parameter.text("text", "Only entries that contain this text, such as a group name.");
    private static final TypeReference<LinkedHashMap<String, Object>> MEMBERS = new TypeReference<>() {};

    private AuditResource() {}

    /**
     * An audit log entry.
     *
     * @param who the user name, authenticated or as reported by the client
     * @param action such as {@code group reset}
     * @param subject the affected topic or group
     * @param details further fields, such as origin and outcome
     */
    public record Deed(Instant time, String who, String action, String subject, Map<String, Object> details) {}

    public static List<Operation> operations() {
        return List.of(Operation.get(Call.BASE + "/audit", "Lists audit log entries, newest first.")
                .with(TEXT, Call.CURSOR, Call.LIMIT)
                .answers(Shape.page(Deed.class), call -> {
                    String text = call.get(TEXT);
                    var page = call.page();
                    call.answerPage(
                            desk -> desk.audit().list(text, page).map(line -> deed(line.body(), line.stored())));
                }));
    }

    private static Deed deed(byte[] line, Instant stored) {
        try {
            Map<String, Object> members = Json.mapper().readValue(line, MEMBERS);
            members.remove("when");
            return new Deed(stored, take(members, "who"), take(members, "action"), take(members, "subject"), members);
        } catch (IOException other) {
            return new Deed(stored, "?", "?", "", Map.of());
        }
    }

    private static String take(Map<String, Object> members, String name) {
        return Objects.toString(members.remove(name), "");
    }
}
