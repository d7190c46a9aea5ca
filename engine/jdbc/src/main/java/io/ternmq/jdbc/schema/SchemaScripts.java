package io.ternmq.jdbc.schema;

import io.ternmq.jdbc.sql.Dialect;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** The schema migration scripts, one per version and database family. Migrations are additive only. */
final class SchemaScripts {

    /** The schema version that this engine needs. Newer schemas are accepted. */
    static final int REQUIRED = 3;

    /** Only {@link SendRoutine} needs more than {@link #REQUIRED}. */
    static final int NEWEST = 4;

    static final List<String> FAMILIES = List.of("mysql", "postgresql");

    /** Placeholder for the log table number; a statement that contains it is repeated for each table. */
    private static final String LOG_NUMBER = "${n}";

    private SchemaScripts() {}

    /**
     * Returns the statements that migrate to a version from the previous one, each with its preceding comment.
     *
     * @param family one of {@link #FAMILIES}
     * @param version 1 or more
     */
    static List<String> statements(String family, int version, String prefix) {
        List<String> statements = new ArrayList<>();
        for (String text : read(family + '-' + version + ".sql").split("\n\n", -1)) {
            String statement = text.strip().replace(Dialect.PREFIX, prefix);
            if (isComment(statement)) {
                continue;
            }
            if (statement.contains(LOG_NUMBER)) {
                for (int i = 0; i < Dialect.LOG_TABLES; i++) {
                    statements.add(statement.replace(LOG_NUMBER, Integer.toString(i)));
                }
            } else {
                statements.add(statement);
            }
        }
        return statements;
    }

    private static boolean isComment(String statement) {
        return statement.lines().allMatch(line -> line.startsWith("--"));
    }

    private static String read(String name) {
        try (InputStream script = SchemaScripts.class.getResourceAsStream(name)) {
            if (script == null) {
                throw new IllegalStateException("script " + name + " is missing from the jar of ternmq-jdbc");
            }
            return new String(script.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
