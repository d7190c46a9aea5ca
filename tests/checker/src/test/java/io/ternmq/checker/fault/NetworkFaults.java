package io.ternmq.checker.fault;

import io.ternmq.checker.testbed.Machine;
import java.util.List;

/** Dropped packets. A server's peers are the other nodes of its cluster, or else its clients. */
final class NetworkFaults {
    private NetworkFaults() {}

    private static List<Machine> peers(Injection fault, Machine machine) {
        List<Machine> nodes = fault.serversExcept(machine);
        return nodes.isEmpty() ? fault.target.clients() : nodes;
    }

    /** Half of the time, clients still reach an isolated node. */
    static void isolate(Injection fault) {
        Machine machine = fault.server();
        List<Machine> others = fault.random.nextBoolean() ? peers(fault, machine) : fault.testbed.machines();
        fault.healLater(fault.network().separate(List.of(machine), fault.note(others))::heal);
    }

    /** Prefers the link between the leaders of two shards. */
    static void cutOneLink(Injection fault) {
        Machine machine = fault.note(fault.target.leader(fault.random));
        Machine other = fault.target.leader(fault.random);
        Machine peer = fault.note(other.equals(machine) ? fault.oneOf(peers(fault, machine)) : other);
        fault.healLater(fault.network().separate(List.of(machine), List.of(peer))::heal);
    }

    static void cutOneWay(Injection fault) {
        List<Machine> machine = List.of(fault.server());
        List<Machine> peers = peers(fault, machine.get(0));
        boolean isOutgoing = fault.random.nextBoolean();
        String unused = fault.note(isOutgoing ? "outgoing" : "incoming");
        fault.healLater(fault.network().drop(isOutgoing ? machine : peers, isOutgoing ? peers : machine)::heal);
    }

    static void losePackets(Injection fault) {
        fault.healLater(fault.network().dropPercent(List.of(fault.server()), fault.testbed.machines(), 30)::heal);
    }
}
