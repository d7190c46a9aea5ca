package io.ternmq.admin;

import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The span that sent a message, from its W3C Trace Context property. The ids are lowercase hexadecimal. */
public record TraceParent(String traceId, String spanId, boolean isSampled) {

    /** The name of the message property. */
    public static final String PROPERTY = "traceparent";

    private static final Pattern FORMAT = Pattern.compile("(?!ff)(?<version>[0-9a-f]{2})"
            + "-(?!0{32})(?<trace>[0-9a-f]{32})"
            + "-(?!0{16})(?<span>[0-9a-f]{16})"
            + "-(?<flags>[0-9a-f]{2})(?<extension>-.*)?");

    /** Returns empty if the property is missing or invalid, because the standard says to ignore an invalid one. */
    public static Optional<TraceParent> of(Map<String, String> properties) {
        Matcher fields = FORMAT.matcher(properties.getOrDefault(PROPERTY, ""));
        if (!fields.matches() || (fields.group("version").equals("00") && fields.group("extension") != null)) {
            return Optional.empty();
        }
        boolean isSampled = (Integer.parseInt(fields.group("flags"), 16) & 1) != 0;
        return Optional.of(new TraceParent(fields.group("trace"), fields.group("span"), isSampled));
    }
}
