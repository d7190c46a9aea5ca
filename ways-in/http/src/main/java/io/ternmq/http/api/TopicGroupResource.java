package io.ternmq.http.api;

import io.ternmq.broker.manage.Backlog;
import io.ternmq.broker.manage.Desk;
import io.ternmq.http.call.Call;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.Shape;
import java.util.Comparator;
import java.util.List;

/** REST resource for the groups that consume a topic. */
public final class TopicGroupResource {
    private TopicGroupResource() {}

    /**
     * A group that consumes a topic.
     *
     * @param members the number of connected consumers
     * @param lagSeconds the age of the oldest unconsumed message; 0 if there is no lag
     */
    public record TopicGroup(String group, int members, long lagMessages, long lagSeconds) {}

    public static List<Operation> operations() {
        return List.of(Operation.get(
                        Call.BASE + "/topics/{topic}/groups", "Lists the groups that have consumed the topic.")
                .answers(
                        Shape.list(TopicGroup.class),
                        call -> call.answerList(desk -> groups(desk, call.path("topic")))));
    }

    private static List<TopicGroup> groups(Desk desk, String topic) {
        String name = desk.topics().get(topic).name();
        return desk.backlog().recent().lags().stream()
                .filter(lag -> lag.topic().equals(name))
                .sorted(Comparator.comparing(Backlog.Lag::group))
                .map(lag -> new TopicGroup(
                        lag.group(),
                        desk.clients().consumerCount(lag.group()),
                        lag.messages(),
                        lag.waitingMs() / 1_000))
                .toList();
    }
}
