package io.ternmq.node.admin;

import io.ternmq.admin.AdminCall;
import io.ternmq.admin.Audited;
import io.ternmq.admin.EscapingAdmin;
import io.ternmq.admin.NameEscaping;
import io.ternmq.broker.admin.AuditText;
import io.ternmq.broker.request.Client;
import io.ternmq.node.LocalShard;
import io.ternmq.node.ServiceRequest;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.request.Callback;
import io.ternmq.shard.timer.RecallHandle;
import java.lang.reflect.RecordComponent;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Appends an entry to the audit log of a shard. Only nodes send it. */
public record AuditRequest(String action, String subject, String who, Map<String, String> details)
        implements ServiceRequest<Boolean, AdminDispatcher.Server> {
    private static final int TEXT_CHARS_MAX = 500;
    private static final int VALUE_CHARS_MAX = 200;
    private static final int RESULT_CHARS_MAX = 100_000;
    private static final String SUBJECT = "subject";
    private static final String ACTION = "action";

    /**
     * Builds the audit entry for a call. The operation's {@link Audited} annotation selects the parameters to record.
     */
    static AuditRequest of(
            AdminCall call, Audited audited, AdminCaller caller, @Nullable String broker, String outcome) {
        Map<String, String> values = new LinkedHashMap<>();
        add(values, "broker", broker);
        String[] names = audited.parameters();
        List<@Nullable Object> arguments = EscapingAdmin.unescapedCall(call).arguments();
        for (int i = 0; i < Math.min(names.length, arguments.size()); i++) {
            Object argument = arguments.get(i);
            if (names[i].equals("*") && argument instanceof Record components) {
                addComponents(values, components);
            } else if (names[i].equals("handle") && argument instanceof String handle) {
                addTimer(values, handle);
            } else if (!names[i].isEmpty()) {
                add(values, names[i], argument);
            }
        }
        String subject = Objects.requireNonNullElse(values.remove(values.containsKey(SUBJECT) ? SUBJECT : "name"), "");
        String action = values.containsKey(ACTION) ? audited.value() + " " + values.remove(ACTION) : audited.value();
        HostAddress from = caller.address();
        Map<String, String> details = new LinkedHashMap<>();
        details.put("from", from.port() == 0 ? ip(from) : from.toString());
        details.put("outcome", shorten(NameEscaping.unescape(outcome), TEXT_CHARS_MAX));
        values.forEach((name, value) -> details.putIfAbsent(name, shorten(value, VALUE_CHARS_MAX)));
        return new AuditRequest(action, shorten(subject, TEXT_CHARS_MAX), caller.name(), details);
    }

    /** Builds the entry for something that no call has caused directly. */
    public static AuditRequest ofServer(String action, String subject, String outcome) {
        return new AuditRequest(
                action,
                shorten(subject, TEXT_CHARS_MAX),
                AdminCaller.OWNER.name(),
                Map.of("outcome", shorten(outcome, TEXT_CHARS_MAX)));
    }

    /** Adds the operation's result. Its values may be long, because a cut list of offsets could not undo a reset. */
    AuditRequest withResult(Audited audited, @Nullable Object result) {
        if (result == null || audited.result().isEmpty()) {
            return this;
        }
        Map<String, String> all = new LinkedHashMap<>(details);
        Map<String, String> added = result instanceof Audited.Result detailed
                ? detailed.auditDetails()
                : Map.of(audited.result(), result.toString());
        added.forEach((name, value) -> all.put(name, shorten(value, RESULT_CHARS_MAX)));
        return new AuditRequest(action, subject, who, all);
    }

    private static String shorten(String text, int charsMax) {
        return text.length() <= charsMax ? text : text.substring(0, charsMax) + "...";
    }

    static String ip(HostAddress address) {
        return address.toSocketAddress().getAddress().getHostAddress();
    }

    /** A server's handle is in Base64, where nobody would find the topic or the message's id. */
    private static void addTimer(Map<String, String> values, String handle) {
        RecallHandle decoded = RecallHandle.decode(handle);
        values.put(
                SUBJECT,
                decoded == null ? handle : NameEscaping.unescape(decoded.key().topic()));
        add(values, "id", decoded == null ? null : decoded.key().uniqueKey());
    }

    private static void addComponents(Map<String, String> values, Record components) {
        for (RecordComponent component : components.getClass().getRecordComponents()) {
            try {
                add(values, component.getName(), component.getAccessor().invoke(components));
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException(component + " is not accessible", e);
            }
        }
    }

    /**
     * Of a message body, only the size is written to the audit log. A Java record that holds a secret must omit the
     * secret from {@code toString}.
     */
    private static void add(Map<String, String> values, String name, @Nullable Object value) {
        if (value instanceof Enum<?> constant) {
            values.putIfAbsent(name, constant.name().toLowerCase(Locale.ROOT).replace('_', '-'));
        } else if (value instanceof byte[] body && name.equals("body")) {
            values.putIfAbsent(name, body.length + " bytes");
        } else if (value != null && !(value instanceof byte[])) {
            values.putIfAbsent(name, value.toString());
        }
    }

    @Override
    public void executeOn(AdminDispatcher.Server leader, Client client, Callback<Boolean> callback) {
        client.principal().requireAdmin();
        leader.serve(client, callback, server -> appendTo(server.shard()));
    }

    public byte[] line(long nowMs) {
        return AuditText.line(nowMs, who, action, subject, details);
    }

    public boolean appendTo(LocalShard shard) {
        return shard.adminExecutor().callAs(Principal.OWNER, service -> {
            service.appendAudit(action, subject, who, details);
            return true;
        });
    }
}
