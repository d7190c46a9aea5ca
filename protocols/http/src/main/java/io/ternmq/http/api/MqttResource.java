package io.ternmq.http.api;

import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.MqttAdmin;
import io.ternmq.admin.Page;
import io.ternmq.http.call.BodyText;
import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.Parameter;
import io.ternmq.http.call.ResponseSchema;
import java.time.Instant;
import java.util.List;

/**
 * REST resource for MQTT's sessions, subscriptions and retained messages. Client ids and filters are query parameters,
 * because they may be any text, such as {@code ..} or {@code a//b}.
 */
public final class MqttResource {
    private static final String MQTT = HttpCall.BASE + "/mqtt";
    private static final String SESSIONS = MQTT + "/sessions";
    private static final String SUBSCRIPTIONS = MQTT + "/subscriptions";
    private static final String RETAINED = MQTT + "/retained";
    private static final String SHORT_PAGES = " A page may be short or empty and still have a next one.";
    private static final int BODY_BYTES_DEFAULT = 4_096;

    private static final Parameter<String> CLIENT = Parameter.text("client", "The client id.");
    private static final Parameter<String> PREFIX = Parameter.filter("prefix", "Only client ids that begin with this.");
    private static final Parameter<String> USER = Parameter.filter("user", "Only the sessions of this user.");
    private static final Parameter<Boolean> CONNECTED =
            Parameter.flag("connected", "Only connected sessions if true, only offline ones if false.");
    private static final Parameter<String> TOPIC =
            Parameter.filter("topic", "Only subscriptions that match this MQTT topic name.");
    private static final Parameter<String> FILTER =
            Parameter.filter("filter", "An MQTT topic name or filter. In a URL, # is %23 and + is %2B.");
    private static final Parameter<Integer> BODY_MAX = Parameter.number(
            "body-max", 0, 4 * 1024 * 1024, "Truncates each body to this many bytes; 4096 by default.");

    private MqttResource() {}

    public record RetainedJson(
            String topic,
            int qos,
            Instant stored,
            int bodyBytes,
            boolean truncated,
            BodyText.Encoding encoding,
            Object body) {
        static RetainedJson of(MqttAdmin.RetainedMessage message) {
            BodyText body = BodyText.of(message.body(), null);
            return new RetainedJson(
                    message.topic(),
                    message.qos(),
                    message.stored(),
                    message.bodyBytes(),
                    message.body().length < message.bodyBytes(),
                    body.encoding(),
                    body.value());
        }
    }

    public static List<Operation> operations() {
        return List.of(
                Operation.get(MQTT, "Counts MQTT connections, sessions, subscriptions and retained messages.")
                        .returns(
                                MqttAdmin.MqttCounts.class,
                                (call, admin) -> admin.mqtt().counts()),
                Operation.get(SESSIONS, "Lists MQTT sessions by client id." + SHORT_PAGES)
                        .with(PREFIX, USER, CONNECTED)
                        .returnsPage(MqttAdmin.MqttSessionView.class, MqttResource::sessions),
                Operation.delete(
                                SESSIONS, "Disconnects a client, and deletes its session with subscriptions and queue.")
                        .with(CLIENT.required())
                        .audited()
                        .responds(ResponseSchema.NOTHING, call -> {
                            String client = call.require(CLIENT);
                            call.respondNoContent(admin -> admin.mqtt().deleteSession(client));
                        }),
                Operation.get(SUBSCRIPTIONS, "Lists MQTT subscriptions by client id and filter." + SHORT_PAGES)
                        .with(CLIENT, TOPIC)
                        .returnsPage(MqttAdmin.MqttSubscriptionView.class, MqttResource::subscriptions),
                Operation.delete(SUBSCRIPTIONS, "Deletes one subscription. The client is not notified.")
                        .with(CLIENT.required(), FILTER.required())
                        .audited()
                        .responds(ResponseSchema.NOTHING, call -> {
                            String client = call.require(CLIENT);
                            String filter = call.require(FILTER);
                            call.respondNoContent(admin -> admin.mqtt().deleteSubscription(client, filter));
                        }),
                Operation.get(RETAINED, "Lists retained MQTT messages by topic name." + SHORT_PAGES)
                        .with(FILTER, BODY_MAX)
                        .returnsPage(RetainedJson.class, MqttResource::retained),
                Operation.delete(
                                RETAINED,
                                "Deletes up to 10,000 retained messages that match a filter. Repeat it with the cursor while"
                                        + " the response has a next property.")
                        .with(FILTER.required(), HttpCall.CURSOR)
                        .audited()
                        .responds(MqttAdmin.RetainedDeletion.class, call -> {
                            String filter = call.require(FILTER);
                            String after = call.get(HttpCall.CURSOR, "");
                            call.respond(admin -> admin.mqtt().deleteRetained(filter, after));
                        }));
    }

    private static Page<MqttAdmin.MqttSessionView> sessions(HttpCall call, AdminAreas admin) {
        var query = new MqttAdmin.SessionQuery(call.get(PREFIX, ""), call.get(USER, ""), call.get(CONNECTED));
        return admin.mqtt().sessions(query, call.page());
    }

    private static Page<MqttAdmin.MqttSubscriptionView> subscriptions(HttpCall call, AdminAreas admin) {
        return admin.mqtt().subscriptions(call.get(CLIENT, ""), call.get(TOPIC, ""), call.page());
    }

    private static Page<RetainedJson> retained(HttpCall call, AdminAreas admin) {
        int bodyBytesMax = call.get(BODY_MAX, BODY_BYTES_DEFAULT);
        return admin.mqtt()
                .retained(call.get(FILTER, "#"), bodyBytesMax, call.page())
                .map(RetainedJson::of);
    }
}
