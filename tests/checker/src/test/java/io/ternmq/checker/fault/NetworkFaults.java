package io.ternmq.checker.fault;

import io.ternmq.checker.history.Time;
import io.ternmq.checker.testbed.Machine;
import io.ternmq.checker.testbed.Network;
import java.time.Duration;
import java.util.List;

/** Dropped packets. A server's peers are the other nodes of its cluster, or else its clients. */
final class NetworkFaults {
    private static final Duration WITHHOLD_TIME = Duration.ofMillis(2_500);

    /** Includes a retransmission of everything that was withheld. */
    private static final Duration RESET_TIME = Duration.ofSeconds(4);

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
        var _ = fault.note(isOutgoing ? "outgoing" : "incoming");
        fault.healLater(fault.network().drop(isOutgoing ? machine : peers, isOutgoing ? peers : machine)::heal);
    }

    static void losePackets(Injection fault) {
        fault.healLater(fault.network().dropPercent(List.of(fault.server()), fault.testbed.machines(), 30)::heal);
    }

    /** The leader commits requests, and dies before any client has the response. Its successor gets the retries. */
    static void withholdResponses(Injection fault) {
        Machine leader = fault.note(fault.target.leader(fault.random));
        Network.Cut withheld = fault.network().drop(List.of(leader), fault.target.clients());
        Time.letPass(WITHHOLD_TIME);
        leader.kill();
        // The kernel would still deliver what the dead process had written.
        Network.Cut reset = fault.network().reset(List.of(leader), fault.target.clients());
        withheld.heal();
        Time.letPass(RESET_TIME);
        reset.heal();
        leader.release();
    }
}
