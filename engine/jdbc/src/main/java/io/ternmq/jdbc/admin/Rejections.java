package io.ternmq.jdbc.admin;

import io.ternmq.BusyException;
import io.ternmq.InvalidRequestException;
import io.ternmq.TernMQException;
import io.ternmq.UnsupportedException;
import io.ternmq.admin.AdminException;
import io.ternmq.jdbc.retention.TopicBlockedException;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Creates the rejections that several admin operations share, with the same codes as on a server. */
final class Rejections {
    private Rejections() {}

    /** Runs an operation, and converts the engine's exceptions. */
    static <T extends @Nullable Object> T translating(Supplier<T> operation) {
        try {
            return operation.get();
        } catch (TernMQException | IllegalArgumentException failure) {
            throw Objects.requireNonNull(of(failure));
        }
    }

    /** Converts one of the engine's exceptions; returns null for any other. */
    static @Nullable AdminException of(RuntimeException failure) {
        String detail = String.valueOf(failure.getMessage());
        if (failure instanceof TernMQException ofEngine) {
            return translate(ofEngine, detail);
        }
        return failure instanceof IllegalArgumentException ? AdminException.invalid(detail) : null;
    }

    private static AdminException translate(TernMQException failure, String detail) {
        if (failure instanceof UnsupportedException) {
            return AdminException.unsupported(detail);
        }
        if (failure instanceof InvalidRequestException) {
            return AdminException.invalid(detail);
        }
        if (failure instanceof TopicBlockedException) {
            return new AdminException(AdminException.Kind.READ_ONLY, AdminException.OVER_QUOTA, detail);
        }
        return failure instanceof BusyException
                ? new AdminException(AdminException.Kind.BUSY, "busy", detail)
                : new AdminException(AdminException.Kind.UNAVAILABLE, "outcome-unknown", detail);
    }

    static AdminException unsupported(String what) {
        return AdminException.unsupported(what + ": only for a server, and the queue is in a database");
    }

    /** Rejects a setting that a database would not enforce, unless it is absent or has its default value. */
    static <T> void requireDefault(String setting, @Nullable T value, T expected) {
        if (value != null && !value.equals(expected)) {
            throw AdminException.unsupported(
                    setting + ": " + value + " (expected: " + expected + ", since the queue is in a database)");
        }
    }

    /** @param kind topic or group */
    static AdminException unknown(String kind, String name) {
        return notFound(kind, kind + ": " + name + " (expected: one that exists)");
    }

    /** @param kind topic, group, message or transaction */
    static AdminException notFound(String kind, String detail) {
        return new AdminException(AdminException.Kind.NOT_FOUND, "unknown-" + kind, detail);
    }
}
