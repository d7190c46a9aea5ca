package io.ternmq.http.call;

import io.ternmq.shard.command.ErrorCode;
import io.ternmq.shard.command.RejectedException;
import io.vertx.core.http.HttpServerResponse;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** An RFC 9457 problem, extended with the invalid field, its value and the expected value where these are known. */
public record Problem(
        String type,
        String title,
        int status,
        String detail,
        @Nullable String field,
        @Nullable String value,
        @Nullable String expected) {
    public static final String MEDIA_TYPE = "application/problem+json";

    /** Matches the project-wide format of validation errors. */
    private static final Pattern VALIDATION_ERROR =
            Pattern.compile("([\\w. -]{1,60}): (.*) \\(expected: (.*)\\)", Pattern.DOTALL);

    private static final String TYPE_PREFIX = "urn:ternmq:problem:";

    public static Problem of(int status, String kind, String title, String detail) {
        return new Problem(TYPE_PREFIX + kind, title, status, detail, null, null, null);
    }

    /** Returns a 400 problem for an invalid parameter or property. */
    public static Problem invalidValue(String field, String value, String expected) {
        return new Problem(
                TYPE_PREFIX + "invalid",
                "Invalid request",
                400,
                field + ": " + value + " (expected: " + expected + ")",
                field,
                value,
                expected);
    }

    /** Returns the value; rejects the request if it is null or empty. */
    public static <T> T require(String field, @Nullable T value, String expected) {
        if (value == null || value.equals("")) {
            throw new ProblemException(invalidValue(field, "missing", expected));
        }
        return value;
    }

    /** Maps a broker rejection to an HTTP problem. */
    public static Problem of(RejectedException rejection) {
        ErrorCode errorCode = rejection.errorCode();
        String kind = errorCode.name().toLowerCase(Locale.ROOT).replace('_', '-');
        String detail =
                rejection.detail().replaceFirst("^queueId: ", "partition: "); // this API calls queues partitions
        Matcher validationError = VALIDATION_ERROR.matcher(detail);
        boolean isValidationError = validationError.matches();
        return new Problem(
                TYPE_PREFIX + kind,
                title(errorCode.kind()),
                status(errorCode),
                detail,
                isValidationError ? validationError.group(1) : null,
                isValidationError ? validationError.group(2) : null,
                isValidationError ? validationError.group(3) : null);
    }

    /** Returns whether the request may succeed if retried shortly. */
    public boolean isRetriable() {
        return status == 429 || status == 503;
    }

    /** Adds the headers that RFC 9110 specifies for this status. */
    public void putHeaders(HttpServerResponse response) {
        if (isRetriable()) {
            response.putHeader("Retry-After", "1");
        }
        if (status == 401) {
            response.putHeader("WWW-Authenticate", "Bearer");
        }
    }

    private static int status(ErrorCode errorCode) {
        if (errorCode == ErrorCode.TOO_LARGE) {
            return 413;
        }
        if (errorCode == ErrorCode.UNAUTHENTICATED) {
            return 401;
        }
        return switch (errorCode.kind()) {
            case INVALID -> 400;
            case FORBIDDEN -> 403;
            case NOT_FOUND -> 404;
            case BUSY -> 429;
            case READ_ONLY, UNAVAILABLE -> 503;
        };
    }

    private static String title(ErrorCode.Kind kind) {
        return switch (kind) {
            case INVALID -> "Invalid request";
            case FORBIDDEN -> "Permission denied";
            case NOT_FOUND -> "Not found";
            case BUSY -> "The server is busy; try again shortly";
            case READ_ONLY -> "The server is temporarily read-only";
            case UNAVAILABLE -> "The server is temporarily unavailable";
        };
    }
}
