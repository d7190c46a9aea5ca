package io.ternmq.checker.fault;

import io.ternmq.checker.history.Time;
import io.ternmq.checker.testbed.FaultLibrary.Setting;
import io.ternmq.checker.testbed.Machine;
import io.ternmq.checker.testbed.Network;
import io.ternmq.checker.testbed.NodeFiles;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Changes of leader. */
final class RaftFaults {
    private static final int STALLED_VOTES = 3;
    /** Long enough for each administrator to recreate a topic. */
    private static final Duration SPLIT_MIN = Duration.ofSeconds(5);

    private RaftFaults() {}

    static void transfer(Injection fault) {
        Machine next = fault.note(fault.oneOf(fault.target.servers()));
        fault.servers().transferLeadership(next, fault.random.nextInt(fault.shardCount()), fault.random);
    }

    /**
     * Cuts the link between the first shard's leader and the leader of another shard. Both keep their quorum, but the
     * second one learns of changes to topics and groups only after the link returns.
     */
    static void splitLeaders(Injection fault) {
        int shard = 1 + fault.random.nextInt(fault.shardCount() - 1);
        Machine first = fault.note(fault.servers().leader(0).orElseGet(() -> fault.oneOf(fault.target.servers())));
        Machine second = fault.servers().leader(shard).orElse(first);
        if (second.equals(first)) {
            second = fault.oneOf(fault.serversExcept(first));
            fault.servers().transferLeadership(second, shard, fault.random);
        }
        Network.Cut cut = fault.network().separate(List.of(first), List.of(fault.note(second)));
        Time.letPass(SPLIT_MIN);
        fault.healLater(cut::heal);
    }

    /**
     * A follower accepts entries that it cannot write yet, votes for a candidate that lacks them, and gets its disk back
     * while the old leader still waits for it. Random timing rarely arranges that.
     */
    static void stallVoter(Injection fault) {
        for (int i = 0; i < STALLED_VOTES; i++) {
            int shard = fault.random.nextInt(fault.shardCount());
            Optional<Machine> leader = fault.servers().leader(shard);
            List<Machine> followers = new ArrayList<>(fault.servers().replicasOf(shard));
            if (leader.isPresent() && followers.remove(leader.get()) && followers.size() > 1) {
                Collections.shuffle(followers, fault.random);
                Machine voter = fault.note(followers.remove(0));
                stallVoter(fault.network(), List.of(leader.get()), new NodeFiles(voter, shard), followers);
            }
            Time.letPass(Duration.ofSeconds(2));
        }
    }

    private static void stallVoter(Network network, List<Machine> leader, NodeFiles voter, List<Machine> candidates) {
        long term = voter.term();
        voter.machine().faults().add(Setting.STALLS_RAFT_LOG, 1);
        Time.letPass(Duration.ofMillis(100));
        Network.Cut fromCandidates = network.separate(leader, candidates);
        Time.letPass(Duration.ofMillis(100));
        Network.Cut fromVoter = network.drop(leader, List.of(voter.machine()));
        boolean _ = Time.await(Duration.ofMillis(2_200), Duration.ofMillis(3), () -> voter.term() > term);
        voter.machine().faults().add(Setting.STALLS_RAFT_LOG, -1);
        Time.letPass(Duration.ofMillis(600));
        fromVoter.heal();
        fromCandidates.heal();
    }
}
