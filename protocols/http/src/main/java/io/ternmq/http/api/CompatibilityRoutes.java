package io.ternmq.http.api;

import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.MessageQuery;
import io.ternmq.admin.Page;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.admin.TopicView;
import io.ternmq.admin.common.FirstItems;
import io.ternmq.http.api.ServerResource.Identity;
import io.ternmq.http.call.BodyText;
import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.MessageJson;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.Parameter;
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
            Parameter.filter("topic", "The topic.").required();

    private final Identity identity;
    private final SendResource sends;

    public CompatibilityRoutes(Identity identity, SendResource sends) {

        this.identity = identity;
        this.sends = sends;
    }

    /** The partition count of a new topic; 8 by default. */
    public record PartitionsBody(@Nullable Integer partitions) {
        static final PartitionsBody DEFAULT = new PartitionsBody(null);
    }

    /** A message in GoMQ's format. */
    public record PubBody(
            @Nullable String topic,
            @Nullable RawJson body,
            @Nullable Integer qos,
            @Nullable Integer retain) {}

    public List<Operation> operations() {
        return List.of(
                Operation.get(BROKER + "/info", "LiteMQ alias of /api/v1/server.")
                        .responds(Identity.class, call -> call.json(identity)),
                ServerResource.stats(BROKER + "/stats", "LiteMQ alias of /api/v1/stats."),
                Operation.get(BROKER + "/topics", "LiteMQ alias of /api/v1/topics.")
                        .returnsPage(TopicView.class, CompatibilityRoutes::topics)
                        .perShard(),
                Operation.post(BROKER + "/topics/{topic}", "Creates a topic, as LiteMQ does.")
                        .accepts(PartitionsBody.class)
                        .responds(TopicView.class, CompatibilityRoutes::create)
                        .perShard(),
                Operation.delete(BROKER + "/topics/{topic}", "Deletes a topic, as LiteMQ does.")
                        .returns(
                                TopicView.class, (call, admin) -> admin.topics().delete(call.path("topic")))
                        .perShard(),
                ServerResource.stats(
                        NAME_SERVER + "/stats",
                        "LiteMQ alias of /api/v1/stats; the name server is built into the server."),
                Operation.get(NAME_SERVER + "/brokers", "Lists the brokers advertised to clients, as LiteMQ does.")
                        .responds(
                                ResponseSchema.list(Identity.class),
                                call -> call.json(Map.of("items", List.of(identity)))),
                Operation.get("/version", "Returns the version, as GoMQ does.")
                        .responds(
                                ResponseSchema.text("text/plain"),
                                call -> call.text(200, "text/plain", identity.version() + "\n")),
                Operation.get("/messages", "Shows the newest messages of a topic, as GoMQ does.")
                        .with(TOPIC)
                        .returnsFirst(MessageJson.class, CompatibilityRoutes::messages)
                        .perShard(),
                sends.guard(Operation.post("/pub", "Sends a message, as GoMQ does.")
                        .accepts(PubBody.class)
                        .requires(RequiredRole.LOGIN)
                        .responds(SendResource.Receipt.class, this::publish)
                        .perShard()));
    }

    private static Page<TopicView> topics(HttpCall call, AdminAreas admin) {
        return admin.topics().list(new TopicAdmin.Selection("", false), TopicAdmin.Sort.NAME, call.page());
    }

    private static void create(HttpCall call) {
        Integer partitions =
                call.body(PartitionsBody.class, PartitionsBody.DEFAULT).partitions();
        TopicAdmin.Change change = new TopicAdmin.Change(partitions, null, null, null, null, null);
        call.respond(admin -> admin.topics().put(call.path("topic"), change));
    }

    private static FirstItems<MessageJson> messages(HttpCall call, AdminAreas admin) {
        var query = new MessageQuery(
                call.require(TOPIC), null, true, null, null, null, MessageQuery.Filter.ALL, Integer.MAX_VALUE);
        Page<MessageJson> page = admin.messages()
                .browse(query, Page.Request.first(SHOWN_MAX))
                .map(message -> MessageJson.of(message, null));
        return new FirstItems<>(page.items(), page.next() != null);
    }

    private void publish(HttpCall call) {
        PubBody body = call.body(PubBody.class);
        if (body.topic == null || body.body == null || body.body.isNull()) { // an empty body is allowed
            throw ProblemException.invalid("topic, body", "missing", "both");
        }
        sends.send(call, body.topic, BodyText.bytes(body.body, null));
    }
}
