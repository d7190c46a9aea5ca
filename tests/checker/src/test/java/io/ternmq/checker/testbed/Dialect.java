package io.ternmq.checker.testbed;

import java.sql.SQLException;
import java.util.List;

/** How one kind of database is installed, replicated and promoted. The database and its user are named shop. */
interface Dialect {
    /** Databases refuse to run as root. */
    List<String> AS_NOBODY = List.of("setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups");

    /** Returns the address for applications, which survives a failover. */
    String applicationUrl(List<Machine> machines);

    /** Creates and starts the first primary. */
    void create(Machine primary);

    /** Makes a machine that is held down an asynchronous standby, and starts it. */
    void follow(Machine standby, Machine primary);

    /** Returns the position of the last commit. */
    String position(Machine primary) throws SQLException;

    boolean hasApplied(Machine standby, String position) throws SQLException;

    /** Makes the standby the primary that applications connect to. */
    void promote(Machine standby) throws SQLException;

    void setReadOnly(Machine primary, boolean isReadOnly) throws SQLException;

    /** While locked out, applications lose their connections and get no new ones. */
    void setLockedOut(Machine primary, boolean isLockedOut) throws SQLException;
}
