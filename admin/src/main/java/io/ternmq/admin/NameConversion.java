package io.ternmq.admin;

import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One direction of {@link NameEscaping}, for each kind of text that holds names. */
enum NameConversion {
    TO_STORED,
    TO_SHOWN;

    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"([\\w|% -]*)\"");

    String apply(Name.Of kind, String text) {
        return switch (kind) {
            case TOPIC -> this == TO_STORED ? NameEscaping.escape(text) : NameEscaping.unescape(text);
            case GROUP -> this == TO_STORED ? NameEscaping.escapeGroup(text) : NameEscaping.unescapeGroup(text);
            case ANY -> this == TO_STORED ? NameEscaping.escape(text) : NameEscaping.unescapeAny(text);
            case LABELS -> text.indexOf('%') < 0 ? text : LABEL.matcher(text).replaceAll(this::label);
        };
    }

    private String label(MatchResult label) {
        String name = label.group(1);
        Name.Of kind = name.endsWith("group") ? Name.Of.GROUP : name.equals("subject") ? Name.Of.ANY : Name.Of.TOPIC;
        String value = apply(kind, label.group(2));
        return Matcher.quoteReplacement(
                name + "=\"" + value.replace("\\", "\\\\").replace("\"", "\\\"") + '"');
    }

    /** Converts a grant's pattern. A star within a name stays escaped, because it would become a wildcard. */
    String pattern(Grant.Kind kind, String pattern) {
        if (!kind.isEscaped()) {
            return pattern;
        }
        return Stream.of(pattern.split("\\*", -1))
                .map(part -> apply(kind == Grant.Kind.GROUP ? Name.Of.GROUP : Name.Of.TOPIC, part))
                .map(part -> part.replace("*", "%2A"))
                .collect(Collectors.joining("*"));
    }
}
