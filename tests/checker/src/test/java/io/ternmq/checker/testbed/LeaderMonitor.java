package io.ternmq.checker.testbed;

import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Outcome;
import io.ternmq.checker.history.Recorder;
import io.ternmq.checker.history.Time;
import io.ternmq.checker.history.Type;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Records elections and leaders. It reads the nodes' votes from their disks, which no fault delays. Not thread-safe. */
final class LeaderMonitor {
    private final ServerTarget target;
    private final Recorder recorder;
    private final Map<NodeFiles, NodeFiles.Vote> votes = new HashMap<>();
    private final Map<NodeFiles, Recorder.Call> leaders = new HashMap<>();
    private final Map<NodeFiles, StaleLeader> staleLeaders = new HashMap<>();

    /** A leader that has yet to notice an election, with the delays of its threads until that election. */
    private record StaleLeader(long startMicros, RunQueueDelays delays) {}

    LeaderMonitor(ServerTarget target) {
        this.target = target;
        recorder = target.testbed().recorder();
    }

    void poll() {
        List<NodeFiles> before = List.copyOf(leaders.keySet());
        if (!target.layout().isCluster()) {
            var standalone = new NodeFiles(target.servers().get(0), Operation.ANY_SHARD);
            before.stream().filter(leader -> !leader.equals(standalone)).forEach(this::end);
            votes.clear(); // a cluster that is formed later counts its terms from the start
            begin(standalone);
            return;
        }
        before.stream().filter(leader -> leader.shard() == Operation.ANY_SHARD).forEach(this::end);
        for (int shard = 0; shard < target.layout().shards(); shard++) {
            for (Machine host : target.hosts()) {
                poll(new NodeFiles(host, shard));
            }
        }
    }

    private void poll(NodeFiles replica) {
        if (!target.members().contains(replica.machine())) {
            replica.machine().endDowntime();
            end(replica);
            return;
        }
        replica.vote().ifPresent(vote -> onVote(replica, vote));
        if (!leaders.containsKey(replica) || !hasSuccessor(replica)) {
            return;
        }
        if (replica.machine().isDown()) {
            end(replica);
        } else {
            staleLeaders.computeIfAbsent(
                    replica,
                    leader -> new StaleLeader(Time.nowMicros(), leader.machine().runQueueDelays()));
        }
    }

    private void onVote(NodeFiles replica, NodeFiles.Vote vote) {
        NodeFiles.Vote before = votes.put(replica, vote);
        if (vote.equals(before)) {
            return;
        }
        if (!vote.isForItself()) {
            end(replica);
            return;
        }
        onNoticed(replica);
        begin(replica);
        recorder.record(Operation.of(replica.machine().name(), Type.ELECTION)
                .value(replica.shard())
                .detail("term " + vote.term()));
    }

    private boolean hasSuccessor(NodeFiles replica) {
        return leaders.keySet().stream()
                .anyMatch(other -> other.shard() == replica.shard()
                        && votes.get(other).term() > votes.get(replica).term());
    }

    private void begin(NodeFiles replica) {
        leaders.computeIfAbsent(
                replica,
                leader -> recorder.invoke(
                        Operation.of(leader.machine().name(), Type.LEADER).value(leader.shard())));
    }

    private void end(NodeFiles replica) {
        Optional.ofNullable(leaders.remove(replica)).ifPresent(call -> call.complete(Outcome.OK));
        onNoticed(replica);
    }

    private void onNoticed(NodeFiles replica) {
        StaleLeader stale = staleLeaders.remove(replica);
        if (stale != null) {
            long starvedMicros = replica.machine().runQueueDelays().longestMicrosSince(stale.delays());
            recorder.record(
                    Operation.of(replica.machine().name(), Type.STALE_LEADER)
                            .value(replica.shard())
                            .at("", starvedMicros),
                    Outcome.OK,
                    stale.startMicros());
        }
    }
}
