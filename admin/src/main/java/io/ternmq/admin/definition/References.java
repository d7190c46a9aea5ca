package io.ternmq.admin.definition;

import io.ternmq.admin.AdminException;
import java.io.IOException;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Resolves <code>${env:NAME}</code> and <code>${file:PATH}</code>, each with an optional <code>:-default</code>, anywhere
 * in a value. A second dollar sign before it makes a reference plain text.
 */
public final class References {

    /** For a request. A server must neither read its own files or variables for a caller, nor store a reference. */
    public static final References REJECTED = new References(null, null);

    /** In these fields, other text that begins like a reference is common, as in a template or an MQTT grant. */
    private static final Set<String> FREE_TEXT =
            Set.of("body", "properties", "key", "keys", "tag", "orderingKey", "pattern", "keyword");

    private static final Pattern START = Pattern.compile("\\$(\\$?)\\{(env:|file:)?");
    private static final Pattern ONLY_REFERENCE = Pattern.compile("\\$\\{(env|file):[^}]*}");
    private static final String DEFAULT = ":-";
    private static final String FORMS = "${env:NAME} or ${file:PATH}";

    /** Several references in a value could otherwise multiply a large file. */
    private static final int VALUE_CHARS_MAX = 1 << 20;

    private final @Nullable Lookup variables;
    private final @Nullable Lookup files;

    /** Finds a variable or a file. */
    public interface Lookup {
        /** Returns null if there is none of this name. */
        @Nullable
        String find(String name) throws IOException;
    }

    private References(@Nullable Lookup variables, @Nullable Lookup files) {
        this.variables = variables;
        this.files = files;
    }

    public static References of(Lookup variables, Lookup files) {
        return new References(variables, files);
    }

    /** Returns the text that {@link #resolve} turns into this one. */
    static String escape(String field, String text) {
        return FREE_TEXT.contains(field)
                ? text.replace("${env:", "$${env:").replace("${file:", "$${file:")
                : text.replace("${", "$${");
    }

    /** A file is shared, so it must not hold a user's credential, not even as a default. Empty text removes one. */
    void requireNoCredential(String path, String text) {
        if (variables != null
                && !text.isEmpty()
                && (!ONLY_REFERENCE.matcher(text).matches() || text.contains(DEFAULT))) {
            throw AdminException.invalidValue(path, "not shown", FORMS + ", without a default");
        }
    }

    /** No error shows the text, which may contain a secret. */
    String resolve(String path, String field, String text) {
        Matcher start = START.matcher(text);
        var resolved = new StringBuilder();
        int at = 0;
        while (start.find(at)) {
            resolved.append(text, at, start.start());
            String source = start.group(2);
            at = start.end();
            if (source == null && FREE_TEXT.contains(field)) {
                resolved.append(start.group());
            } else if (!start.group(1).isEmpty()) {
                resolved.append(text, start.start() + 1, at);
            } else {
                int end = text.indexOf('}', at);
                if (source == null || end < 0) {
                    throw AdminException.invalidValue(path, "text with ${", FORMS + ", or $${ for the text itself");
                }
                resolved.append(value(path, source, text.substring(at, end)));
                at = end + 1;
            }
            if (resolved.length() > VALUE_CHARS_MAX) {
                throw AdminException.invalidValue(path, "too long", "at most " + VALUE_CHARS_MAX + " characters");
            }
        }
        return at == 0 ? text : resolved.append(text, at, text.length()).toString();
    }

    private String value(String path, String source, String reference) {
        Lookup lookup = source.equals("env:") ? variables : files;
        if (lookup == null) {
            throw AdminException.invalidValue(path, "a reference", "the value; references are resolved only in files");
        } else if (reference.contains("${")) {
            throw AdminException.invalidValue(path, "a reference within a reference", "one of them");
        }
        String[] nameAndDefault = reference.split(DEFAULT, 2);
        String shown = "${" + source + nameAndDefault[0] + "}";
        String value;
        try {
            value = lookup.find(nameAndDefault[0].strip());
        } catch (IOException unreadable) {
            throw AdminException.invalidValue(path, shown + ": " + unreadable.getMessage(), "a readable file");
        }
        if (value != null && !value.isBlank()) {
            return withoutLastLineBreaks(value);
        } else if (nameAndDefault.length == 1) { // an empty value would remove a secret or an attribute
            throw AdminException.invalidValue(path, shown + " is not set, or empty", "a value");
        }
        return nameAndDefault[1];
    }

    private static String withoutLastLineBreaks(String value) {
        int end = value.length();
        while (value.charAt(end - 1) == '\n' || value.charAt(end - 1) == '\r') {
            end--;
        }
        return value.substring(0, end);
    }
}
