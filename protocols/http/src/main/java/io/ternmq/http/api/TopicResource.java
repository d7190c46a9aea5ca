package io.ternmq.http.api;

import io.ternmq.admin.PartitionView;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.admin.TopicView;
import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.Parameter;
import io.ternmq.http.call.Problem;
import io.ternmq.http.call.ProblemException;
import io.ternmq.http.call.RequiredRole;
import io.ternmq.http.call.ResponseSchema;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** REST resource for topics and their partitions. */
public final class TopicResource {
    private static final String TOPICS = HttpCall.BASE + "/topics";
    private static final String TOPIC = TOPICS + "/{topic}";
    private static final Parameter<String> TEXT = Parameter.text("text", "Only topics whose names contain this text.");
    private static final Parameter<Boolean> ALL =
            Parameter.flag("all", "Also lists retry, dead-letter and system topics.");

    private static final Parameter<TopicAdmin.Sort> SORT =
            Parameter.oneOf("sort", TopicAdmin.Sort.class, "The sort order; by name by default.");

    private TopicResource() {}

    /**
     * A request to create or update a topic.
     *
     * @param partitions 8 by default
     * @param type normal, fifo, delay, transaction or priority to allow only that message type, or any
     * @param attributes attributes to set; an empty value removes one
     */
    public record TopicBody(
            @Nullable String name,
            @Nullable Integer partitions,
            @Nullable String type,
            @Nullable Boolean compacted,
            @Nullable Boolean readable,
            @Nullable Boolean writable,
            @Nullable Map<String, String> attributes) {
        static final TopicBody NOTHING = new TopicBody(null, null, null, null, null, null, null);

        TopicAdmin.Change change() {
            return new TopicAdmin.Change(partitions, type, compacted, readable, writable, attributes);
        }
    }

    /** @param purged the number of deleted messages */
    public record TopicPurge(long purged) {}

    public static List<Operation> operations() {
        return List.of(
                Operation.get(TOPIC + "/groups", "Lists the groups that have consumed the topic.")
                        .responds(
                                ResponseSchema.list(TopicAdmin.TopicGroup.class),
                                httpCall -> httpCall.respondList(
                                        admin -> admin.topics().groups(httpCall.path("topic")))),
                Operation.get(TOPICS, "Lists topics.")
                        .with(TEXT, ALL, SORT, HttpCall.CURSOR, HttpCall.LIMIT)
                        .requires(RequiredRole.LOGIN)
                        .responds(ResponseSchema.page(TopicView.class), TopicResource::list),
                Operation.post(TOPICS, "Creates a topic.")
                        .accepts(TopicBody.class)
                        .requires(RequiredRole.LOGIN)
                        .responds(ResponseSchema.of(TopicView.class), TopicResource::create),
                Operation.get(TOPIC, "Shows a topic.")
                        .requires(RequiredRole.LOGIN)
                        .responds(
                                ResponseSchema.of(TopicView.class),
                                httpCall ->
                                        httpCall.respond(admin -> admin.topics().get(httpCall.path("topic")))),
                Operation.put(
                                TOPIC,
                                "Creates a topic, or updates the given properties; partitions can be added while clients "
                                        + "are running.")
                        .accepts(TopicBody.class)
                        .requires(RequiredRole.LOGIN)
                        .responds(ResponseSchema.of(TopicView.class), TopicResource::put),
                Operation.delete(TOPIC, "Deletes a topic with its messages and all group offsets for it.")
                        .requires(RequiredRole.LOGIN)
                        .responds(
                                ResponseSchema.of(TopicView.class),
                                httpCall ->
                                        httpCall.respond(admin -> admin.topics().delete(httpCall.path("topic")))),
                Operation.post(
                                TOPIC + "/purge",
                                "Deletes a topic's stored messages; the topic, its offsets and its delayed messages stay.")
                        .requires(RequiredRole.LOGIN)
                        .responds(
                                ResponseSchema.of(TopicPurge.class),
                                httpCall -> httpCall.respond(
                                        admin -> new TopicPurge(admin.topics().purge(httpCall.path("topic"))))),
                Operation.get(
                                TOPIC + "/partitions",
                                "Lists the partitions of a topic with their offset and time ranges.")
                        .with(HttpCall.CURSOR, HttpCall.LIMIT)
                        .requires(RequiredRole.LOGIN)
                        .responds(ResponseSchema.page(PartitionView.class), TopicResource::partitions));
    }

    private static void list(HttpCall httpCall) {
        TopicAdmin.Selection selection = new TopicAdmin.Selection(httpCall.get(TEXT, ""), httpCall.get(ALL, false));
        TopicAdmin.Sort sort = httpCall.get(SORT, TopicAdmin.Sort.NAME);
        var page = httpCall.page();
        httpCall.respondPage(admin -> admin.topics().list(selection, sort, page));
    }

    private static void create(HttpCall httpCall) {
        TopicBody body = httpCall.body(TopicBody.class);
        if (body.name == null) {
            throw new ProblemException(Problem.invalidValue("name", "missing", "the topic's name"));
        }
        httpCall.execute(admin -> admin.topics().create(body.name, body.change()), topic -> httpCall.json(201, topic));
    }

    private static void put(HttpCall httpCall) {
        TopicBody body = httpCall.body(TopicBody.class, TopicBody.NOTHING);
        httpCall.respond(admin -> {
            httpCall.checkCreateOnly(() -> admin.topics().get(httpCall.path("topic")));
            return admin.topics().put(httpCall.path("topic"), body.change());
        });
    }

    private static void partitions(HttpCall httpCall) {
        var page = httpCall.page();
        httpCall.respondPage(admin -> admin.topics().partitions(httpCall.path("topic"), page));
    }
}
