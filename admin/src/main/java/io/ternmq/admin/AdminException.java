package io.ternmq.admin;

import java.time.Instant;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A rejected admin operation. This is an expected result, so it has no stack trace. */
public final class AdminException extends RuntimeException {
    /** The error code used when an operation needs a shard that has no reachable leader. */
    public static final String SHARD_UNREACHABLE = "shard-silent";

    /** The code of a request that the caller's quota forbids. */
    public static final String OVER_QUOTA = "over-quota";

    /** The error code used when only some shards have applied a change. */
    public static final String PARTLY_DONE = "partly-done";

    /** The code of a request or document that is wrong in itself, whatever the queue holds. */
    public static final String INVALID_VALUE = "invalid";

    /** The code of a deletion that is only for something unused. */
    public static final String IN_USE = "in-use";

    /** The error code used when the server hit a bug. The server has logged the details. */
    public static final String INTERNAL_ERROR = "internal-error";

    private static final long serialVersionUID = 1L;

    private final Kind kind;
    private final String code;

    public enum Kind {
        INVALID,
        FORBIDDEN,
        NOT_FOUND,
        /** Retry shortly. */
        BUSY,
        /** Reads still work, but changes fail until an operator intervenes. */
        READ_ONLY,
        /** Retry later. A change may have taken effect. */
        UNAVAILABLE
    }

    /**
     * @param code a stable name in lower case with hyphens, such as {@code unknown-topic}
     * @param detail in the form {@code name: value (expected: ...)}
     */
    public AdminException(Kind kind, String code, String detail) {
        super(detail, null, false, false);
        this.kind = kind;
        this.code = code;
    }

    public static AdminException invalid(String detail) {
        return new AdminException(Kind.INVALID, "illegal", detail);
    }

    /** Returns the rejection of one field of a request or a document. */
    public static AdminException invalidValue(String field, Object value, String expected) {
        return new AdminException(Kind.INVALID, INVALID_VALUE, field + ": " + value + " (expected: " + expected + ")");
    }

    /** Returns a field's value, or throws if it is null or empty. */
    public static <T> T require(String field, @Nullable T value, String expected) {
        if (value == null || value.equals("")) {
            throw invalidValue(field, "missing", expected);
        }
        return value;
    }

    public static AdminException groupInUse(String group, Instant unusedSince) {
        return new AdminException(
                Kind.INVALID,
                IN_USE,
                "group: '" + group + "' (expected: one that has been unused since " + unusedSince + ")");
    }

    public static AdminException invalidCursor(String cursor) {
        return invalid("cursor: " + cursor + " (expected: the 'next' value of the previous page)");
    }

    /** Returns the exception for an operation that needs a {@link Capability} which the engine lacks. */
    public static AdminException unsupported(String detail) {
        return new AdminException(Kind.INVALID, "unsupported", detail);
    }

    /** Returns the result of a lookup; empty if it is rejected with {@link Kind#NOT_FOUND}. */
    public static <T> Optional<T> ifFound(Supplier<T> lookup) {
        try {
            return Optional.of(lookup.get());
        } catch (AdminException rejection) {
            if (rejection.kind != Kind.NOT_FOUND) {
                throw rejection;
            }
            return Optional.empty();
        }
    }

    /** Returns the result of a call; empty if the engine, or the server's version, lacks the operation. */
    public static <T> Optional<T> ifSupported(Supplier<T> call) {
        try {
            return Optional.of(call.get());
        } catch (AdminException rejection) {
            if (!rejection.isUnsupported()) {
                throw rejection;
            }
            return Optional.empty();
        }
    }

    /** Runs a change, and returns false if it is rejected with {@link Kind#NOT_FOUND}. */
    public static boolean runIfFound(Runnable change) {
        Supplier<Boolean> run = () -> {
            change.run();
            return true;
        };
        return ifFound(run).isPresent();
    }

    public Kind kind() {
        return kind;
    }

    /** Returns whether the engine, or the server's version, lacks the operation. */
    public boolean isUnsupported() {
        return code.equals("unsupported");
    }

    public boolean isTransient() {
        return kind == Kind.BUSY || kind == Kind.UNAVAILABLE;
    }

    public String code() {
        return code;
    }

    public String detail() {
        return String.valueOf(getMessage());
    }
}
