package io.ternmq.checker.testbed;

import java.util.List;
import java.util.Random;

/** A system under test, with the applications that use it. Thread-safe. */
public interface Target {
    void start();

    /** Returns the machines that store messages. */
    List<Machine> servers();

    /** Returns the machines that only use the servers. */
    List<Machine> clients();

    /** Returns the clients that may be killed. */
    List<Machine> restartableClients();

    /** Returns the server that most likely accepts writes. */
    Machine leader(Random random);

    /** Returns whether all replicas that should exist are members and have caught up. */
    default boolean isInSync() {
        return true;
    }

    /** Records the checksums of the replicas, once they agree or have had time to. */
    default void compareReplicas() {}

    /**
     * Waits for the servers' lists of problems to become empty, and records them.
     *
     * @param lasting the kinds that the run's faults leave behind for good
     */
    default void awaitNoProblems(List<String> lasting) {}

    /** Takes a backup if the servers keep the files of freed segments until the next one. */
    default void backUpFreedSegments() {}

    /** Records the disk space of each commit log. */
    default void recordLogSizes() {}

    /** Returns the machines that an upgrade restarts, in order. */
    List<Machine> upgradeOrder();

    /** Installs the version on a machine, for its next start. */
    void install(Machine machine, Version version);
}
