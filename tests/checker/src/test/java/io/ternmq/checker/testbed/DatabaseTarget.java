package io.ternmq.checker.testbed;

import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Outcome;
import io.ternmq.checker.history.Recorder;
import io.ternmq.checker.history.Time;
import io.ternmq.checker.history.Type;
import io.ternmq.jdbc.server.DatabaseKind;
import java.io.File;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/** A queue in a database with an asynchronous standby. Two applications and a {@code --store} server share it. */
public final class DatabaseTarget implements Target {
    private static final int PARTITIONS_LOCKED = 8;

    private final Testbed testbed;
    private final Applications applications;
    private final Dialect dialect;
    private final Version version;
    private final Machine store;
    private final String url;
    private volatile Machine primary;
    private volatile Machine standby;
    private volatile Recorder.Call primaryRole;

    public DatabaseTarget(Testbed testbed, Applications applications, DatabaseKind kind, Version version) {
        this.testbed = testbed;
        this.applications = applications;
        this.version = version;
        dialect = kind.isPostgres() ? new PostgresDialect() : new MySqlDialect(kind, testbed);
        primary = testbed.add("database1", 11);
        standby = testbed.add("database2", 12);
        store = testbed.add("store", 4);
        url = dialect.applicationUrl(List.of(primary, standby));
    }

    @Override
    public void start() {
        testbed.recorder().record(Operation.of("run", Type.DATABASE));
        clients().forEach(testbed::lead);
        primaryRole = testbed.lead(primary);
        primary.expectExits();
        standby.expectExits();
        dialect.create(primary);
        dialect.follow(standby, primary);
        applications.start(version, url, List.of(store));
        Path drivers = Path.of(testbed.environment().get("TERN_DRIVERS"));
        Shell.run("mkdir", drivers);
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .filter(jar -> jar.matches(".*/(postgresql|mariadb-java-client|mysql-connector-j)-[^/]*\\.jar"))
                .forEach(jar -> Shell.run("cp", jar, drivers));
        install(store, version);
        store.release();
    }

    @Override
    public void install(Machine machine, Version installed) {
        if (!machine.equals(store)) {
            applications.install(machine, installed, url, List.of(store));
            return;
        }
        List<String> command = installed.tern(
                "server",
                "--store",
                url,
                "--data",
                store.data(),
                "--host",
                store.address(),
                "--port",
                ServerTarget.PORT);
        command.addAll(List.of("--set", "store.settings=beat=2s"));
        store.install(command);
        store.expectExits(); // if the database is down when it starts
    }

    /** Lets the standby catch up while the primary is fenced, and promotes it. No commit is lost. */
    public void switchOver() {
        awaitReplication(dialect, primary, standby); // a new standby takes long, which must not count as a fault
        Network.Cut fence = testbed.network().separate(clients(), List.of(primary));
        awaitReplication(dialect, primary, standby);
        primary.kill();
        promote();
        fence.heal();
        dialect.follow(standby, primary);
    }

    public void failOver(Duration unreplicated) {
        Network.Cut cut = losePrimary(testbed, dialect, primary, standby, unreplicated);
        promote();
        cut.heal();
        dialect.follow(standby, primary);
    }

    /**
     * Lets the primary go on without its standby for a while, and then loses it with the commits of that time.
     *
     * @return the cut between them, to be healed after the promotion
     */
    static Network.Cut losePrimary(
            Testbed testbed, Dialect dialect, Machine primary, Machine standby, Duration unreplicated) {
        awaitReplication(dialect, primary, standby);
        Recorder.Call loss = testbed.recorder().invoke(Operation.of(primary.name(), Type.LOST_COMMITS));
        awaitReplication(dialect, primary, standby);
        Network.Cut cut = testbed.network().separate(List.of(primary), List.of(standby));
        Time.letPass(unreplicated);
        primary.kill();
        Time.letPass(Duration.ofMillis(200)); // for responses that are still on their way
        loss.complete(Outcome.OK);
        return cut;
    }

    private static void awaitReplication(Dialect dialect, Machine primary, Machine standby) {
        var position = new AtomicReference<String>();
        Sql.insist(primary, "query", () -> position.set(dialect.position(primary)));
        Testbed.insist(
                "replicate to " + standby, () -> Sql.holds(standby, () -> dialect.hasApplied(standby, position.get())));
        standby.sync();
    }

    /** The old primary must be held down. */
    private void promote() {
        Machine old = primary;
        Sql.insist(standby, "promote", () -> dialect.promote(standby));
        primary = standby;
        standby = old;
        primaryRole.complete(Outcome.OK);
        primaryRole = testbed.lead(primary);
        // Clients still have to find the new primary.
        primary.beginOutage().complete(Outcome.OK);
    }

    public void setReadOnly(boolean isReadOnly) {
        Sql.insist(primary, "configure", () -> dialect.setReadOnly(primary, isReadOnly));
    }

    public void setLockedOut(boolean isLockedOut) {
        Sql.insist(primary, "configure", () -> dialect.setLockedOut(primary, isLockedOut));
    }

    /** Senders lock partitions in ascending order; this transaction locks them in descending order. */
    public void lockInReverseOrder() {
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            connection.setAutoCommit(false);
            for (int id = PARTITIONS_LOCKED; id > 0; id--) {
                statement.execute("SELECT id FROM tern_part WHERE id = " + id + " FOR UPDATE");
                Time.letPass(Duration.ofMillis(20));
            }
            connection.commit();
        } catch (SQLException e) {
            Time.letPass(Duration.ofMillis(20)); // the victim of a deadlock, or of another fault
        }
    }

    /** Faults hit only the primary, since the queue does not use the standby. */
    @Override
    public List<Machine> servers() {
        return List.of(primary);
    }

    @Override
    public List<Machine> clients() {
        return Stream.concat(applications.both().stream(), Stream.of(store)).toList();
    }

    @Override
    public List<Machine> restartableClients() {
        return clients();
    }

    @Override
    public Machine leader(Random random) {
        return primary;
    }

    @Override
    public List<Machine> upgradeOrder() {
        return clients();
    }
}
