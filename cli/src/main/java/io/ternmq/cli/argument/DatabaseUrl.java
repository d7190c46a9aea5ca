package io.ternmq.cli.argument;

import io.ternmq.cli.terminal.UsageException;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Recognises JDBC URLs. A URL may contain a password, so error messages never include it. */
public final class DatabaseUrl {

    private static final String SCHEME = "jdbc:";
    private static final String POSTGRES = "jdbc:postgresql:";
    private static final String OPTION = "--connect";

    /** Set by the launcher script: the directory for JDBC drivers. */
    private static final String DRIVERS_PROPERTY = "tern.drivers";

    private DatabaseUrl() {}

    public static boolean isJdbc(String address) {
        return address.startsWith(SCHEME);
    }

    /** Returns whether the command line, or else the environment, names a database. */
    public static boolean isSelectedBy(List<String> arguments) {
        String address = System.getenv("TERN_CONNECT");
        for (int i = 0; i < arguments.size(); i++) {
            String argument = arguments.get(i);
            if (argument.equals(OPTION) && i + 1 < arguments.size()) {
                address = arguments.get(i + 1);
            } else if (argument.startsWith(OPTION + "=")) {
                address = argument.substring(OPTION.length() + 1);
            }
        }
        return address != null && isJdbc(address);
    }

    /** @throws UsageException if no driver is installed; the message has the command that fetches one */
    public static void requireDriver(String url) {
        try {
            // Use a dummy URL for PostgreSQL, because its driver logs malformed URLs, including the password. The
            // engine validates the real URL.
            var _ = DriverManager.getDriver(url.startsWith(POSTGRES) ? POSTGRES + "//host/database" : url);
        } catch (SQLException missing) {
            String kind = url.split(":", 3)[1];
            @Nullable String directory = System.getProperty(DRIVERS_PROPERTY);
            String artifact = artifact(kind);
            String place = directory == null ? "the class path" : directory;
            throw new UsageException("no driver for jdbc:" + kind
                    + (artifact == null
                            ? " (expected: jdbc:postgresql, jdbc:mariadb or jdbc:mysql)"
                            : " (expected: the jar of " + artifact + " in " + place
                                    + "). To fetch it, run:\n  mvn dependency:copy -Dartifact=" + artifact
                                    + " -DoutputDirectory='" + (directory == null ? "drivers" : directory) + "'"));
        }
    }

    /** Returns the driver's Maven coordinates, in the version that the tests use. */
    private static @Nullable String artifact(String kind) {
        return switch (kind) {
            case "postgresql" -> "org.postgresql:postgresql:42.7.15";
            case "mariadb" -> "org.mariadb.jdbc:mariadb-java-client:4.0.0";
            case "mysql" -> "com.mysql:mysql-connector-j:26.10.0";
            default -> null;
        };
    }
}
