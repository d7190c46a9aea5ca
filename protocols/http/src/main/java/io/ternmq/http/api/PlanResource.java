package io.ternmq.http.api;

import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.OffsetAdmin;
import io.ternmq.admin.common.GroupDeletionPlan;
import io.ternmq.admin.common.NumberedPartition;
import io.ternmq.admin.common.PurgePlan;
import io.ternmq.admin.common.TopicDeletionPlan;
import io.ternmq.admin.text.DurationText;
import io.ternmq.admin.text.SizeText;
import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.Parameter;
import io.ternmq.http.call.ProblemException;
import io.ternmq.http.call.RequiredRole;
import io.ternmq.protocol.attribute.RetentionPlan;
import io.ternmq.protocol.attribute.ServerRetentionPlan;
import io.ternmq.protocol.attribute.TopicSetting;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** REST resource that says what a dangerous action would do. A reset has its plan as {@code preview}. */
public final class PlanResource {
    private static final String TOPIC = HttpCall.BASE + "/topics/{topic}/plans";
    private static final String GROUP = HttpCall.BASE + "/groups/{group}/plans";

    private static final Parameter<String> TIME =
            Parameter.text("time", "The new retention.time; 'default' removes it. If absent, it stays.");
    private static final Parameter<String> SIZE =
            Parameter.text("size", "The new retention.size; 'default' removes it. If absent, it stays.");
    private static final Parameter<String> LOG_TIME = Parameter.text("time", "The new log.retention-time.");
    private static final Parameter<String> LOG_SIZE = Parameter.text("size", "The new log.retention-size.");
    private static final Parameter<String> ONLY_TOPIC =
            Parameter.filter("topic", "Plans to remove this topic from the group, instead of deleting the group.");
    private static final Parameter<String> OF_TOPIC =
            Parameter.filter("topic", "The message's topic.").required();
    private static final Parameter<Integer> PARTITION = Parameter.number(
                    "partition-number", 0, Integer.MAX_VALUE, "Its partition, numbered across all shards.")
            .required();
    private static final Parameter<Long> OFFSET =
            Parameter.count("offset", "Its offset.").required();

    private PlanResource() {}

    public static List<Operation> operations() {
        return List.of(
                Operation.get(TOPIC + "/purge", "Shows what a purge would delete. Pass its end offsets to the purge.")
                        .requires(RequiredRole.LOGIN)
                        .returns(PurgePlan.class, (call, admin) -> PurgePlan.of(admin, call.path("topic"))),
                Operation.get(TOPIC + "/delete", "Shows what would be deleted with a topic.")
                        .requires(RequiredRole.LOGIN)
                        .returns(
                                TopicDeletionPlan.class,
                                (call, admin) -> TopicDeletionPlan.of(admin, call.path("topic"))),
                Operation.get(TOPIC + "/retention", "Counts the messages that a new retention would delete at once.")
                        .with(TIME, SIZE)
                        .requires(RequiredRole.LOGIN)
                        .returns(RetentionPlan.class, PlanResource::retention),
                Operation.get(
                                HttpCall.BASE + "/plans/retention",
                                "Estimates how many messages a new retention of the server would delete at once.")
                        .with(LOG_TIME, LOG_SIZE)
                        .responds(ServerRetentionPlan.class, PlanResource::serverRetention),
                Operation.get(GROUP + "/delete", "Shows the offsets that would be deleted with a group.")
                        .with(ONLY_TOPIC)
                        .requires(RequiredRole.LOGIN)
                        .returns(GroupDeletionPlan.class, PlanResource::groupDeletion),
                Operation.get(GROUP + "/skip", "Checks that a group can skip a message.")
                        .with(OF_TOPIC, PARTITION, OFFSET)
                        .requires(RequiredRole.LOGIN)
                        .responds(OffsetAdmin.Skip.class, PlanResource::skip));
    }

    private static RetentionPlan retention(HttpCall call, AdminAreas admin) {
        Map<String, String> changes = new HashMap<>();
        changes.compute(TopicSetting.RETENTION_TIME.key(), (name, none) -> call.get(TIME));
        changes.compute(TopicSetting.RETENTION_SIZE.key(), (name, none) -> call.get(SIZE));
        changes.replaceAll((name, value) -> value.equals("default") ? "" : value);
        return RetentionPlan.of(admin, call.path("topic"), changes);
    }

    private static void serverRetention(HttpCall call) {
        long timeMs = DurationText.require("time", call.get(LOG_TIME, "0s"), "a duration such as 7d")
                .toMillis();
        String size = call.get(LOG_SIZE, "0");
        long bytes =
                SizeText.parse(size).orElseThrow(() -> ProblemException.invalid("size", size, "a size such as 10GiB"));
        call.respondSlowly(admin -> ServerRetentionPlan.of(admin, timeMs, bytes));
    }

    private static GroupDeletionPlan groupDeletion(HttpCall call, AdminAreas admin) {
        String topic = call.get(ONLY_TOPIC);
        return topic == null
                ? GroupDeletionPlan.of(admin, call.path("group"))
                : GroupDeletionPlan.ofTopic(admin, call.path("group"), topic);
    }

    private static void skip(HttpCall call) {
        String topic = call.require(OF_TOPIC);
        int number = call.require(PARTITION);
        long offset = call.require(OFFSET);
        call.respond(admin -> {
            NumberedPartition found = NumberedPartition.find(admin, topic, number);
            return found.shard().offsets().previewSkip(call.path("group"), topic, found.queueId(), offset);
        });
    }
}
