package io.ternmq.checker.fault;

import io.ternmq.checker.client.AdminClient;
import io.ternmq.checker.history.Outcome;
import io.ternmq.checker.history.Recorder;
import io.ternmq.checker.history.Time;
import io.ternmq.checker.testbed.Machine;
import io.ternmq.checker.testbed.OutboxSite;
import io.ternmq.checker.testbed.Version;
import java.time.Duration;
import java.util.List;

/** The incidents of applications with an outbox. */
final class OutboxFaults {
    /** Both halves together outlast every lease and timeout of the relay. */
    private static final Duration HALF_OF_OUTAGE = Duration.ofSeconds(25);

    private static final Duration SIDE_BY_SIDE = Duration.ofSeconds(5);

    private OutboxFaults() {}

    static void wrongSecret(Injection fault) {
        fault.outbox().runWithWrongSecret(fault.servers());
    }

    /** An application crashes in the middle of the outage, and one at about the time when the backlog is relayed. */
    static void longOutage(Injection fault) {
        Machine server = fault.server();
        server.kill();
        Time.letPass(HALF_OF_OUTAGE);
        crashApplication(fault);
        Time.letPass(HALF_OF_OUTAGE);
        server.release();
        fault.healLater(() -> crashApplication(fault));
    }

    private static void crashApplication(Injection fault) {
        Machine application = fault.note(fault.oneOf(fault.target.clients()));
        application.kill();
        application.release();
    }

    /** Upgrades the applications one by one, goes back to the release, and upgrades them again. */
    static void upgradeApplications(Injection fault, Version released) {
        roll(fault);
        rollBack(fault, released);
        roll(fault);
    }

    private static void roll(Injection fault) {
        for (Machine application : fault.target.clients()) {
            application.kill();
            fault.outbox().startOn(fault.servers(), application, fault.upgrade);
            Time.letPass(SIDE_BY_SIDE);
        }
    }

    /** The worst case: all instances crash while the relay has taken messages that it cannot send. */
    private static void rollBack(Injection fault, Version released) {
        OutboxSite site = fault.outbox();
        List<Machine> applications = fault.target.clients();
        Recorder.Call readOnly = fault.target.servers().get(0).beginOutage();
        site.setWritable(fault.servers(), AdminClient.PLAIN_TOPIC, false);
        site.awaitTakenRow();
        applications.forEach(Machine::kill);
        site.setWritable(fault.servers(), AdminClient.PLAIN_TOPIC, true);
        readOnly.complete(Outcome.OK);
        long newest = site.newestRow();
        applications.forEach(application -> site.startOn(fault.servers(), application, released));
        site.awaitPickedUp(newest);
    }
}
