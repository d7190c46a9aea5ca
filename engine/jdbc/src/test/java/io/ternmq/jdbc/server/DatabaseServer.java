package io.ternmq.jdbc.server;

import io.ternmq.fixtures.FreePorts;
import io.ternmq.fixtures.SearchPath;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.opentest4j.TestAbortedException;

/**
 * A private database server in a temporary folder, which listens on the loopback address only. It is a child of this process and ends with it. Unless it is
 * to be measured, its data is as safe as the operating system's cache: it survives the kill of the server, not a power cut. Thread-safe.
 */
public final class DatabaseServer implements AutoCloseable {

    private static final Duration START_MAX = Duration.ofMinutes(3);

    /** Databases refuse to run as root. */
    private static final String USER = "nobody";

    private static final Map<DatabaseKind, AtomicReference<DatabaseServer>> SHARED = new ConcurrentHashMap<>();

    private final DatabaseKind kind;
    private final Path programs;
    private final Path folder;
    private final int port;
    private Process process;

    /** The port of PgBouncer; without one, that of the database. */
    private final int clientPort;

    private @Nullable Process pooler;

    /** A standby and Pgpool-II. Killing them would leave their shared memory behind. */
    private final List<Process> companions = new ArrayList<>();

    private final boolean isDurable;

    private DatabaseServer(DatabaseKind kind, boolean isDurable) throws IOException {
        Path poolerPrograms = kind == DatabaseKind.PGBOUNCER ? kind.programs() : null;
        this.kind = kind.isPostgres() ? DatabaseKind.POSTGRESQL : kind;
        this.isDurable = isDurable;
        this.programs = this.kind.programs();
        String name = "tern-" + kind.name().toLowerCase(Locale.ROOT);
        this.folder = Files.createTempDirectory(name);
        this.port = FreePorts.take();
        this.clientPort = poolerPrograms == null ? port : FreePorts.take();
        if (isRoot()) {
            Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
            Files.setOwner(
                    folder,
                    folder.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName(USER));
        }
        run(installation());
        start();
        Runtime.getRuntime().addShutdownHook(new Thread(this::close));
        if (poolerPrograms != null) {
            startPooler(poolerPrograms);
        }
    }

    private void startPooler(Path poolerPrograms) throws IOException {
        Path users = Files.writeString(folder.resolve("users.txt"), "\"postgres\" \"\"\n\"shop\" \"\"\n");
        Path settings = Files.writeString(folder.resolve("pgbouncer.ini"), """
                [databases]
                * = host=127.0.0.1 port=%d
                [pgbouncer]
                pool_mode = transaction
                listen_addr = 127.0.0.1
                listen_port = %d
                unix_socket_dir =
                auth_type = trust
                auth_file = %s
                """.formatted(port, clientPort, users));
        Process started = begin(List.of(poolerPrograms.resolve("pgbouncer").toString(), settings.toString()));
        pooler = started;
        awaitAnswer(started, url());
    }

    /**
     * Gives this PostgreSQL a standby that applies no further change, and a Pgpool-II that sends all reads there.
     *
     * @return the URL of Pgpool-II
     * @throws IOException when a program cannot be started
     */
    public synchronized String startPgpoolWithStalledStandby() throws IOException {
        Path pgpool = SearchPath.find("pgpool")
                .orElseThrow(
                        () -> new TestAbortedException("pgpool is not on this machine; it needs Debian's pgpool2"));
        int standbyPort = FreePorts.take();
        int poolPort = FreePorts.take();
        run(words(program("pg_basebackup"), "-h 127.0.0.1 -U postgres -D standby -R -N -c fast -p " + port));
        Process standby = begin(words(
                program("postgres"),
                "-D standby -c listen_addresses=127.0.0.1 -c unix_socket_directories= -c max_connections=300"
                        + " -c fsync=off -c recovery_min_apply_delay=1h -p " + standbyPort));
        companions.add(standby);
        awaitAnswer(standby, urlAt(standbyPort));
        Path settings =
                Files.writeString(folder.resolve("pgpool.conf"), """
                backend_clustering_mode = 'streaming_replication'
                listen_addresses = '127.0.0.1'
                port = %2$d
                pcp_listen_addresses = ''
                socket_dir = '%1$s'
                unix_socket_directories = '%1$s'
                pcp_socket_dir = '%1$s'
                pid_file_name = '%1$s/pgpool.pid'
                logdir = '%1$s'
                pool_passwd = ''
                num_init_children = 12
                sr_check_user = 'postgres'
                backend_hostname0 = '127.0.0.1'
                backend_port0 = %3$d
                backend_weight0 = 0
                backend_hostname1 = '127.0.0.1'
                backend_port1 = %4$d
                backend_weight1 = 1
                """.formatted(folder, poolPort, port, standbyPort));
        Path users = Files.writeString(folder.resolve("pcp.conf"), "");
        Process pool = begin(List.of(pgpool.toString(), "-n", "-f", settings.toString(), "-F", users.toString()));
        companions.add(0, pool); // stops first, or it would start a failover
        awaitAnswer(pool, urlAt(poolPort));
        return urlAt(poolPort);
    }

    private static List<String> words(String program, String arguments) {
        return Stream.concat(Stream.of(program), Stream.of(arguments.split(" ", -1)))
                .toList();
    }

    /**
     * The server that all tests of this process share.
     *
     * @param kind which
     * @return it runs
     */
    public static DatabaseServer shared(DatabaseKind kind) {
        // One lock per kind, so that MySQL's slow start does not block the tests of other databases.
        AtomicReference<DatabaseServer> server = SHARED.computeIfAbsent(kind, _ -> new AtomicReference<>());
        synchronized (server) {
            if (server.get() == null) {
                server.set(own(kind));
            }
            return server.get();
        }
    }

    /**
     * A server for one test, who may stop and kill it.
     *
     * @param kind which
     * @return it runs
     */
    public static DatabaseServer own(DatabaseKind kind) {
        return made(kind, false);
    }

    /**
     * A server that forces to the disk what is committed, to be measured.
     *
     * @param kind which
     * @return it runs
     */
    public static DatabaseServer durable(DatabaseKind kind) {
        return made(kind, true);
    }

    private static DatabaseServer made(DatabaseKind kind, boolean isDurable) {
        try {
            return new DatabaseServer(kind, isDurable);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean isRoot() {
        return "root".equals(System.getProperty("user.name"));
    }

    private List<String> installation() {
        String data = folder.resolve("data").toString();
        return switch (kind) {
            case POSTGRESQL, PGBOUNCER ->
                List.of(
                        program("initdb"),
                        "-D",
                        data,
                        "-U",
                        "postgres",
                        "-A",
                        "trust",
                        "-E",
                        "UTF8",
                        "--locale=C",
                        "-N");
            case MARIADB ->
                List.of(
                        installer(),
                        "--no-defaults",
                        "--datadir=" + data,
                        "--auth-root-authentication-method=normal",
                        "--skip-test-db");
            case MYSQL ->
                withMySqlOptions(
                        List.of(program("mysqld"), "--no-defaults", "--initialize-insecure", "--datadir=" + data));
        };
    }

    private String installer() {
        Path beside = programs.resolve("mariadb-install-db");
        return Files.isExecutable(beside) ? beside.toString() : "mariadb-install-db";
    }

    private String program(String name) {
        return programs.resolve(name).toString();
    }

    private void run(List<String> command) throws IOException {
        Process made = begin(command);
        try {
            if (made.waitFor() != 0) {
                throw new IllegalStateException(command.get(0) + " failed: " + Files.readString(log()));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    private Process begin(List<String> command) throws IOException {
        List<String> all = new ArrayList<>();
        if (isRoot()) {
            all.addAll(List.of("setpriv", "--reuid=" + USER, "--regid=nogroup", "--clear-groups"));
        }
        all.addAll(command);
        var process = new ProcessBuilder(all);
        // At its start, MariaDB deletes the temporary tables in this directory, even those of other servers.
        process.environment().put("TMPDIR", folder.toString());
        return process.directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()))
                .start();
    }

    private Path log() {
        return folder.resolve("log");
    }

    /** Starts it, or starts it again. */
    public synchronized void start() {
        String data = folder.resolve("data").toString();
        List<String> command = switch (kind) {
            case POSTGRESQL, PGBOUNCER ->
                List.of(
                        program("postgres"),
                        "-D",
                        data,
                        "-p",
                        Integer.toString(port),
                        "-c",
                        "listen_addresses=127.0.0.1",
                        "-c",
                        "unix_socket_directories=" + folder,
                        "-c",
                        "max_connections=300",
                        "-c",
                        isDurable ? "fsync=on" : "fsync=off");
            case MARIADB, MYSQL ->
                List.of(
                        program(kind == DatabaseKind.MARIADB ? "mariadbd" : "mysqld"),
                        "--no-defaults",
                        "--datadir=" + data,
                        "--bind-address=127.0.0.1",
                        "--port=" + port,
                        "--socket=" + folder.resolve("socket"),
                        "--max-connections=300",
                        "--innodb-flush-log-at-trx-commit=" + (isDurable ? 1 : 2),
                        "--character-set-server=utf8mb4");
        };
        try {
            process = begin(kind == DatabaseKind.MYSQL ? withMySqlOptions(command) : command);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        awaitAnswer(process, urlAt(port));
    }

    private List<String> withMySqlOptions(List<String> command) {
        List<String> all = new ArrayList<>(command);
        all.add("--loose-mysqlx=OFF"); // it would listen on another port
        if (!isDurable) {
            all.addAll(List.of(
                    "--sync-binlog=0",
                    "--innodb-doublewrite=OFF",
                    "--innodb-log-writer-threads=OFF", // they spin
                    "--performance-schema=OFF"));
        }
        return all;
    }

    private void awaitAnswer(Process started, String url) {
        long endNanos = System.nanoTime() + START_MAX.toNanos();
        while (true) {
            try {
                DriverManager.getConnection(url).close();
                return;
            } catch (SQLException e) {
                if (System.nanoTime() > endNanos || !started.isAlive()) {
                    throw new IllegalStateException(kind + " does not start; see " + log(), e);
                }
                LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
            }
        }
    }

    /** Ends it as {@code kill -9} does. */
    public synchronized void kill() {
        List<ProcessHandle> children = process.descendants().toList();
        process.destroyForcibly(); // first, so that it makes no more of them
        children.forEach(ProcessHandle::destroyForcibly);
        try {
            process.waitFor();
            // PostgreSQL does not start again while one of them has its memory.
            children.forEach(child -> child.onExit().join());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * The address of its one database.
     *
     * @return a JDBC URL, with all that is needed to log in. Behind PgBouncer it turns off the driver's named prepared statements, as
     *     applications must for their own queries
     */
    public String url() {
        return defaultUrl() + (clientPort == port ? "" : "&prepareThreshold=0");
    }

    /**
     * As {@link #url}, but with the driver's default settings behind PgBouncer, too.
     *
     * @return a JDBC URL
     */
    public String defaultUrl() {
        return urlAt(clientPort);
    }

    private String urlAt(int at) {
        return switch (kind) {
            case POSTGRESQL, PGBOUNCER -> "jdbc:postgresql://127.0.0.1:" + at + "/postgres?user=postgres";
            case MARIADB -> "jdbc:mariadb://127.0.0.1:" + at + "/mysql?user=root&sslMode=disable";
            case MYSQL -> "jdbc:mysql://127.0.0.1:" + at + "/mysql?user=root";
        };
    }

    /**
     * What it has used of the processors.
     *
     * @return of all its processes that run
     */
    public synchronized Duration cpuTime() {
        return Stream.concat(Stream.of(process.toHandle()), process.descendants())
                .map(each -> each.info().totalCpuDuration().orElse(Duration.ZERO))
                .reduce(Duration.ZERO, Duration::plus);
    }

    /**
     * Connects to it.
     *
     * @return to be closed by the caller
     * @throws SQLException when it does not answer
     */
    public Connection connect() throws SQLException {
        return DriverManager.getConnection(url());
    }

    /**
     * Does something in the database.
     *
     * @param statements one by one
     */
    public void execute(String... statements) {
        executeAt(url(), statements);
    }

    /**
     * Runs a script with the database's own command-line client, as the administrator.
     *
     * @param database its name
     * @param script   the client's input; its first error ends it
     */
    public void runClient(String database, String script) {
        List<String> command = kind == DatabaseKind.POSTGRESQL
                ? List.of(
                        program("psql"),
                        "-X",
                        "-v",
                        "ON_ERROR_STOP=1",
                        "-h",
                        "127.0.0.1",
                        "-p",
                        Integer.toString(port),
                        "-U",
                        "postgres",
                        database)
                : mySqlCommand(kind == DatabaseKind.MYSQL ? program("mysql") : "mariadb", database);
        try {
            Path input = Files.writeString(Files.createTempFile(folder, "script", ".sql"), script);
            Process client = new ProcessBuilder(command)
                    .redirectInput(input.toFile())
                    .redirectErrorStream(true)
                    .start();
            String output = new String(client.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (client.onExit().join().exitValue() != 0) {
                throw new IllegalStateException(command.get(0) + " failed: " + output);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Starts {@code mysqldump}, or MariaDB's equivalent, as the administrator.
     *
     * @param arguments its options and the database
     * @return the running process; the dump is its output
     * @throws IOException when the program is missing
     */
    public Process startDump(String... arguments) throws IOException {
        return new ProcessBuilder(
                        mySqlCommand(kind == DatabaseKind.MYSQL ? program("mysqldump") : "mariadb-dump", arguments))
                .redirectError(ProcessBuilder.Redirect.appendTo(log().toFile()))
                .start();
    }

    private List<String> mySqlCommand(String program, String... arguments) {
        List<String> command = new ArrayList<>(List.of(
                program, "--no-defaults", "--default-character-set=utf8mb4", "-h127.0.0.1", "-P" + port, "-uroot"));
        command.addAll(List.of(arguments));
        return command;
    }

    /**
     * Creates an empty database.
     *
     * @param name in lower case
     * @return its URL, for the administrator
     */
    public String createDatabase(String name) {
        execute("CREATE DATABASE " + name);
        return url().replaceFirst("/(postgres|mysql)\\?", "/" + name + "?");
    }

    public static void executeAt(String url, String... statements) {
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            for (String each : statements) {
                statement.execute(each);
            }
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Ends it and forgets its data. */
    @Override
    public synchronized void close() {
        if (process == null) {
            return;
        }
        if (pooler != null) {
            pooler.destroyForcibly();
        }
        try {
            for (Process each : companions) {
                interrupt(each);
                if (!each.waitFor(10, TimeUnit.SECONDS)) {
                    each.descendants().forEach(ProcessHandle::destroyForcibly);
                    each.destroyForcibly();
                }
            }
            if (kind == DatabaseKind.POSTGRESQL) {
                interrupt(process);
            } else {
                process.destroy();
            }
            if (!process.waitFor(10, TimeUnit.SECONDS)) {
                kill();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            kill();
        }
        process = null;
        delete(folder);
    }

    /** Told to end as usual, PostgreSQL and Pgpool-II would wait for their clients. */
    private static void interrupt(Process server) throws IOException, InterruptedException {
        new ProcessBuilder("sh", "-c", "kill -INT " + server.pid()).start().waitFor();
    }

    private static void delete(Path folder) {
        try (Stream<Path> files = Files.walk(folder)) {
            files.sorted(Comparator.reverseOrder())
                    .forEach(file -> file.toFile().delete());
        } catch (IOException e) {
            // a temporary folder, which the system will clean
        }
    }
}
