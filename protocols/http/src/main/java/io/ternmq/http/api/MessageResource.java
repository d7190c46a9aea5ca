package io.ternmq.http.api;

import io.ternmq.admin.MessageAdmin;
import io.ternmq.admin.MessageQuery;
import io.ternmq.admin.MessageView;
import io.ternmq.admin.Page;
import io.ternmq.admin.SentMessage;
import io.ternmq.http.call.BodyText;
import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.MessageJson;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.Parameter;
import io.ternmq.http.call.RequiredRole;
import io.ternmq.http.call.ResponseSchema;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** REST resource for browsing and looking up the messages of a topic. */
public final class MessageResource {
    static final String MESSAGES = HttpCall.BASE + "/topics/{topic}/messages";

    static final Parameter<BodyText.Encoding> ENCODING = Parameter.oneOf(
            "encoding",
            BodyText.Encoding.class,
            "The body encoding. By default text for text bodies, otherwise base64; json embeds JSON " + "bodies.");

    private static final int BODY_BYTES_MAX = 8 * 1024 * 1024;
    private static final int PARTITIONS_MAX = 65_535;
    private static final Parameter<Order> ORDER = Parameter.oneOf(
            "order", Order.class, "The sort order; newest first by default, unless an offset or start time is given.");
    private static final Parameter<Integer> PARTITION =
            Parameter.number("partition", 0, PARTITIONS_MAX, "Only messages of this partition.");
    private static final Parameter<Long> OFFSET = Parameter.count("offset", "Starts at this offset of the partition.");
    private static final Parameter<Instant> FROM =
            Parameter.time("from", "Only messages stored at or after this time.");
    private static final Parameter<Instant> TO = Parameter.time("to", "Only messages stored before this time.");
    private static final Parameter<String> KEY = Parameter.text(
            "key",
            "Only messages that have this key. Without other filters, order and cursor, the key index gives the newest ones as a single page.");
    private static final Parameter<String> TAG = Parameter.text("tag", "Only messages that have this tag.");
    private static final Parameter<String> SQL =
            Parameter.text("sql", "Only messages whose properties match this SQL92 expression.");
    private static final Parameter<String> TEXT =
            Parameter.text("text", "Only messages whose body contains this text.");
    static final Parameter<Integer> BODY_MAX =
            Parameter.number("body-max", 0, BODY_BYTES_MAX, "Truncates each body to this many bytes.");

    /** If any of these parameters is present, a search by key scans the topic instead of using the key index. */
    private static final List<Parameter<?>> SCANNING =
            List.of(ORDER, PARTITION, OFFSET, FROM, TO, TAG, SQL, TEXT, HttpCall.CURSOR);

    private MessageResource() {}

    public enum Order {
        OLDEST,
        NEWEST
    }

    public static List<Operation> operations() {
        return List.of(
                Operation.get(
                                MESSAGES,
                                "Browses the messages of a topic. With a filter, a page may be empty and still have a "
                                        + "next page, because each request scans a limited number of messages.")
                        .with(
                                ORDER,
                                PARTITION,
                                OFFSET,
                                FROM,
                                TO,
                                KEY,
                                TAG,
                                SQL,
                                TEXT,
                                BODY_MAX,
                                ENCODING,
                                HttpCall.CURSOR,
                                HttpCall.LIMIT)
                        .requires(RequiredRole.LOGIN)
                        .responds(ResponseSchema.page(MessageJson.class), MessageResource::browse),
                Operation.get(MESSAGES + "/export", "Exports the matching messages of a topic to a file, in order.")
                        .with(
                                ORDER,
                                PARTITION,
                                OFFSET,
                                FROM,
                                TO,
                                KEY,
                                TAG,
                                SQL,
                                TEXT,
                                MessageExport.FORMAT,
                                MessageExport.COUNT_MAX)
                        .requires(RequiredRole.LOGIN)
                        .responds(MessageExport.SHAPE, httpCall -> {
                            MessageQuery query = query(httpCall, BODY_BYTES_MAX);
                            new MessageExport(
                                            httpCall,
                                            (admin, page) -> admin.messages().browse(query, page))
                                    .start(httpCall.path("topic"));
                        }),
                Operation.post(
                                MESSAGES + "/{id}/resend",
                                "Resends a message to all groups of its topic, with optional changes. Returns the "
                                        + "position of the new message.")
                        .accepts(DeadLetterResource.EditBody.class)
                        .audited()
                        .responds(ResponseSchema.of(SentMessage.class), httpCall -> {
                            MessageAdmin.Edit edit = httpCall.body(
                                            DeadLetterResource.EditBody.class, DeadLetterResource.EditBody.NOTHING)
                                    .edit();
                            httpCall.execute(
                                    admin -> admin.messages().resend(httpCall.path("topic"), httpCall.path("id"), edit),
                                    sent -> httpCall.json(201, sent));
                        }),
                Operation.get(MESSAGES + "/{id}", "Shows a message by its message id or offset id.")
                        .with(ENCODING)
                        .requires(RequiredRole.LOGIN)
                        .responds(ResponseSchema.of(MessageJson.class), MessageResource::get));
    }

    private static void browse(HttpCall httpCall) {
        String topic = httpCall.path("topic");
        BodyText.Encoding encoding = httpCall.get(ENCODING);
        Page.Request page = httpCall.page();
        int bodyMax = httpCall.get(BODY_MAX, BODY_BYTES_MAX);
        String key = httpCall.get(KEY);
        if (key != null && SCANNING.stream().noneMatch(httpCall::has)) {
            httpCall.execute(
                    admin -> new Page<>(admin.messages().byKey(topic, key, page.limit(), bodyMax), null),
                    found -> page(httpCall, found, encoding));
            return;
        }
        MessageQuery query = query(httpCall, bodyMax);
        httpCall.execute(admin -> admin.messages().browse(query, page), found -> page(httpCall, found, encoding));
    }

    private static MessageQuery query(HttpCall httpCall, int bodyMax) {
        Long offset = httpCall.get(OFFSET);
        Instant from = httpCall.get(FROM);
        Order order = httpCall.get(ORDER, offset == null && from == null ? Order.NEWEST : Order.OLDEST);
        return new MessageQuery(
                httpCall.path("topic"),
                httpCall.get(PARTITION),
                order == Order.NEWEST,
                from,
                httpCall.get(TO),
                offset,
                new MessageQuery.Filter(httpCall.get(TAG), httpCall.get(SQL), httpCall.get(TEXT), httpCall.get(KEY)),
                bodyMax);
    }

    static void page(HttpCall httpCall, Page<MessageView> found, BodyText.@Nullable Encoding encoding) {
        httpCall.page(new Page<>(
                found.items().stream()
                        .map(message -> MessageJson.of(message, encoding))
                        .toList(),
                found.next()));
    }

    private static void get(HttpCall httpCall) {
        String topic = httpCall.path("topic");
        String id = httpCall.path("id");
        BodyText.Encoding encoding = httpCall.get(ENCODING);
        httpCall.execute(
                admin -> admin.messages().get(topic, id), message -> httpCall.json(MessageJson.of(message, encoding)));
    }
}
