package io.ternmq.http.api;

import io.ternmq.broker.manage.Page;
import io.ternmq.broker.manage.TopicView;
import io.ternmq.broker.manage.Topics;
import io.ternmq.http.call.BodyText;
import io.ternmq.http.call.Call;
import io.ternmq.http.call.MessageJson;
import io.ternmq.http.call.Needed;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.Parameter;
import io.ternmq.http.call.Problem;
import io.ternmq.http.call.ProblemException;
import io.ternmq.http.call.RawJson;
import io.ternmq.http.call.Shape;
import io.ternmq.http.messaging.SendResource;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Compatibility routes for scripts written for LiteMQ and GoMQ. New scripts should use the regular API. */
public final class FormerPaths {
    private static final String BROKER = Call.BASE + "/broker";
    private static final String NAME_SERVER = Call.BASE + "/nameserver";
    private static final int SHOWN_MAX = 100;
    private static final Parameter<String> TOPIC =
            Parameter.text("topic", "The topic.").required();

    private final ServerResource server;
    private final ServerResource.Identity identity;
    private final SendResource sends;

    public FormerPaths(ServerResource server, ServerResource.Identity identity, SendResource sends) {
        this.server = server;
        this.identity = identity;
        this.sends = sends;
    }

    /** The partition count of a new topic; 8 by default. */
    public record PartitionsBody(@Nullable Integer partitions) {
        static final PartitionsBody DEFAULT = new PartitionsBody(null);
    }

    /**
     * A message in GoMQ's format.
     *
     * @param qos the MQTT QoS; ignored, since every message is stored
     * @param retain the MQTT retain flag; ignored
     */
    public record PubBody(
            @Nullable String topic,
            @Nullable RawJson body,
            @Nullable Integer qos,
            @Nullable Integer retain) {}

    public List<Operation> operations() {
        return List.of(
                Operation.get(BROKER + "/info", "LiteMQ alias of /api/v1/server.")
                        .answers(Shape.of(ServerResource.Identity.class), call -> call.json(identity)),
                Operation.get(BROKER + "/stats", "LiteMQ alias of /api/v1/stats.")
                        .answers(Shape.of(ServerResource.Stats.class), call -> call.answer(server::stats)),
                Operation.get(BROKER + "/topics", "LiteMQ alias of /api/v1/topics.")
                        .with(Call.CURSOR, Call.LIMIT)
                        .answers(Shape.page(TopicView.class), FormerPaths::topics),
                Operation.post(BROKER + "/topics/{topic}", "Creates a topic, as LiteMQ does.")
                        .takes(PartitionsBody.class)
                        .noted("topic create", "topic")
                        .answers(Shape.of(TopicView.class), FormerPaths::create),
                Operation.delete(BROKER + "/topics/{topic}", "Deletes a topic, as LiteMQ does.")
                        .noted("topic delete", "topic")
                        .answers(
                                Shape.of(TopicView.class),
                                call -> call.answer(desk -> desk.topics().delete(call.path("topic")))),
                Operation.get(NAME_SERVER + "/stats", "LiteMQ alias of /api/v1/stats; the name server is built into the server.")
                        .answers(Shape.of(ServerResource.Stats.class), call -> call.answer(server::stats)),
                Operation.get(NAME_SERVER + "/brokers", "Lists the brokers advertised to clients, as LiteMQ does.")
                        .answers(
                                Shape.list(ServerResource.Identity.class),
                                call -> call.json(Map.of("items", List.of(identity)))),
                Operation.get("/version", "Returns the version, as GoMQ does.")
                        .answers(
                                Shape.text("text/plain"),
                                call -> call.text(200, "text/plain", identity.version() + "\n")),
                Operation.get("/messages", "Shows the newest messages of a topic, as GoMQ does.")
                        .with(TOPIC)
                        .answers(Shape.list(MessageJson.class), FormerPaths::messages),
                Operation.post("/pub", "Sends a message, as GoMQ does.")
                        .takes(PubBody.class)
                        .needs(Needed.LOGIN)
                        .answers(Shape.of(SendResource.Receipt.class), this::publish));
    }

    private static void topics(Call call) {
        var page = call.page();
        call.answerPage(desk -> desk.topics().list(new Topics.Selection("", false), page));
    }

    private static void create(Call call) {
        Integer partitions =
                call.body(PartitionsBody.class, PartitionsBody.DEFAULT).partitions();
        Topics.Change change = new Topics.Change(partitions, null, null, null, null, null);
        call.answer(desk -> desk.topics().put(call.path("topic"), change, Topics.Mode.PUT));
    }

    private static void messages(Call call) {
        String topic = call.require(TOPIC);
        call.ask(
                desk -> desk.messages().newest(topic, Page.Request.first(SHOWN_MAX)),
                found -> call.json(Map.of(
                        "items",
                        found.items().stream()
                                .map(message -> MessageJson.of(message, null))
                                .toList())));
    }

    private void publish(Call call) {
        PubBody body = call.body(PubBody.class);
        if (body.topic == null || body.body == null || body.body.isNull()) { // an empty body is allowed
            throw new ProblemException(Problem.wrongValue("topic, body", "missing", "both"));
        }
        sends.send(call, body.topic, BodyText.bytes(body.body, null));
    }
}
