package io.ternmq.checker.fault;

import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Time;
import io.ternmq.checker.history.Type;
import io.ternmq.checker.testbed.FaultLibrary;
import io.ternmq.checker.testbed.FaultLibrary.Setting;
import io.ternmq.checker.testbed.Machine;
import io.ternmq.checker.testbed.NodeFiles;
import io.ternmq.checker.testbed.Procedures;
import io.ternmq.checker.testbed.Testbed;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.IntStream;

/** Crashes between the decision to commit a Kafka transaction and its markers. Random timing rarely hits that moment. */
final class TransactionFaults {
    private static final Duration DECISION_TIMEOUT = Duration.ofSeconds(5);

    private TransactionFaults() {}

    /** The next coordinator must find the decision in the log, and end the transaction in the other shards. */
    static void crashCoordinator(Injection fault) {
        Testbed.insist(
                "crash the coordinator after a decision",
                () -> leader(fault, 0)
                        .filter(coordinator -> crashAtDecision(fault, coordinator, coordinator))
                        .isPresent());
    }

    /** The coordinator must repeat its request until the shard has a new leader. */
    static void crashParticipant(Injection fault) {
        Testbed.insist(
                "crash a participant after a decision",
                () -> leader(fault, 0)
                        .flatMap(coordinator -> participant(fault, coordinator)
                                .filter(victim -> crashAtDecision(fault, coordinator, victim)))
                        .isPresent());
    }

    /** Returns another node that leads a shard. If there is none, it asks for one. */
    private static Optional<Machine> participant(Injection fault, Machine coordinator) {
        Optional<Machine> other = IntStream.range(1, fault.shardCount())
                .boxed()
                .flatMap(shard -> leader(fault, shard).stream())
                .filter(leader -> !leader.equals(coordinator))
                .findFirst();
        if (other.isEmpty()) {
            fault.servers().transferLeadership(fault.oneOf(fault.serversExcept(coordinator)), 1, fault.random);
        }
        return other;
    }

    private static Optional<Machine> leader(Injection fault, int shard) {
        return fault.servers().layout().isCluster()
                ? fault.servers().leader(shard)
                : Optional.of(fault.target.servers().get(0));
    }

    /** Returns false if the coordinator made no decision in time. */
    private static boolean crashAtDecision(Injection fault, Machine coordinator, Machine victim) {
        FaultLibrary library = coordinator.faults();
        var files = new NodeFiles(coordinator, 0);
        long term = files.term();
        library.set(Setting.DECISIONS, 0);
        library.set(Setting.STOPS_AT_DECISION, 1);
        // In a later term, the node may be writing another leader's decision.
        boolean isDecided = Time.await(DECISION_TIMEOUT, Duration.ofMillis(5), () -> library.get(Setting.DECISIONS) > 0)
                && files.term() == term;
        if (isDecided) {
            fault.note(victim).kill();
            fault.testbed
                    .recorder()
                    .record(Operation.of(victim.name(), Type.DECISION_CRASH)
                            .key(victim.equals(coordinator) ? "coordinator" : "participant"));
        }
        library.set(Setting.STOPS_AT_DECISION, 0);
        if (isDecided) {
            victim.release();
            new Procedures(fault.servers(), fault.random).awaitMembers();
        }
        return isDecided;
    }
}
