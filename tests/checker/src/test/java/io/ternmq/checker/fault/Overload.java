package io.ternmq.checker.fault;

import io.ternmq.checker.testbed.FaultLibrary.Setting;
import io.ternmq.checker.testbed.ProbeTopic;
import io.ternmq.checker.testbed.Procedures;

/** More sends at once than a server admits. */
final class Overload {
    /** Small messages take several times their size from the server's memory budget. */
    private static final int BURST_COUNT = 100_000;

    /** The machines' disks are in memory, and would keep up with any producer. */
    private static final int FSYNC_DELAY_MS = 200;

    private Overload() {}

    static void burst(Injection fault) {
        new Procedures(fault.servers(), fault.random).awaitMembers();
        var topic = new ProbeTopic(fault.servers());
        topic.create();
        fault.target.servers().forEach(server -> server.faults().add(Setting.FSYNC_DELAY_MS, FSYNC_DELAY_MS));
        topic.sendBurst(BURST_COUNT);
        fault.target.servers().forEach(server -> server.faults().add(Setting.FSYNC_DELAY_MS, -FSYNC_DELAY_MS));
        topic.readBurst();
        topic.purge();
    }
}
