package io.ternmq.cli.text;

import java.util.regex.Pattern;

/** Removes credentials from text that will be shared with third parties. */
public final class Redaction {
    private static final Pattern USER_INFO = Pattern.compile("://[^/\\s]*@");

    /** Matches an HTTP URL with a path or query, which is where a webhook URL carries its secret. */
    private static final Pattern HTTP_PATH = Pattern.compile("(https?://[^/?\\s]++)[/?]\\S+");

    private static final Pattern ASSIGNMENT =
            Pattern.compile("(?i)(password|passwd|pwd|secret|token|credentials|secret-?key|access-?key)=[^&\\s]+");

    private Redaction() {}

    public static String apply(String text) {
        String withoutUsers = USER_INFO.matcher(text).replaceAll("://***@");
        String withoutPaths = HTTP_PATH.matcher(withoutUsers).replaceAll("$1/***");
        return ASSIGNMENT.matcher(withoutPaths).replaceAll("$1=***");
    }
}
