package io.ternmq.http.api;

import io.ternmq.admin.MessageQuery;
import io.ternmq.admin.MonitorAdmin;
import io.ternmq.admin.Page;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.admin.TopicView;
import io.ternmq.http.call.BodyText;
import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.MessageJson;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.Parameter;
import io.ternmq.http.call.Problem;
import io.ternmq.http.call.ProblemException;
import io.ternmq.http.call.RawJson;
import io.ternmq.http.call.RequiredRole;
import io.ternmq.http.call.ResponseSchema;
import io.ternmq.http.messaging.SendResource;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Compatibility routes for scripts written for LiteMQ and GoMQ. New scripts should use the regular API. */
public final class CompatibilityRoutes {
    private static final String BROKER = HttpCall.BASE + "/broker";
    private static final String NAME_SERVER = HttpCall.BASE + "/nameserver";
    private static final int SHOWN_MAX = 100;
    private static final Parameter<String> TOPIC =
            Parameter.text("topic", "The topic.").required();

    private final ServerResource.Identity identity;
    private final SendResource sends;

    public CompatibilityRoutes(ServerResource.Identity identity, SendResource sends) {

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
                        .responds(
                                ResponseSchema.of(ServerResource.Identity.class), httpCall -> httpCall.json(identity)),
                Operation.get(BROKER + "/stats", "LiteMQ alias of /api/v1/stats.")
                        .responds(
                                ResponseSchema.of(MonitorAdmin.Stats.class),
                                httpCall -> httpCall.respond(
                                        admin -> admin.monitor().stats()))
                        .perShard(),
                Operation.get(BROKER + "/topics", "LiteMQ alias of /api/v1/topics.")
                        .with(HttpCall.CURSOR, HttpCall.LIMIT)
                        .responds(ResponseSchema.page(TopicView.class), CompatibilityRoutes::topics)
                        .perShard(),
                Operation.post(BROKER + "/topics/{topic}", "Creates a topic, as LiteMQ does.")
                        .accepts(PartitionsBody.class)
                        .responds(ResponseSchema.of(TopicView.class), CompatibilityRoutes::create)
                        .perShard(),
                Operation.delete(BROKER + "/topics/{topic}", "Deletes a topic, as LiteMQ does.")
                        .responds(
                                ResponseSchema.of(TopicView.class),
                                httpCall ->
                                        httpCall.respond(admin -> admin.topics().delete(httpCall.path("topic"))))
                        .perShard(),
                Operation.get(
                                NAME_SERVER + "/stats",
                                "LiteMQ alias of /api/v1/stats; the name server is built into the server.")
                        .responds(
                                ResponseSchema.of(MonitorAdmin.Stats.class),
                                httpCall -> httpCall.respond(
                                        admin -> admin.monitor().stats()))
                        .perShard(),
                Operation.get(NAME_SERVER + "/brokers", "Lists the brokers advertised to clients, as LiteMQ does.")
                        .responds(
                                ResponseSchema.list(ServerResource.Identity.class),
                                httpCall -> httpCall.json(Map.of("items", List.of(identity)))),
                Operation.get("/version", "Returns the version, as GoMQ does.")
                        .responds(
                                ResponseSchema.text("text/plain"),
                                httpCall -> httpCall.text(200, "text/plain", identity.version() + "\n")),
                Operation.get("/messages", "Shows the newest messages of a topic, as GoMQ does.")
                        .with(TOPIC)
                        .responds(ResponseSchema.list(MessageJson.class), CompatibilityRoutes::messages)
                        .perShard(),
                Operation.post("/pub", "Sends a message, as GoMQ does.")
                        .accepts(PubBody.class)
                        .requires(RequiredRole.LOGIN)
                        .responds(ResponseSchema.of(SendResource.Receipt.class), this::publish)
                        .perShard());
    }

    private static void topics(HttpCall httpCall) {
        var page = httpCall.page();
        httpCall.respondPage(
                admin -> admin.topics().list(new TopicAdmin.Selection("", false), TopicAdmin.Sort.NAME, page));
    }

    private static void create(HttpCall httpCall) {
        Integer partitions =
                httpCall.body(PartitionsBody.class, PartitionsBody.DEFAULT).partitions();
        TopicAdmin.Change change = new TopicAdmin.Change(partitions, null, null, null, null, null);
        httpCall.respond(admin -> admin.topics().put(httpCall.path("topic"), change));
    }

    private static void messages(HttpCall httpCall) {
        String topic = httpCall.require(TOPIC);
        httpCall.execute(
                admin -> admin.messages()
                        .browse(
                                new MessageQuery(
                                        topic,
                                        null,
                                        true,
                                        null,
                                        null,
                                        null,
                                        MessageQuery.Filter.ALL,
                                        Integer.MAX_VALUE),
                                Page.Request.first(SHOWN_MAX)),
                found -> httpCall.json(Map.of(
                        "items",
                        found.items().stream()
                                .map(message -> MessageJson.of(message, null))
                                .toList())));
    }

    private void publish(HttpCall httpCall) {
        PubBody body = httpCall.body(PubBody.class);
        if (body.topic == null || body.body == null || body.body.isNull()) { // an empty body is allowed
            throw new ProblemException(Problem.invalidValue("topic, body", "missing", "both"));
        }
        sends.send(httpCall, body.topic, BodyText.bytes(body.body, null));
    }
}
