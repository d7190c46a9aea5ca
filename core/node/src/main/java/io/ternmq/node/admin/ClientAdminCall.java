package io.ternmq.node.admin;

import io.ternmq.admin.AdminCall;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.Capability;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.protocol.codec.RecordCodec;
import io.ternmq.protocol.remoting.AdminCallRequest;
import io.ternmq.protocol.remoting.AdminCallResponse;
import io.ternmq.protocol.upgrade.FeatureLevel;
import java.lang.reflect.AnnotatedType;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** An admin call that a client, such as the command line, has sent in encoded form. Nothing in it is trusted. */
public final class ClientAdminCall {
    /**
     * The maximum number of encoded values in a request, and separately in each argument. This bounds the heap that
     * decoding takes.
     */
    static final int VALUES_MAX = 10_000;

    private static final Pattern WHO = Pattern.compile("\\P{Cntrl}{1,128}");

    private final AdminCallRequest request;

    private ClientAdminCall(AdminCallRequest request) {
        this.request = request;
    }

    /**
     * Decodes an {@link AdminCallRequest}, but not yet its arguments.
     *
     * @throws IllegalArgumentException if it is malformed
     */
    public static ClientAdminCall parse(byte[] bytes) {
        Object decoded = RecordCodec.decode(bytes, AdminCallRequest.class, VALUES_MAX);
        if (!(decoded instanceof AdminCallRequest request)) {
            throw new IllegalArgumentException("request: null (expected: an admin call)");
        }
        requireContent("request", request);
        return new ClientAdminCall(request);
    }

    /** Returns the operation's name; empty if the client only asks for the server's shards and capabilities. */
    public String operation() {
        return request.operation();
    }

    /**
     * Returns the name that the client reports for itself; empty if the name is too long or contains control
     * characters, and so cannot go into the audit log.
     */
    public String who() {
        return WHO.matcher(request.who()).matches() ? request.who() : "";
    }

    /** Executes the call and returns the encoded {@link AdminCallResponse}, which may hold a rejection. Blocks. */
    public byte[] execute(ServerAdmin admin) {
        byte[] result = {};
        AdminCallResponse.Rejection rejection = null;
        try {
            if (!request.operation().isEmpty()) {
                Object value = decode().applyTo(request.broker().isEmpty() ? admin : admin.shard(request.broker()));
                result = RecordCodec.encode(value);
            }
        } catch (RuntimeException failure) {
            AdminException rejected = AdminThreads.translate(failure);
            rejection = new AdminCallResponse.Rejection(rejected.kind().name(), rejected.code(), rejected.detail());
        }
        List<String> capabilities =
                admin.capabilities().stream().map(Capability::name).toList();
        return RecordCodec.encode(
                new AdminCallResponse(result, rejection, admin.shards(), admin.missingShards(), capabilities));
    }

    private AdminCall decode() {
        if (request.featureLevel() < FeatureLevel.OLDEST_SERVED.number()) {
            // Such a client would reject a whole result over one enum constant that it does not know.
            throw AdminException.invalid("client: a version before 0.5 (expected: 0.5 or later, for administration);"
                    + " upgrade the TernMQ dependency or the command line");
        }
        AdminCall call = new AdminRequest(request.operation(), request.arguments(), ChangeOrder.NO_TOKEN, null)
                .decode((bytes, type) -> RecordCodec.decode(bytes, type, VALUES_MAX));
        AnnotatedType[] types = call.operation().method().getAnnotatedParameterTypes();
        for (int i = 0; i < types.length; i++) {
            requireValue(
                    "argument " + (i + 1) + " of " + request.operation(),
                    call.arguments().get(i),
                    types[i].isAnnotationPresent(Nullable.class));
        }
        return call;
    }

    /**
     * Throws if the value, or anything nested in it, is null where the admin interface does not allow null. The
     * encoding allows null anywhere, and such a null must not reach a shard's thread.
     */
    private static void requireValue(String name, @Nullable Object value, boolean isNullable) {
        if (value != null) {
            requireContent(name, value);
        } else if (!isNullable) {
            throw new IllegalArgumentException(name + ": null (expected: a value)");
        }
    }

    private static void requireContent(String name, Object value) {
        if (value instanceof Collection<?> elements) {
            elements.forEach(element -> requireValue(name, element, false));
        } else if (value instanceof Map<?, ?> map) {
            requireContent(name, map.values());
        } else if (value instanceof Instant time) {
            requireMillis(name, time, time.getEpochSecond());
        } else if (value instanceof Duration duration) {
            requireMillis(name, duration, duration.toSeconds());
        } else if (value instanceof Record) {
            for (RecordComponent component : value.getClass().getRecordComponents()) {
                requireValue(
                        name + ", " + component.getName(),
                        read(value, component),
                        component.getAnnotatedType().isAnnotationPresent(Nullable.class));
            }
        }
    }

    private static void requireMillis(String name, Object time, long seconds) {
        if (Math.abs((double) seconds) >= Long.MAX_VALUE / 1_000.0) {
            throw new IllegalArgumentException(name + ": " + time + " (expected: milliseconds that fit in 64 bits)");
        }
    }

    private static @Nullable Object read(Object record, RecordComponent component) {
        try {
            return component.getAccessor().invoke(record);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(component + " is not accessible", e);
        }
    }
}
