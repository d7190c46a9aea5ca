package io.ternmq.jdbc.server;

import io.ternmq.fixtures.SearchPath;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.opentest4j.TestAbortedException;

/** Databases that tests start for themselves, from programs that are on the machine. */
public enum DatabaseKind {
    /** PostgreSQL, as Debian's package {@code postgresql} or others have it. */
    POSTGRESQL("postgres", "Debian's package postgresql"),

    /** MariaDB, as Debian's package {@code mariadb-server-core} or others have it. */
    MARIADB("mariadbd", "Debian's package mariadb-server-core"),

    /** MySQL itself, which Debian has not: from conda-forge, in the folder that the variable MYSQL_HOME names. */
    MYSQL("mysqld", "conda-forge's package mysql-server, and the variable MYSQL_HOME"),

    /** PostgreSQL behind PgBouncer in transaction mode, with default settings otherwise. */
    PGBOUNCER("pgbouncer", "Debian's package pgbouncer");

    private static final String CI = "CI";

    private final String program;
    private final String origin;

    DatabaseKind(String program, String origin) {
        this.program = program;
        this.origin = origin;
    }

    /**
     * Whether it speaks PostgreSQL's SQL.
     *
     * @return false for MariaDB and MySQL
     */
    public boolean isPostgres() {
        return this == POSTGRESQL || this == PGBOUNCER;
    }

    /**
     * Whether it can be started here.
     *
     * @return false when its programs are not found
     */
    public boolean isInstalled() {
        return folder().isPresent() && (this != PGBOUNCER || POSTGRESQL.isInstalled());
    }

    /**
     * Where its programs are.
     *
     * @return a folder
     * @throws TestAbortedException when they are not on this machine; on one that does continuous integration the test fails instead
     */
    public Path programs() {
        return folder().orElseThrow(() -> {
            String missing = this + " is not on this machine; it needs " + origin;
            boolean isNeeded = "true".equals(System.getenv(CI)) && this != MYSQL;
            return isNeeded ? new IllegalStateException(missing) : new TestAbortedException(missing);
        });
    }

    private Optional<Path> folder() {
        return places().filter(folder -> Files.isExecutable(folder.resolve(program)))
                .findFirst();
    }

    private Stream<Path> places() {
        if (this == MYSQL) {
            return Stream.ofNullable(System.getenv("MYSQL_HOME")).map(home -> Path.of(home, "bin"));
        }
        Stream<Path> homebrew = Stream.of("/opt/homebrew/bin", "/usr/local/bin").map(Path::of);
        return Stream.concat(debianPostgres(), Stream.concat(SearchPath.directories(), homebrew));
    }

    /** Debian keeps each version's programs away from the path. */
    private static Stream<Path> debianPostgres() {
        Path versions = Path.of("/usr/lib/postgresql");
        if (!Files.isDirectory(versions)) {
            return Stream.empty();
        }
        try (Stream<Path> each = Files.list(versions)) {
            return List.copyOf(
                    each.map(version -> version.resolve("bin")).sorted().toList())
                    .stream();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
