package io.ternmq.checker.testbed;

import io.ternmq.jdbc.server.DatabaseKind;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** MySQL or MariaDB with GTID replication. Applications use a virtual address, which moves at a failover. */
final class MySqlDialect implements Dialect {
    private static final String VIRTUAL_ADDRESS = "127.0.0.10";

    private final DatabaseKind kind;
    private final boolean isMariaDb;
    private final Network network;
    /** A newly initialized data directory. A standby starts from it, and replays the whole binary log. */
    private final Path template;

    private int serverId;

    MySqlDialect(DatabaseKind kind, Testbed testbed) {
        this.kind = kind;
        isMariaDb = kind == DatabaseKind.MARIADB;
        network = testbed.network();
        template = testbed.scratch().resolve("template");
    }

    private String url(String address, String databaseAndUser, int timeoutMs) {
        return (isMariaDb ? "jdbc:mariadb://" : "jdbc:mysql://") + address + "/" + databaseAndUser + "&sslMode="
                + (isMariaDb ? "disable" : "DISABLED") + "&connectTimeout=2000&socketTimeout=" + timeoutMs;
    }

    @Override
    public String applicationUrl(List<Machine> machines) {
        return url(VIRTUAL_ADDRESS, "shop?user=shop", 10_000);
    }

    private List<String> sql(Machine machine, String... statements) throws SQLException {
        return Sql.run(url(machine.address(), "mysql?user=admin", 5_000), statements);
    }

    private List<String> command(String program, Path data, String... options) {
        List<String> words = new ArrayList<>(AS_NOBODY);
        words.addAll(List.of(program, "--no-defaults", "--datadir=" + data));
        words.addAll(
                isMariaDb
                        ? List.of("--innodb-log-file-size=16M", "--tmpdir=" + data)
                        : List.of("--innodb-redo-log-capacity=16M", "--mysqlx=OFF", "--innodb-log-writer-threads=OFF"));
        words.addAll(List.of(options));
        return words;
    }

    private String server() {
        return kind.programs().resolve(isMariaDb ? "mariadbd" : "mysqld").toString();
    }

    @Override
    public void create(Machine primary) {
        Shell.run(
                "sh",
                "-c",
                "printf '%s\\n' \"$@\" >" + template + ".sql",
                "sh",
                "SET sql_log_bin = 0;",
                "CREATE USER IF NOT EXISTS admin, shop;",
                "CREATE DATABASE IF NOT EXISTS shop;",
                "GRANT ALL ON *.* TO admin;",
                "GRANT ALL ON shop.* TO shop;");
        var _ = primary.execute(
                        isMariaDb
                                ? command("mariadb-install-db", template, "--skip-test-db")
                                : command(server(), template, "--initialize-insecure", "--skip-log-bin"))
                .orElseThrow();
        start(primary);
        Sql.insist(primary, "start", () -> sql(primary, "SELECT 1"));
        network.redirect(VIRTUAL_ADDRESS, primary);
    }

    private void start(Machine machine) {
        machine.wipe();
        Shell.run("cp", "-a", template, machine.data());
        Shell.run("rm", "-f", machine.data().resolve("auto.cnf")); // the server's UUID
        machine.sync();
        List<String> words = command(
                server(),
                machine.data(),
                "--bind-address=" + machine.address(),
                "--socket=" + template.resolveSibling(machine.name() + ".socket"),
                "--pid-file=" + template.resolveSibling(machine.name() + ".pid"),
                "--init-file=" + template + ".sql",
                "--skip-name-resolve",
                "--character-set-server=utf8mb4",
                "--innodb-buffer-pool-size=32M",
                "--performance-schema=OFF",
                "--server-id=" + ++serverId,
                "--log-bin=binlog",
                "--relay-log=relay",
                "--relay-log-recovery",
                "--sync-binlog=1",
                "--log-bin-trust-function-creators",
                // So that a client behind a partition does not keep its locks for hours.
                "--wait-timeout=15");
        words.addAll(
                isMariaDb
                        ? List.of("--log-slave-updates", "--binlog-format=ROW", "--slave-net-timeout=4")
                        : List.of("--gtid-mode=ON", "--enforce-gtid-consistency", "--replica-net-timeout=4"));
        machine.install(words);
        machine.release();
    }

    @Override
    public void follow(Machine standby, Machine primary) {
        start(standby);
        String source = isMariaDb
                ? "CHANGE MASTER TO MASTER_HOST='%s', MASTER_USER='admin', MASTER_USE_GTID=slave_pos, MASTER_CONNECT_RETRY=1"
                : "CHANGE REPLICATION SOURCE TO SOURCE_HOST='%s', SOURCE_USER='admin', SOURCE_AUTO_POSITION=1,"
                        + " SOURCE_CONNECT_RETRY=1, SOURCE_RETRY_COUNT=1000";
        Sql.insist(
                standby,
                "start",
                () -> sql(
                        standby,
                        durability(0),
                        "STOP REPLICA",
                        source.replace("%s", primary.address()),
                        "START REPLICA"));
        standby.sync();
    }

    /** No fault hits a standby, and it catches up faster without fsync. */
    private static String durability(int level) {
        return "SET GLOBAL sync_binlog = " + level + ", GLOBAL innodb_flush_log_at_trx_commit = " + level;
    }

    @Override
    public String position(Machine primary) throws SQLException {
        return sql(primary, isMariaDb ? "SELECT @@gtid_binlog_pos" : "SELECT @@gtid_executed")
                .get(0);
    }

    @Override
    public boolean hasApplied(Machine standby, String position) throws SQLException {
        String function = isMariaDb ? "MASTER_GTID_WAIT" : "WAIT_FOR_EXECUTED_GTID_SET";
        return sql(standby, "SELECT " + function + "('" + position + "', 1)").contains("0");
    }

    @Override
    public void promote(Machine standby) throws SQLException {
        sql(standby, "STOP REPLICA", "RESET REPLICA ALL", durability(1), "FLUSH ENGINE LOGS");
        standby.sync();
        network.redirect(VIRTUAL_ADDRESS, standby);
    }

    @Override
    public void setReadOnly(Machine primary, boolean isReadOnly) throws SQLException {
        sql(primary, "SET GLOBAL read_only = " + (isReadOnly ? 1 : 0));
    }

    @Override
    public void setLockedOut(Machine primary, boolean isLockedOut) throws SQLException {
        sql(primary, "SET sql_log_bin = 0", "ALTER USER shop ACCOUNT " + (isLockedOut ? "LOCK" : "UNLOCK"));
        for (String id :
                sql(primary, "SELECT id FROM information_schema.processlist WHERE user = 'shop' AND " + isLockedOut)) {
            boolean _ = Sql.holds(primary, () -> sql(primary, "KILL " + id).isEmpty()); // it may have ended
        }
    }
}
