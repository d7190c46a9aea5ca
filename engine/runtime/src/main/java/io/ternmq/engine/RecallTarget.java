package io.ternmq.engine;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ternmq.InvalidRequestException;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The delayed message that a recall handle names. Applications store handles, and {@code tern copy} moves their messages
 * to other engines, so every engine reads every form:
 * <pre>
 *   DUE ID                                  an embedded queue
 *   *DUE ID                                 a server, before the send
 *   Base64 of "v1 TOPIC BROKER DUE ID"      a server
 *   SEQ[/TRANSACTION] PARTITION DUE ID      a database, which has a digest in place of a long id
 * </pre>
 *
 * @param dueMs in epoch milliseconds, by the clock of the engine that has issued the handle
 * @param broker the broker that has stored the message; empty unless the handle names one
 */
public record RecallTarget(long dueMs, String id, String broker) {
    private static final Pattern OF_DATABASE =
            Pattern.compile("(\\d{1,18})(?:/\\d+)? -?\\d{1,9} (-?\\d{1,18}) (.*)", Pattern.DOTALL);
    private static final Pattern PLAIN = Pattern.compile("\\*?(-?\\d{1,19}) (.*)", Pattern.DOTALL);
    private static final Pattern OF_SERVER = Pattern.compile("\\S+ \\S+ (\\S+) (-?\\d{1,19}) (.*)", Pattern.DOTALL);

    /** @throws InvalidRequestException if no engine has issued such a handle */
    public static RecallTarget of(String handle) {
        try {
            return ofDatabase(handle)
                    .or(() -> match(PLAIN, handle)
                            .map(fields -> new RecallTarget(Long.parseLong(fields.group(1)), fields.group(2), "")))
                    .or(() -> match(OF_SERVER, new String(Base64.getUrlDecoder().decode(handle), UTF_8))
                            .map(fields -> new RecallTarget(
                                    Long.parseLong(fields.group(2)), fields.group(3), fields.group(1))))
                    .orElseThrow(() -> new InvalidRequestException(malformed(handle)));
        } catch (IllegalArgumentException notBase64OrNumber) {
            throw new InvalidRequestException(malformed(handle), notBase64OrNumber);
        }
    }

    public static boolean isOfDatabase(String handle) {
        return ofDatabase(handle).isPresent();
    }

    /** An embedded queue's id can begin with two numbers. Its due time is then the first of three, and the largest. */
    private static Optional<RecallTarget> ofDatabase(String handle) {
        return match(OF_DATABASE, handle)
                .filter(fields -> Long.parseLong(fields.group(1)) <= Math.abs(Long.parseLong(fields.group(2))))
                .map(fields -> new RecallTarget(Long.parseLong(fields.group(2)), fields.group(3), ""));
    }

    private static Optional<Matcher> match(Pattern form, String text) {
        return Optional.of(form.matcher(text)).filter(Matcher::matches);
    }

    private static String malformed(String handle) {
        return "handle: '" + handle + "' (expected: one of a receipt)";
    }
}
