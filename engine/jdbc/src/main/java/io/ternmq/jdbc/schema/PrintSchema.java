package io.ternmq.jdbc.schema;

import io.ternmq.jdbc.sql.Dialect;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

/** Prints the schema for a DBA: {@code java -jar ternmq-jdbc.jar schema postgresql --prefix tern_}. Needs nothing but this jar. */
public final class PrintSchema {

    private static final String USAGE =
            "usage: java -jar ternmq-jdbc.jar schema postgresql|mysql [--prefix tern_] [--from "
                    + "VERSION]\n  prints the statements that create the tables of TernMQ; mysql is also for "
                    + "MariaDB";

    private PrintSchema() {}

    public static void main(String[] args) {
        PrintStream out = new PrintStream(System.out, true, StandardCharsets.UTF_8);
        try {
            out.print(script(args));
        } catch (IllegalArgumentException e) {
            System.err.println(e.getMessage());
            System.err.println(USAGE);
            System.exit(2);
        }
    }

    /**
     * Returns the SQL script for the command-line arguments.
     *
     * @throws IllegalArgumentException if the arguments are invalid
     */
    public static String script(String... args) {
        if (args.length < 2 || !args[0].equals("schema") || !SchemaScripts.FAMILIES.contains(args[1])) {
            throw new IllegalArgumentException("arguments: '" + String.join(" ", args)
                    + "' (expected: schema and one of " + SchemaScripts.FAMILIES + ")");
        }
        String prefix = Dialect.PREFIX;
        int from = 0;
        for (int i = 2; i < args.length; i += 2) {
            String value = i + 1 < args.length ? args[i + 1] : "";
            switch (args[i]) {
                case "--prefix" -> prefix = SchemaNames.checkedPrefix(value);
                case "--from" -> from = version(value);
                default ->
                    throw new IllegalArgumentException("argument: '" + args[i] + "' (expected: --prefix or --from)");
            }
        }
        String family = args[1];
        StringBuilder script = new StringBuilder("-- liquibase formatted sql\n\n");
        for (int version = from + 1; version <= SchemaScripts.NEWEST; version++) {
            int number = 0;
            for (String statement : SchemaScripts.statements(family, version, prefix)) {
                script.append(changeSet(prefix + version + '-' + ++number, statement))
                        .append("\n\n");
            }
        }
        return script.toString();
    }

    private static int version(String text) {
        try {
            return Math.max(0, Integer.parseInt(text));
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("--from: '" + text + "' (expected: a version, such as 1)", e);
        }
    }

    /**
     * Formats a statement so that the same script works with the databases' command-line clients, Flyway and
     * Liquibase. The clients and Flyway need {@code DELIMITER} lines around a procedure, while Liquibase must skip
     * those lines. Directives tell Liquibase to skip them; to the clients and Flyway, the directives are plain
     * comments.
     */
    private static String changeSet(String id, String statement) {
        String header = "-- changeset ternmq:" + id;
        if (!statement.contains("CREATE PROCEDURE")) {
            return header + " splitStatements:false\n" + statement;
        }
        return header + " splitStatements:false\n-- ignoreLines:1\nDELIMITER $$\n"
                + statement.substring(0, statement.length() - 1) + "\n-- ignoreLines:2\n$$\nDELIMITER ;";
    }
}
