package io.ternmq.jdbc.schema;

import java.util.regex.Pattern;

/** Validates table name prefixes, which are inserted into SQL unquoted. */
public final class SchemaNames {

    private static final Pattern PREFIX = Pattern.compile("[a-z][a-z0-9_]{0,29}");

    private SchemaNames() {}

    public static String checkedPrefix(String prefix) {
        if (!PREFIX.matcher(prefix).matches()) {
            throw new IllegalArgumentException("prefix: '" + prefix
                    + "' (expected: 1 to 30 lower-case letters, digits and underscores, such as tern_)");
        }
        return prefix;
    }
}
