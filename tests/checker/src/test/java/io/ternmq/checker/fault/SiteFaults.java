package io.ternmq.checker.fault;

import io.ternmq.checker.history.Time;
import io.ternmq.checker.testbed.Machine;
import io.ternmq.checker.testbed.Network;
import io.ternmq.checker.testbed.SiteSwitch;
import io.ternmq.checker.testbed.Sites;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/** What can happen to two sites and their store. */
final class SiteFaults {
    private SiteFaults() {}

    private static Sites sites(Injection fault) {
        return fault.servers().sites();
    }

    private static SiteSwitch change(Injection fault, boolean isInterrupted) {
        var _ = fault.note(fault.target.servers() + " to " + sites(fault).standby());
        return new SiteSwitch(fault.servers(), fault.random, isInterrupted);
    }

    static void switchAsPlanned(Injection fault) {
        change(fault, false).asPlanned();
    }

    static void loseSite(Injection fault) {
        change(fault, false).afterLoss(fault.duration);
    }

    static void isolateSite(Injection fault) {
        change(fault, false).afterIsolation(fault.duration);
    }

    static void interruptPromotion(Injection fault) {
        if (fault.note(fault.oneOf(List.of("planned", "unplanned"))).equals("planned")) {
            change(fault, true).asPlanned();
        } else {
            change(fault, true).afterLoss(fault.duration);
        }
    }

    /** The standby is killed, loses its power, or dies at a crash point. */
    static void killStandby(Injection fault) {
        Machine standby = fault.note(sites(fault).standby());
        switch (fault.note(fault.oneOf(List.of("killed", "power loss", "crash point")))) {
            case "killed" -> standby.kill();
            case "power loss" -> standby.cutPower();
            default -> {
                standby.setCrashPoint(1 + fault.random.nextInt(12), fault.random.nextBoolean());
                standby.awaitCrashPoint(Duration.ofSeconds(6));
                return;
            }
        }
        fault.healLater(standby::release);
    }

    /** The leader of the first shard writes the rounds. */
    static void killLeader(Injection fault) {
        Machine leader = fault.note(fault.servers().leader(0).orElseGet(fault::server));
        leader.kill();
        fault.healLater(leader::release);
    }

    /** Either site loses its link to the store for a few seconds. */
    static void cutLink(Injection fault) {
        Machine machine = fault.random.nextBoolean() ? sites(fault).standby() : fault.oneOf(fault.target.servers());
        fault.healLater(sites(fault).cutLink(fault.note(machine))::heal);
    }

    static void cutLinkUntilNamed(Injection fault) {
        holdUntilNamed(fault, () -> sites(fault).cutLink(fault.target.servers().get(0)), () -> {});
    }

    static void fillDestination(Injection fault) {
        holdUntilNamed(fault, sites(fault)::fillStore, sites(fault)::keepFull);
    }

    private static void holdUntilNamed(Injection fault, Supplier<Network.Cut> begin, Runnable renew) {
        Sites sites = sites(fault);
        sites.awaitStandby();
        Network.Cut outage = begin.get();
        Runnable endProbes = sites.probeActiveSite();
        LastingFaults.holdUntilNamed(fault, fault.server(), "backup-behind", renew);
        Time.letPass(fault.duration);
        endProbes.run();
        outage.heal();
        sites.awaitStandby();
    }
}
