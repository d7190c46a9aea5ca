package io.ternmq.alert;

import io.ternmq.admin.HealthProblem;
import io.ternmq.admin.problem.ProblemKind;
import io.ternmq.node.Node;
import io.ternmq.node.ShardHandle;
import io.ternmq.protocol.access.SettingStore;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateTable;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Notifies the channels while the metadata shard has no leader, which is when nobody else can. Each node does this for
 * itself, with the rules and channels in its own replica. Thread-safe.
 */
public final class LeaderlessAlerts implements AutoCloseable {
    private final Node node;
    private final String name;
    private @Nullable Alerts alerts;
    private boolean isClosed;

    /** @param name the node's address. It keeps these notifications in a group of their own, apart from the leader's */
    public LeaderlessAlerts(Node node, String name) {
        this.node = node;
        this.name = name;
    }

    /** Call periodically, with the conditions that this node can see. */
    public synchronized void evaluate(List<HealthProblem> problems) {
        ShardHandle metadata = node.router().metadata();
        boolean isLeaderless = problems.stream()
                .anyMatch(problem -> ProblemKind.NO_LEADER.matches(problem)
                        && problem.node().equals(name)
                        && problem.subject().equals(metadata.brokerName()));
        if (isClosed || (alerts == null && !isLeaderless)) {
            return;
        }
        Alerts current = alerts;
        if (current == null) {
            current = Alerts.withoutHistory(
                    name,
                    new ReplicaSettings(metadata),
                    node.authentication(),
                    node.clock(),
                    node.memory().limits());
            alerts = current;
        }
        current.evaluateProblems(isLeaderless ? problems : List.of());
        current.sendNotifications();
        if (!isLeaderless && current.isIdle()) {
            current.close();
            alerts = null;
        }
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        if (alerts != null) {
            alerts.close();
        }
    }

    private record ReplicaSettings(ShardHandle metadata) implements SettingStore {
        @Override
        public StateTable committed() {
            return metadata.catalog().table();
        }

        @Override
        public <V> void put(StateKey<V> key, V value) {
            throw noLeader();
        }

        @Override
        public void delete(StateKey<?> key) {
            throw noLeader();
        }

        @Override
        public <T> T change(Function<Edit, T> rule) {
            throw noLeader();
        }

        private RejectedException noLeader() {
            return new RejectedException(ErrorCode.STOPPED, metadata.brokerName() + " has no leader");
        }
    }
}
