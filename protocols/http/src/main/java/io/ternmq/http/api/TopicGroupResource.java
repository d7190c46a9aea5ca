package io.ternmq.http.api;

import io.ternmq.broker.admin.AdminService;
import io.ternmq.broker.admin.Backlog;
import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.ResponseSchema;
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
                        HttpCall.BASE + "/topics/{topic}/groups", "Lists the groups that have consumed the topic.")
                .responds(
                        ResponseSchema.list(TopicGroup.class),
                        httpCall ->
                                httpCall.respondList(adminService -> groups(adminService, httpCall.path("topic")))));
    }

    private static List<TopicGroup> groups(AdminService adminService, String topic) {
        String name = adminService.topics().get(topic).name();
        return adminService.backlog().recent().lags().stream()
                .filter(lag -> lag.topic().equals(name))
                .sorted(Comparator.comparing(Backlog.Lag::group))
                .map(lag -> new TopicGroup(
                        lag.group(),
                        adminService.clients().consumerCount(lag.group()),
                        lag.messages(),
                        lag.waitingMs() / 1_000))
                .toList();
    }
}
