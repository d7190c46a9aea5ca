package io.ternmq.checker.testbed;

import io.ternmq.jdbc.server.DatabaseKind;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** PostgreSQL with streaming replication. Applications list both hosts. */
final class PostgresDialect implements Dialect {
    @Override
    public String applicationUrl(List<Machine> machines) {
        return machines.stream().map(Machine::address).collect(Collectors.joining(",", "jdbc:postgresql://", ""))
                + "/shop?user=shop&targetServerType=primary&hostRecheckSeconds=1&connectTimeout=2&socketTimeout=10";
    }

    private static List<String> sql(Machine machine, String... statements) throws SQLException {
        return Sql.run(
                "jdbc:postgresql://" + machine.address() + "/postgres?user=postgres&connectTimeout=2&socketTimeout=5",
                statements);
    }

    private static List<String> command(String program, Object... arguments) {
        List<String> words = new ArrayList<>(AS_NOBODY);
        words.add(DatabaseKind.POSTGRESQL.programs().resolve(program).toString());
        Stream.of(arguments).forEach(argument -> words.add(argument.toString()));
        return words;
    }

    @Override
    public void create(Machine primary) {
        var _ = primary.execute(command(
                        "initdb",
                        "-D",
                        primary.data(),
                        "-U",
                        "postgres",
                        "-A",
                        "trust",
                        "-E",
                        "UTF8",
                        "--locale=C",
                        "-N",
                        "--wal-segsize=1"))
                .orElseThrow();
        Shell.run("sed", "-i", "s,127.0.0.1/32,127.0.0.0/8,", primary.data().resolve("pg_hba.conf"));
        start(primary);
        Sql.insist(primary, "start", () -> sql(primary, "SELECT 1"));
        Sql.insist(primary, "set up", () -> sql(primary, "CREATE ROLE shop LOGIN", "CREATE DATABASE shop OWNER shop"));
    }

    private static void start(Machine machine) {
        machine.sync();
        machine.install(command(
                "postgres",
                "-D",
                machine.data(),
                "-h",
                machine.address(),
                "-k",
                "",
                "--shared_buffers=32MB",
                "--dynamic_shared_memory_type=sysv",
                "--wal_keep_size=200MB",
                "--wal_retrieve_retry_interval=500ms",
                "--recovery_init_sync_method=syncfs",
                "--restart_after_crash=on",
                // So that a client behind a partition does not keep its locks for hours.
                "--idle_in_transaction_session_timeout=15s"));
        machine.release();
    }

    @Override
    public void follow(Machine standby, Machine primary) {
        Testbed.insist("copy " + primary, () -> {
            standby.wipe();
            return standby.execute(command(
                            "pg_basebackup",
                            "-D",
                            standby.data(),
                            "-h",
                            primary.address(),
                            "-U",
                            "postgres",
                            "-c",
                            "fast",
                            "-R",
                            "-N"))
                    .isPresent();
        });
        start(standby);
    }

    @Override
    public String position(Machine primary) throws SQLException {
        return sql(primary, "SELECT pg_current_wal_flush_lsn()").get(0);
    }

    @Override
    public boolean hasApplied(Machine standby, String position) throws SQLException {
        return sql(standby, "SELECT pg_last_wal_replay_lsn() >= '" + position + "'")
                .contains("t");
    }

    @Override
    public void promote(Machine standby) throws SQLException {
        if (sql(standby, "SELECT CASE WHEN pg_is_in_recovery() THEN pg_promote() ELSE true END")
                .contains("f")) {
            throw new SQLException("the promotion is not complete");
        }
    }

    @Override
    public void setReadOnly(Machine primary, boolean isReadOnly) throws SQLException {
        sql(
                primary,
                "SET SESSION CHARACTERISTICS AS TRANSACTION READ WRITE",
                "ALTER SYSTEM SET default_transaction_read_only = " + isReadOnly,
                "SELECT pg_reload_conf()");
    }

    @Override
    public void setLockedOut(Machine primary, boolean isLockedOut) throws SQLException {
        sql(
                primary,
                "ALTER ROLE shop CONNECTION LIMIT " + (isLockedOut ? 0 : -1),
                "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'shop' AND " + isLockedOut);
    }
}
