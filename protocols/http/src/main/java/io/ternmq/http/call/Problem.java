package io.ternmq.http.call;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.NameEscaping;
import io.ternmq.protocol.request.RejectedException;
import io.vertx.core.http.HttpServerResponse;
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

    /** The error code for a create-only request whose resource already exists. */
    static final String EXISTS = "exists";

    /** Matches the project-wide format of validation errors. */
    private static final Pattern VALIDATION_ERROR =
            Pattern.compile("([\\w. \\[\\]-]{1,60}): (.*) \\(expected: (.*)\\)", Pattern.DOTALL);

    private static final String TYPE_PREFIX = "urn:ternmq:problem:";

    public static Problem of(int status, String kind, String title, String detail) {
        return new Problem(TYPE_PREFIX + kind, title, status, detail, null, null, null);
    }

    public static Problem invalidValue(String field, String value, String expected) {
        return of(400, "invalid", "Invalid request", field, value, expected);
    }

    public static Problem of(int status, String kind, String title, String field, String value, String expected) {
        String detail = field + ": " + value + " (expected: " + expected + ")";
        return new Problem(TYPE_PREFIX + kind, title, status, detail, field, value, expected);
    }

    /** Returns the value; rejects the request if it is null or empty. */
    public static <T> T require(String field, @Nullable T value, String expected) {
        if (value == null || value.equals("")) {
            throw ProblemException.invalid(field, "missing", expected);
        }
        return value;
    }

    public static Problem of(RejectedException rejection) {
        return of(rejection.toAdminException());
    }

    public static Problem of(AdminException rejection) {
        if (rejection.code().equals(AdminException.INTERNAL_ERROR)) {
            return of(500, "failed", "Internal server error", rejection.detail());
        }
        String detail = NameEscaping.unescape(rejection.detail())
                .replaceFirst("^queueId: ", "partition: "); // the REST API calls a queue a partition
        Matcher validationError = VALIDATION_ERROR.matcher(detail);
        boolean isValidationError = validationError.matches();
        return new Problem(
                TYPE_PREFIX + rejection.code(),
                title(rejection),
                status(rejection),
                detail,
                isValidationError ? validationError.group(1) : null,
                isValidationError ? validationError.group(2) : null,
                isValidationError ? validationError.group(3) : null);
    }

    @JsonIgnore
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

    private static int status(AdminException rejection) {
        if (rejection.code().equals(EXISTS)) {
            return 412;
        }
        if (rejection.code().equals(AdminException.OVER_QUOTA)) {
            return 507;
        }
        if (rejection.code().equals("too-large")) {
            return 413;
        }
        if (rejection.code().equals("unauthenticated")) {
            return 401;
        }
        return switch (rejection.kind()) {
            case INVALID -> 400;
            case FORBIDDEN -> 403;
            case NOT_FOUND -> 404;
            case BUSY -> 429;
            case READ_ONLY, UNAVAILABLE -> 503;
        };
    }

    private static String title(AdminException rejection) {
        if (rejection.code().equals(AdminException.SHARD_UNREACHABLE)) {
            return "Part of the cluster is unreachable";
        }
        if (rejection.code().equals(AdminException.OVER_QUOTA)) {
            return "Quota exceeded";
        }
        if (rejection.code().equals(AdminException.PARTLY_DONE)) {
            return "Only part of the cluster applied the change; retry the request";
        }
        return switch (rejection.kind()) {
            case INVALID -> "Invalid request";
            case FORBIDDEN -> "Permission denied";
            case NOT_FOUND -> "Not found";
            case BUSY -> "The server is busy; try again shortly";
            case READ_ONLY -> "The server is temporarily read-only";
            case UNAVAILABLE -> "The server is temporarily unavailable";
        };
    }
}
