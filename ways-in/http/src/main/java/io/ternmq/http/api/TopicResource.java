package io.ternmq.http.api;

import io.ternmq.broker.manage.PartitionView;
import io.ternmq.broker.manage.TopicView;
import io.ternmq.broker.manage.Topics;
import io.ternmq.http.call.Call;
import io.ternmq.http.call.Needed;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.Parameter;
import io.ternmq.http.call.Problem;
import io.ternmq.http.call.ProblemException;
import io.ternmq.http.call.Shape;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** REST resource for topics and their partitions. */
public final class TopicResource {
    private static final String TOPICS = Call.BASE + "/topics";
    private static final String TOPIC = TOPICS + "/{topic}";
    private static final Parameter<String> TEXT = Parameter.text("text", "Only topics whose names contain this text.");
    private static final Parameter<Boolean> ALL = Parameter.flag(
            "all", "Also lists retry, dead-letter and system topics.");

    private static final Parameter<Topics.Sort> SORT =
            Parameter.oneOf("sort", Topics.Sort.class, "The sort order; by name by default.");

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

        Topics.Change change() {
            return new Topics.Change(partitions, type, compacted, readable, writable, attributes);
        }
    }

    public static List<Operation> operations() {
        return List.of(
                Operation.get(TOPICS, "Lists topics.")
                        .with(TEXT, ALL, SORT, Call.CURSOR, Call.LIMIT)
                        .needs(Needed.LOGIN)
                        .answers(Shape.page(TopicView.class), TopicResource::list),
                Operation.post(TOPICS, "Creates a topic.")
                        .takes(TopicBody.class)
                        .noted("topic create", "name")
                        .needs(Needed.LOGIN)
                        .answers(Shape.of(TopicView.class), TopicResource::create),
                Operation.get(TOPIC, "Shows a topic.")
                        .needs(Needed.LOGIN)
                        .answers(
                                Shape.of(TopicView.class),
                                call -> call.answer(desk -> desk.topics().get(call.path("topic")))),
                Operation.put(
                                TOPIC,
                                "Creates a topic, or updates the given properties; partitions can be added while clients " + "are running.")
                        .takes(TopicBody.class)
                        .noted("topic set", "topic")
                        .needs(Needed.LOGIN)
                        .answers(Shape.of(TopicView.class), TopicResource::put),
                Operation.delete(TOPIC, "Deletes a topic with its messages and all group offsets for it.")
                        .noted("topic delete", "topic")
                        .needs(Needed.LOGIN)
                        .answers(
                                Shape.of(TopicView.class),
                                call -> call.answer(desk -> desk.topics().delete(call.path("topic")))),
                Operation.get(TOPIC + "/partitions", "Lists the partitions of a topic with their offset and time ranges.")
                        .with(Call.CURSOR, Call.LIMIT)
                        .needs(Needed.LOGIN)
                        .answers(Shape.page(PartitionView.class), TopicResource::partitions));
    }

    private static void list(Call call) {
        Topics.Selection selection = new Topics.Selection(call.get(TEXT, ""), call.get(ALL, false));
        Topics.Sort sort = call.get(SORT, Topics.Sort.NAME);
        var page = call.page();
        call.answerPage(desk -> desk.topics().list(selection, sort, page));
    }

    private static void create(Call call) {
        TopicBody body = call.body(TopicBody.class);
        if (body.name == null) {
            throw new ProblemException(Problem.wrongValue("name", "missing", "the topic's name"));
        }
        call.ask(
                desk -> desk.topics().put(body.name, body.change(), Topics.Mode.CREATE),
                topic -> call.json(201, topic));
    }

    private static void put(Call call) {
        TopicBody body = call.body(TopicBody.class, TopicBody.NOTHING);
        call.answer(desk -> desk.topics().put(call.path("topic"), body.change(), Topics.Mode.PUT));
    }

    private static void partitions(Call call) {
        var page = call.page();
        call.answerPage(desk -> desk.topics().partitions(call.path("topic"), page));
    }
}
