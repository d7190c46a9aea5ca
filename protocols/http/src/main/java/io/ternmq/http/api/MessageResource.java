package io.ternmq.http.api;

import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.MessageAdmin;
import io.ternmq.admin.MessageQuery;
import io.ternmq.admin.MessageView;
import io.ternmq.admin.Page;
import io.ternmq.admin.SentMessage;
import io.ternmq.admin.common.FirstItems;
import io.ternmq.http.call.BodyText;
import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.MessageJson;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.Parameter;
import io.ternmq.http.call.RequiredRole;
import io.ternmq.http.call.ResponseSchema;
import io.ternmq.protocol.filter.JsonField;
import io.ternmq.protocol.message.KeyLookup;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** REST resource for browsing and looking up the messages of a topic. */
public final class MessageResource {
    static final String MESSAGES = HttpCall.BASE + "/topics/{topic}/messages";

    static final Parameter<BodyText.Encoding> ENCODING = Parameter.oneOf(
            "encoding",
            BodyText.Encoding.class,
            "The body encoding. By default text for text bodies, otherwise base64; json embeds JSON bodies.");

    private static final int BODY_BYTES_MAX = 8 * 1024 * 1024;
    private static final int PARTITIONS_MAX = 65_535;
    private static final Parameter<Order> ORDER = Parameter.oneOf(
            "order", Order.class, "The sort order; newest first by default, unless an offset or start time is given.");
    private static final Parameter<Integer> PARTITION = Parameter.number(
            "partition", 0, PARTITIONS_MAX, "Only messages of the queue with this index in its shard.");
    private static final Parameter<Integer> PARTITION_NUMBER = Parameter.number(
            "partition-number",
            0,
            PARTITIONS_MAX,
            "Only messages of this partition, numbered across all shards as for Kafka's clients.");
    private static final Parameter<Long> OFFSET = Parameter.count("offset", "Starts at this offset of the partition.");
    private static final Parameter<Instant> FROM =
            Parameter.time("from", "Only messages stored at or after this time.");
    private static final Parameter<Instant> TO = Parameter.time("to", "Only messages stored before this time.");
    private static final Parameter<String> KEY = Parameter.filter(
            "key",
            "Only messages that have this key. Without other filters, order and cursor, the key index gives the newest ones as a single page.");
    private static final Parameter<String> ID = Parameter.filter(
            "id", "Only the message with this message id or offset id; in place of all other filters.");
    private static final Parameter<byte[]> BINARY_KEY =
            Parameter.bytes("binary-key", "Like key, for a key of any bytes.");
    static final Parameter<String> ORDERING_KEY =
            Parameter.filter("ordering-key", "Only messages that were sent with this ordering key.");
    static final Parameter<String> TAG = Parameter.filter("tag", "Only messages that have this tag.");
    static final Parameter<String> SQL =
            Parameter.filter("sql", "Only messages whose properties match this SQL92 expression.");
    static final Parameter<String> TEXT = Parameter.filter("text", "Only messages whose body contains this text.");
    private static final Parameter<String> FIELD = Parameter.filter(
            "field", "Only messages whose JSON or decoded body has this value at this path, such as customer.id=42.");
    private static final Parameter<String> KEY_FIELD = Parameter.filter(
            "key-field", "Like field, for a JSON or decoded key. Without a path, the value is the whole key.");
    static final Parameter<Integer> BODY_MAX =
            Parameter.number("body-max", 0, BODY_BYTES_MAX, "Truncates each body to this many bytes.");

    /** If any of these parameters is present, a search by key scans the topic instead of using the key index. */
    private static final List<Parameter<?>> SCANNING = List.of(
            ORDER,
            PARTITION,
            PARTITION_NUMBER,
            OFFSET,
            FROM,
            TO,
            TAG,
            SQL,
            TEXT,
            FIELD,
            KEY_FIELD,
            ORDERING_KEY,
            HttpCall.CURSOR);

    private MessageResource() {}

    public enum Order {
        OLDEST,
        NEWEST
    }

    public static List<Operation> operations() {
        return List.of(
                Operation.get(
                                MESSAGES,
                                "Browses the messages of a topic. Each request scans a limited number of messages, "
                                        + "so a search may respond with paused and a next page before it has a match.")
                        .with(
                                ORDER,
                                PARTITION,
                                PARTITION_NUMBER,
                                OFFSET,
                                FROM,
                                TO,
                                KEY,
                                TAG,
                                SQL,
                                TEXT,
                                BODY_MAX,
                                ENCODING,
                                BINARY_KEY,
                                FIELD,
                                KEY_FIELD,
                                HttpCall.CURSOR,
                                HttpCall.LIMIT,
                                ORDERING_KEY,
                                ID)
                        .requires(RequiredRole.LOGIN)
                        .responds(
                                ResponseSchema.search(MessageJson.class),
                                MessageDecoding.responding(MessageResource::browse)),
                Operation.get(MESSAGES + "/export", "Exports the matching messages of a topic to a file, in order.")
                        .with(ORDER, PARTITION, PARTITION_NUMBER, OFFSET, FROM, TO, KEY, TAG, SQL, TEXT)
                        .with(MessageExport.FORMAT, MessageExport.COUNT_MAX, BINARY_KEY, FIELD, KEY_FIELD, ORDERING_KEY)
                        .requires(RequiredRole.LOGIN)
                        .responds(MessageExport.SHAPE, MessageResource::export),
                Operation.get(
                                HttpCall.BASE + "/topics/{topic}/tail",
                                "Lists the matching messages that were stored since the cursor was issued, oldest first."
                                        + " Without a cursor, it begins at the topic's end. The response always has next,"
                                        + " and paused if more messages are waiting.")
                        .with(PARTITION, PARTITION_NUMBER, FROM, TO, KEY, TAG, SQL, TEXT, BINARY_KEY, FIELD, KEY_FIELD)
                        .with(BODY_MAX, ENCODING, HttpCall.CURSOR, HttpCall.LIMIT, ORDERING_KEY)
                        .requires(RequiredRole.LOGIN)
                        .responds(
                                ResponseSchema.search(MessageJson.class),
                                MessageDecoding.responding(MessageResource::tail)),
                Operation.post(
                                MESSAGES + "/{id}/resend",
                                "Resends a message to all groups of its topic, with optional changes. Returns the "
                                        + "position of the new message.")
                        .accepts(EditBody.class)
                        .audited()
                        .requires(RequiredRole.LOGIN)
                        .responds(SentMessage.class, MessageResource::resend),
                Operation.get(MESSAGES + "/{id}", "Shows a message by its message id or offset id.")
                        .with(ENCODING)
                        .requires(RequiredRole.LOGIN)
                        .responds(MessageJson.class, MessageDecoding.responding(MessageResource::get)));
    }

    private static SearchPage<MessageJson> browse(HttpCall call, AdminAreas admin, MessageDecoding decoding) {
        Page.Request page = call.page();
        int bodyMax = call.get(BODY_MAX, BODY_BYTES_MAX);
        int readMax = decoding.bytesToRead(bodyMax);
        String key = key(call);
        SearchPage<MessageView> found;
        if (call.has(ID)) {
            found = SearchPage.of(new FirstItems<>(byId(call, admin), false));
        } else if (key != null && SCANNING.stream().noneMatch(call::has)) {
            found = SearchPage.of(FirstItems.ofMessages(
                    page.limit(), count -> admin.messages().byKey(call.path("topic"), key, count, readMax)));
        } else {
            found = pages(call, readMax).read(admin, decoding, page);
        }
        BodyText.Encoding encoding = call.get(ENCODING);
        return found.map(message -> decoding.json(message, encoding, bodyMax));
    }

    private static List<MessageView> byId(HttpCall call, AdminAreas admin) {
        String id = call.require(ID);
        if (key(call) != null || SCANNING.stream().anyMatch(call::has)) {
            throw AdminException.invalid("id: " + id + " (expected: none, as another filter or an order is given)");
        }
        try {
            return List.of(admin.messages().get(call.path("topic"), id));
        } catch (AdminException rejection) {
            if (!rejection.code().equals("unknown-message")) {
                throw rejection;
            }
            return List.of();
        }
    }

    private static SearchPage<MessageJson> tail(HttpCall call, AdminAreas admin, MessageDecoding decoding) {
        int bodyMax = call.get(BODY_MAX, BODY_BYTES_MAX);
        var isBehind = new AtomicBoolean();
        Scan scan = (messages, query, page) -> {
            MessageAdmin.Tail read = messages.tail(query, page.after(), page.limit());
            isBehind.set(read.isBehind());
            return new Page<>(read.items(), read.cursor());
        };
        SearchPage<MessageView> found =
                pages(call, scan, Order.OLDEST, decoding.bytesToRead(bodyMax)).read(admin, decoding, call.page());
        BodyText.Encoding encoding = call.get(ENCODING);
        return new SearchPage<>(
                        found.items(), found.next(), isBehind.get() ? true : null, found.undecoded(), null, null)
                .map(message -> decoding.json(message, encoding, bodyMax));
    }

    private static @Nullable String key(HttpCall call) {
        byte[] binary = call.get(BINARY_KEY);
        if (binary == null) {
            return call.get(KEY);
        }
        if (call.has(KEY)) {
            throw AdminException.invalid("key: " + call.get(KEY) + " (expected: none, as binary-key is given)");
        }
        return KeyLookup.textOf(binary);
    }

    private static void export(HttpCall call) {
        new MessageExport(call, pages(call, BODY_BYTES_MAX)).start(call.path("topic"));
    }

    private static void resend(HttpCall call) {
        MessageAdmin.Edit edit = call.body(EditBody.class, EditBody.NOTHING).edit();
        call.execute(
                admin -> admin.messages().resend(call.path("topic"), call.path("id"), edit),
                sent -> call.json(201, sent));
    }

    private interface Scan {
        Page<MessageView> read(MessageAdmin messages, MessageQuery query, Page.Request page);
    }

    private static MessageExport.Pages pages(HttpCall call, int bodyMax) {
        Order order = call.get(ORDER, call.has(OFFSET) || call.has(FROM) ? Order.OLDEST : Order.NEWEST);
        return pages(call, MessageAdmin::browse, order, bodyMax);
    }

    private static MessageExport.Pages pages(HttpCall call, Scan scan, Order order, int bodyMax) {
        var choice = new PartitionChoice(call.get(PARTITION), call.get(PARTITION_NUMBER));
        JsonField inBody = call.has(FIELD) ? JsonField.parse(call.require(FIELD)) : null;
        JsonField inKey = call.has(KEY_FIELD) ? JsonField.parseForKey(call.require(KEY_FIELD)) : null;
        MessageQuery plain =
                query(call, order, choice.given(), call.get(TEXT), inBody == null ? bodyMax : BODY_BYTES_MAX);
        String value = inBody == null || call.has(TEXT) ? null : inBody.plainText();
        MessageQuery narrowed = value == null ? null : query(call, order, choice.given(), value, BODY_BYTES_MAX);
        return (admin, decoding, page) -> {
            // The engine can look for the value's text in JSON, but Avro and Protobuf store numbers in binary.
            MessageQuery query = narrowed != null && !decoding.hasRegistry() ? narrowed : plain;
            Function<Page.Request, Page<MessageView>> source = part -> choice.apply(
                    admin,
                    query.topic(),
                    (shard, queueId) -> scan.read(shard.messages(), query.inPartition(queueId), part));
            return inBody == null && inKey == null
                    ? SearchPage.of(source.apply(page), page, !query.filter().equals(MessageQuery.Filter.ALL), 0)
                    : new FieldSearch(inBody, inKey, decoding).find(source, page);
        };
    }

    private static MessageQuery query(
            HttpCall call, Order order, @Nullable Integer partition, @Nullable String text, int bodyMax) {
        return new MessageQuery(
                call.path("topic"),
                partition,
                order == Order.NEWEST,
                call.get(FROM),
                call.get(TO),
                call.get(OFFSET),
                new MessageQuery.Filter(call.get(TAG), call.get(SQL), text, key(call))
                        .withOrderingKey(call.get(ORDERING_KEY)),
                bodyMax);
    }

    private static MessageJson get(HttpCall call, AdminAreas admin, MessageDecoding decoding) {
        return decoding.json(admin.messages().get(call.path("topic"), call.path("id")), call.get(ENCODING));
    }
}
