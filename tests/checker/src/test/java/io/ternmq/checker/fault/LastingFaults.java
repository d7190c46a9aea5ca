package io.ternmq.checker.fault;

import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Outcome;
import io.ternmq.checker.history.Recorder;
import io.ternmq.checker.history.Time;
import io.ternmq.checker.history.Type;
import io.ternmq.checker.testbed.Disk;
import io.ternmq.checker.testbed.FaultLibrary.Setting;
import io.ternmq.checker.testbed.Machine;
import io.ternmq.checker.testbed.Network;
import java.time.Duration;
import java.util.List;

/** Faults that last until the list of problems names them, or for longer than it may take to do so. */
final class LastingFaults {
    private static final Duration LONGEST = Duration.ofSeconds(35);

    private LastingFaults() {}

    /** The node is dead, frozen or cut off, and another node must say so. */
    static void loseNode(Injection fault) {
        Machine node = fault.server();
        Machine witness = fault.oneOf(fault.serversExcept(node));
        Runnable heal;
        switch (fault.note(fault.oneOf(List.of("killed", "paused", "isolated")))) {
            case "killed" -> {
                node.kill();
                heal = node::release;
            }
            case "paused" -> {
                node.pause();
                heal = node::resume;
            }
            default -> {
                Network.Cut cut = fault.network().separate(List.of(node), fault.serversExcept(node));
                heal = cut::heal;
            }
        }
        holdUntilNamed(fault, witness, "node-down " + node.host(), () -> {});
        heal.run();
    }

    /** All other nodes are frozen, so the last one has only its own list. */
    static void loseQuorum(Injection fault) {
        Machine witness = fault.server();
        List<Machine> others = fault.serversExcept(witness);
        others.forEach(Machine::pause);
        holdUntilNamed(fault, witness, "no-leader", () -> {});
        others.forEach(Machine::resume);
    }

    /** In a cluster, another node must name the node whose disk is full, whether that leads or follows. */
    static void fillDisk(Injection fault) {
        Machine node = fault.impair(fault.server());
        List<Machine> others = fault.serversExcept(node);
        awaitStarted(fault, node);
        Disk disk = node.disk();
        disk.fill();
        if (others.isEmpty()) {
            holdUntilNamed(fault, node, "disk-full", disk::fill);
        } else {
            holdUntilNamed(fault, fault.oneOf(others), "disk-full " + node.host(), disk::fill);
        }
        disk.free();
    }

    /** Only for a single server, because a cluster replaces a leader whose disk hangs. */
    static void hangDisk(Injection fault) {
        Machine server = fault.impair(fault.server());
        awaitStarted(fault, server);
        server.faults().add(Setting.STALLS_DISK, 1);
        holdUntilNamed(fault, server, "writes-stalled", () -> {});
        server.faults().add(Setting.STALLS_DISK, -1);
    }

    /** Only a running server has a list, and the recovery from the previous round's crash needs a working disk. */
    private static void awaitStarted(Injection fault, Machine server) {
        boolean _ = Time.await(
                LONGEST,
                Duration.ofSeconds(1),
                () -> fault.servers().problems().record(server).isPresent());
    }

    static void holdUntilNamed(Injection fault, Machine witness, String problem, Runnable renew) {
        Recorder.Call lasting = fault.testbed
                .recorder()
                .invoke(Operation.of(witness.name(), Type.LASTING_FAULT).key(problem));
        boolean _ = Time.await(LONGEST, Duration.ofSeconds(1), () -> {
            renew.run();
            return fault.servers().problems().record(witness).orElse(List.of()).contains(problem);
        });
        lasting.complete(Outcome.OK);
    }
}
