package io.ternmq.checker.fault;

import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Outcome;
import io.ternmq.checker.history.Time;
import io.ternmq.checker.history.Type;
import io.ternmq.checker.testbed.Machine;
import io.ternmq.checker.testbed.Network;
import io.ternmq.checker.testbed.ProbeTopic;
import io.ternmq.checker.testbed.Procedures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Gives power to a node whose past differs from the others'. Random timing rarely arranges that. */
final class StaleReplicas {
    /** Long enough for several elections. */
    private static final Duration SPLIT_TIME = Duration.ofSeconds(8);

    private static final Duration SETTLE_TIME = Duration.ofSeconds(2);

    private StaleReplicas() {}

    /**
     * One of three nodes is down while a fourth joins, and returns with a corrupt log. After the repair, it can reach
     * only one old member. The two are a majority of the old members, but not of the new ones.
     */
    static void corruptDuringResize(Injection fault) {
        var procedures = new Procedures(fault.servers(), fault.random);
        procedures.ensureSpare();
        var topic = new ProbeTopic(fault.servers());
        topic.create();
        List<Machine> followers = followers(fault);
        Machine repaired = fault.note(followers.get(0));
        Machine partner = followers.get(1);
        repaired.kill();
        topic.send(procedures.addSpare(), SETTLE_TIME);
        Corruption.ofWholeLog(fault, repaired);
        repaired.release();
        procedures.awaitMembers();

        List<Machine> others = new ArrayList<>(fault.serversExcept(repaired));
        others.remove(partner);
        // The partner falls behind first, so that it votes for the repaired node.
        Network.Cut first = fault.network().separate(List.of(partner), others);
        Time.letPass(Duration.ofMillis(200));
        Network.Cut second = fault.network().separate(List.of(repaired), others);
        long splitMicros = Time.nowMicros();
        topic.send(repaired, SPLIT_TIME);
        fault.testbed.recorder().record(Operation.of("run", Type.NO_QUORUM), Outcome.OK, splitMicros);
        second.heal();
        first.heal();
        topic.read();
    }

    /**
     * A topic is deleted and created again. All nodes but one then reload their state from a checkpoint, as a leader
     * does that steps down. The remaining node takes over a new shard that holds a part of the topic.
     */
    static void handOverNewShard(Injection fault) {
        var procedures = new Procedures(fault.servers(), fault.random);
        if (!procedures.canAddShard()) {
            return;
        }
        var topic = new ProbeTopic(fault.servers());
        topic.create();
        topic.delete();
        topic.create();
        List<Machine> followers = followers(fault);
        Machine successor = fault.note(followers.remove(0));
        Machine leader = fault.serversExcept(successor).stream()
                .filter(node -> !followers.contains(node))
                .findFirst()
                .orElseThrow();
        followers.forEach(follower -> fault.servers().transferLeadership(follower, 0, fault.random));
        fault.servers().transferLeadership(leader, 0, fault.random);
        procedures.awaitMembers();
        Time.letPass(SETTLE_TIME);

        procedures.addShardWithout(successor, leader);
        topic.extendToAllShards(fault.random);
        topic.send(leader, SETTLE_TIME);
        fault.servers().transferLeadership(successor, fault.shardCount() - 1, fault.random);
        topic.send(successor, SETTLE_TIME);
        topic.read();
    }

    /** Returns those of the first shard, in a random order. */
    private static List<Machine> followers(Injection fault) {
        Machine leader = fault.servers().leader(0).orElse(fault.target.servers().get(0));
        List<Machine> followers = new ArrayList<>(fault.serversExcept(leader));
        Collections.shuffle(followers, fault.random);
        return followers;
    }
}
