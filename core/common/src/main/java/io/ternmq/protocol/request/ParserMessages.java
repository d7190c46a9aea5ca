package io.ternmq.protocol.request;

import java.util.regex.Pattern;

/** Prepares the JSON parser's error messages for the author of the document. */
public final class ParserMessages {
    private static final Pattern ADVICE = Pattern.compile(": enable `\\w+\\.\\w+` to allow"
            + "| \\(not recognized as one since Feature [^)]*\\)"
            + "|Source: REDACTED \\([^)]*\\); ");

    private ParserMessages() {}

    /** Removes the hints at Jackson's features, because a user cannot change those. */
    public static String withoutAdvice(String message) {
        return ADVICE.matcher(message).replaceAll("");
    }
}
