package io.ternmq.http.api;

import io.ternmq.broker.manage.DeadLetters;
import io.ternmq.broker.manage.MessageQuery;
import io.ternmq.broker.manage.MessageView;
import io.ternmq.broker.manage.Page;
import io.ternmq.broker.manage.SentMessage;
import io.ternmq.http.call.BodyText;
import io.ternmq.http.call.Call;
import io.ternmq.http.call.MessageJson;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.Parameter;
import io.ternmq.http.call.Shape;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** REST resource for browsing and looking up the messages of a topic. */
public final class MessageResource {
    static final String MESSAGES = Call.BASE + "/topics/{topic}/messages";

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
    private static final Parameter<Long> OFFSET =
            Parameter.count("offset", "Starts at this offset of the partition.");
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

    /** With any of these, a search by key scans the topic instead of using the key index. */
    public static final List<Parameter<?>> SCANNING =
            List.of(ORDER, PARTITION, OFFSET, FROM, TO, TAG, SQL, TEXT, Call.CURSOR);

    private MessageResource() {}

    public enum Order {
        OLDEST,
        NEWEST
    }

    public static List<Operation> operations() {
        return List.of(
                Operation.get(
                                MESSAGES,
                                "Browses the messages of a topic. With a filter, a page may be empty and still have a " + "next page, because each request scans a limited number of messages.")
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
                                Call.CURSOR,
                                Call.LIMIT)
                        .answers(Shape.page(MessageJson.class), MessageResource::browse),
                Operation.get(
                                MESSAGES + "/export",
                                "Exports the matching messages of a topic to a file, in order.")
                        .with(ORDER, PARTITION, OFFSET, FROM, TO, KEY, TAG, SQL, TEXT, Export.FORMAT, Export.COUNT_MAX)
                        .answers(Export.SHAPE, call -> {
                            MessageQuery query = query(call, BODY_BYTES_MAX);
                            new Export(
                                            call,
                                            new Export.Listing(
                                                    "/topics/{topic}/messages",
                                                    call.path("topic"),
                                                    List.of(PARTITION, OFFSET, FROM, TO, KEY, TAG, SQL, TEXT),
                                                    Map.of(
                                                            ORDER.name(),
                                                            Parameter.word(
                                                                    query.newestFirst()
                                                                            ? Order.NEWEST
                                                                            : Order.OLDEST))),
                                            (desk, page) -> desk.messages().browse(query, page))
                                    .start(call.path("topic"));
                        }),
                Operation.post(
                                MESSAGES + "/{id}/resend",
                                "Resends a message to all groups of its topic, with optional changes. Returns the " + "position of the new message.")
                        .takes(DeadLetterResource.EditBody.class)
                        .noted("message resend", "topic")
                        .answers(Shape.of(SentMessage.class), call -> {
                            DeadLetters.Edit edit = call.body(
                                            DeadLetterResource.EditBody.class, DeadLetterResource.EditBody.NOTHING)
                                    .edit();
                            call.ask(
                                    desk -> desk.resending().send(call.path("topic"), call.path("id"), edit),
                                    sent -> call.json(201, sent));
                        }),
                Operation.get(
                                MESSAGES + "/{id}",
                                "Shows a message by its message id or offset id.")
                        .with(ENCODING)
                        .answers(Shape.of(MessageJson.class), MessageResource::get));
    }

    private static void browse(Call call) {
        String topic = call.path("topic");
        BodyText.Encoding encoding = call.get(ENCODING);
        Page.Request page = call.page();
        int bodyMax = call.get(BODY_MAX, BODY_BYTES_MAX);
        String key = call.get(KEY);
        if (key != null && SCANNING.stream().noneMatch(call::has)) {
            call.ask(
                    desk -> new Page<>(desk.messages().byKey(topic, key, page.limit(), bodyMax), null),
                    found -> page(call, found, encoding));
            return;
        }
        MessageQuery query = query(call, bodyMax);
        call.ask(desk -> desk.messages().browse(query, page), found -> page(call, found, encoding));
    }

    private static MessageQuery query(Call call, int bodyMax) {
        Long offset = call.get(OFFSET);
        Instant from = call.get(FROM);
        Order order = call.get(ORDER, offset == null && from == null ? Order.NEWEST : Order.OLDEST);
        return new MessageQuery(
                call.path("topic"),
                call.get(PARTITION),
                order == Order.NEWEST,
                from,
                call.get(TO),
                offset,
                new MessageQuery.Filter(call.get(TAG), call.get(SQL), call.get(TEXT), call.get(KEY)),
                bodyMax);
    }

    static void page(Call call, Page<MessageView> found, BodyText.@Nullable Encoding encoding) {
        call.page(new Page<>(
                found.items().stream()
                        .map(message -> MessageJson.of(message, encoding))
                        .toList(),
                found.next()));
    }

    private static void get(Call call) {
        String topic = call.path("topic");
        String id = call.path("id");
        BodyText.Encoding encoding = call.get(ENCODING);
        call.ask(desk -> desk.messages().get(topic, id), message -> call.json(MessageJson.of(message, encoding)));
    }
}
