package io.ternmq.checker.fault;

import io.ternmq.checker.history.Time;
import io.ternmq.checker.testbed.FileTarget;
import io.ternmq.checker.testbed.Machine;
import io.ternmq.checker.testbed.Procedures;
import io.ternmq.checker.testbed.ServerTarget;
import io.ternmq.checker.testbed.Testbed;
import io.ternmq.checker.testbed.Version;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The procedures of {@code docs/operate/upgrade.md}. */
final class Upgrades {
    private Upgrades() {}

    /** One server, or all, also go back and forth before they finalize.  */
    static void upgrade(Injection fault) {
        if (fault.target instanceof ServerTarget servers) {
            Optional<Version> ofApplications = servers.releasedApplications();
            boolean areApplicationsFirst = ofApplications.isPresent() && fault.random.nextBoolean();
            if (areApplicationsFirst) {
                OutboxFaults.upgradeApplications(fault, ofApplications.get());
            }
            Version released = servers.version(servers.servers().get(0));
            List<Machine> returning = fault.random.nextBoolean() ? servers.upgradeOrder() : List.of(fault.server());
            roll(fault, fault.upgrade, servers.upgradeOrder());
            roll(fault, released, returning);
            roll(fault, fault.upgrade, returning);
            new Procedures(servers, fault.random).finalizeUpgrade();
            if (ofApplications.isPresent() && !areApplicationsFirst) {
                OutboxFaults.upgradeApplications(fault, ofApplications.get());
            }
        } else {
            roll(fault, fault.upgrade, fault.target.upgradeOrder());
            if (fault.target instanceof FileTarget file) {
                roll(fault, file.firstVersion(), file.upgradeOrder());
                roll(fault, fault.upgrade, file.upgradeOrder());
            }
        }
    }

    /** Restarts one machine after the other, and lets the versions work side by side. One crashes as it starts. */
    private static void roll(Injection fault, Version version, List<Machine> machines) {
        Machine victim = fault.oneOf(fault.target.servers());
        for (Machine machine : machines) {
            if (fault.random.nextInt(3) == 0) {
                machine.kill();
            } else {
                machine.stop();
            }
            fault.target.install(machine, version);
            if (machine.equals(victim)) {
                Procedures.startThroughCrashPoints(machine, 15, fault.shardCount(), fault.random);
            } else {
                machine.release();
            }
            if (fault.target instanceof ServerTarget && !fault.target.servers().contains(machine)) {
                continue; // the spare machine is off
            }
            Testbed.insist("restart " + machine, fault.target::isInSync);
            Time.letPass(Duration.ofSeconds(2));
        }
    }
}
