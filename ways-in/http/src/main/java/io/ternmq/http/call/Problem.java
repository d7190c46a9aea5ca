package io.ternmq.http.call;

import io.ternmq.broker.command.Refusal;
import io.ternmq.broker.command.RefusedException;
import io.vertx.core.http.HttpServerResponse;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What went wrong, as RFC 9457 has it, with the field, its value and what was expected where that is known.
 *
 * @param type names the kind of problem; the same for all of a kind
 * @param title the kind in a few words
 * @param status the HTTP status
 * @param detail what happened, for people
 * @param field the parameter or member that is wrong
 * @param value what it was
 * @param expected what it should have been
 */
public record Problem(
        String type,
        String title,
        int status,
        String detail,
        @Nullable String field,
        @Nullable String value,
        @Nullable String expected) {
    /** Of answers that are problems. */
    public static final String MEDIA_TYPE = "application/problem+json";

    /** How every part of the product says what is wrong. */
    private static final Pattern COMPLAINT =
            Pattern.compile("([\\w. -]{1,60}): (.*) \\(expected: (.*)\\)", Pattern.DOTALL);

    private static final String TYPE_PREFIX = "urn:ternmq:problem:";

    /** @return a problem without a field */
    public static Problem of(int status, String kind, String title, String detail) {
        return new Problem(TYPE_PREFIX + kind, title, status, detail, null, null, null);
    }

    /** @return a parameter or member has a value that is not allowed */
    public static Problem wrongValue(String field, String value, String expected) {
        return new Problem(
                TYPE_PREFIX + "invalid",
                "The request is wrong",
                400,
                field + ": " + value + " (expected: " + expected + ")",
                field,
                value,
                expected);
    }

    /** @return the value of a parameter or member; refuses a request without it */
    public static <T> T needed(String field, @Nullable T value, String expected) {
        if (value == null || value.equals("")) {
            throw new ProblemException(wrongValue(field, "missing", expected));
        }
        return value;
    }

    /** @return what a refusal is in HTTP */
    public static Problem of(RefusedException refused) {
        Refusal refusal = refused.refusal();
        String kind = refusal.name().toLowerCase(Locale.ROOT).replace('_', '-');
        String detail = refused.detail().replaceFirst("^queueId: ", "partition: "); // as this API calls it
        Matcher complaint = COMPLAINT.matcher(detail);
        boolean isComplaint = complaint.matches();
        return new Problem(
                TYPE_PREFIX + kind,
                title(refusal.kind()),
                status(refusal),
                detail,
                isComplaint ? complaint.group(1) : null,
                isComplaint ? complaint.group(2) : null,
                isComplaint ? complaint.group(3) : null);
    }

    /** @return whether it is worth to ask again in a moment */
    public boolean passesSoon() {
        return status == 429 || status == 503;
    }

    /** Adds the headers that RFC 9110 asks for with this status. */
    public void putHeaders(HttpServerResponse response) {
        if (passesSoon()) {
            response.putHeader("Retry-After", "1");
        }
        if (status == 401) {
            response.putHeader("WWW-Authenticate", "Bearer");
        }
    }

    private static int status(Refusal refusal) {
        if (refusal == Refusal.TOO_LARGE) {
            return 413;
        }
        if (refusal == Refusal.UNAUTHENTICATED) {
            return 401;
        }
        return switch (refusal.kind()) {
            case INVALID -> 400;
            case FORBIDDEN -> 403;
            case NOT_FOUND -> 404;
            case BUSY -> 429;
            case READ_ONLY, UNAVAILABLE -> 503;
        };
    }

    private static String title(Refusal.Kind kind) {
        return switch (kind) {
            case INVALID -> "The request is wrong";
            case FORBIDDEN -> "That is not allowed";
            case NOT_FOUND -> "There is no such thing";
            case BUSY -> "Too much is to be done; try again in a moment";
            case READ_ONLY -> "Nothing can be written at the moment";
            case UNAVAILABLE -> "The server does not work at the moment";
        };
    }
}
