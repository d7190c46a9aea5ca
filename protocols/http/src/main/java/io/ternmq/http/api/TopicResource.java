package io.ternmq.http.api;

import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.NumberedOffset;
import io.ternmq.admin.Page;
import io.ternmq.admin.PartitionView;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.admin.TopicView;
import io.ternmq.admin.common.BoundedDeletion;
import io.ternmq.admin.common.PurgePlan;
import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.Parameter;
import io.ternmq.http.call.ProblemException;
import io.ternmq.http.call.RequiredRole;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** REST resource for topics and their partitions. */
public final class TopicResource {
    private static final String TOPICS = HttpCall.BASE + "/topics";
    private static final String TOPIC = TOPICS + "/{topic}";
    private static final Parameter<String> TEXT =
            Parameter.filter("text", "Only topics whose names contain this text.");
    private static final Parameter<Boolean> ALL =
            Parameter.flag("all", "Also lists retry, dead-letter and system topics.");

    private static final Parameter<TopicAdmin.Sort> SORT =
            Parameter.oneOf("sort", TopicAdmin.Sort.class, "The sort order; by name by default.");

    private static final Parameter<Long> MESSAGES_MAX = Parameter.count(
            "messages-max", "Rejects the deletion if the topic has more stored and delayed messages than this.");

    private TopicResource() {}

    public record TopicBody(
            @Nullable String name,
            @Nullable Integer partitions,
            @Nullable Integer totalPartitions,
            @Nullable String type,
            @Nullable Boolean compacted,
            @Nullable Boolean readable,
            @Nullable Boolean writable,
            @Nullable Map<String, String> attributes) {
        static final TopicBody NOTHING = new TopicBody(null, null, null, null, null, null, null, null);

        TopicAdmin.Change change() {
            if (partitions != null && totalPartitions != null) {
                throw ProblemException.invalid("partitions", partitions.toString(), "none beside totalPartitions");
            }
            return new TopicAdmin.Change(partitions, type, compacted, readable, writable, attributes);
        }
    }

    /** @param before deletes only the messages before these offsets */
    public record PurgeBody(@Nullable List<OffsetBody> before) {}

    public record TopicPurge(long purged) {}

    public static List<Operation> operations() {
        return List.of(
                Operation.get(TOPIC + "/groups", "Lists the groups that have consumed the topic.")
                        .requires(RequiredRole.LOGIN)
                        .returnsList(
                                TopicAdmin.TopicGroup.class,
                                (call, admin) -> admin.topics().groups(call.path("topic"))),
                Operation.get(TOPICS, "Lists topics.")
                        .with(TEXT, ALL, SORT)
                        .requires(RequiredRole.LOGIN)
                        .returnsPage(TopicView.class, TopicResource::list),
                Operation.post(TOPICS, "Creates a topic.")
                        .accepts(TopicBody.class)
                        .requires(RequiredRole.LOGIN)
                        .responds(TopicView.class, TopicResource::create),
                Operation.get(TOPIC, "Shows a topic.")
                        .requires(RequiredRole.LOGIN)
                        .returns(
                                TopicView.class, (call, admin) -> admin.topics().get(call.path("topic"))),
                Operation.put(
                                TOPIC,
                                "Creates a topic, or updates the given properties; partitions can be added while clients "
                                        + "are running.")
                        .accepts(TopicBody.class)
                        .requires(RequiredRole.LOGIN)
                        .responds(TopicView.class, TopicResource::put),
                Operation.delete(TOPIC, "Deletes a topic with its messages and all group offsets for it.")
                        .with(MESSAGES_MAX)
                        .requires(RequiredRole.LOGIN)
                        .responds(TopicView.class, TopicResource::delete),
                Operation.post(
                                TOPIC + "/purge",
                                "Deletes a topic's stored messages; the topic, its offsets and its delayed messages stay.")
                        .accepts(PurgeBody.class)
                        .requires(RequiredRole.LOGIN)
                        .responds(TopicPurge.class, TopicResource::purge),
                Operation.get(
                                TOPIC + "/partitions",
                                "Lists the partitions of a topic with their offset and time ranges.")
                        .requires(RequiredRole.LOGIN)
                        .returnsPage(
                                PartitionView.class,
                                (call, admin) -> admin.topics().partitions(call.path("topic"), call.page())));
    }

    private static Page<TopicView> list(HttpCall call, AdminAreas admin) {
        var selection = new TopicAdmin.Selection(call.get(TEXT, ""), call.get(ALL, false));
        return admin.topics().list(selection, call.get(SORT, TopicAdmin.Sort.NAME), call.page());
    }

    private static void create(HttpCall call) {
        TopicBody body = call.body(TopicBody.class);
        if (body.name == null) {
            throw ProblemException.invalid("name", "missing", "the topic's name");
        }
        TopicAdmin.Change change = body.change();
        call.execute(
                admin -> body.totalPartitions == null
                        ? admin.topics().create(body.name, change)
                        : admin.topics().createWithTotal(body.name, body.totalPartitions, change),
                topic -> call.json(201, topic));
    }

    private static void put(HttpCall call) {
        TopicBody body = call.body(TopicBody.class, TopicBody.NOTHING);
        TopicAdmin.Change change = body.change();
        call.respond(admin -> {
            call.checkPrecondition(() -> admin.topics().get(call.path("topic")));
            return body.totalPartitions == null
                    ? admin.topics().put(call.path("topic"), change)
                    : admin.topics().putWithTotal(call.path("topic"), body.totalPartitions, change);
        });
    }

    private static void delete(HttpCall call) {
        Long messagesMax = call.get(MESSAGES_MAX);
        call.respond(admin -> messagesMax == null
                ? admin.topics().delete(call.path("topic"))
                : new BoundedDeletion(call.path("topic"), messagesMax).apply(admin));
    }

    private static void purge(HttpCall call) {
        String topic = call.path("topic");
        List<OffsetBody> before = call.body(PurgeBody.class, new PurgeBody(null)).before;
        List<NumberedOffset> ends = before == null ? null : OffsetBody.offsets(before);
        call.respond(admin -> new TopicPurge(
                ends == null
                        ? admin.topics().purge(topic)
                        : PurgePlan.of(admin, topic, ends).apply(admin)));
    }
}
