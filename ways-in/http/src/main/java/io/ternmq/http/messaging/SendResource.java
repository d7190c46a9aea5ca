package io.ternmq.http.messaging;

import io.ternmq.broker.send.Draft;
import io.ternmq.http.call.Call;
import io.ternmq.http.call.Needed;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.Parameter;
import io.ternmq.http.call.Problem;
import io.ternmq.http.call.ProblemException;
import io.ternmq.http.call.Shape;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Sends messages: the request's body as it is, or JSON that describes one or many. */
public final class SendResource {
    /** So many are sent by one request at most. */
    static final int COUNT_MAX = 10_000;

    private static final String JSON = "application/json";
    private static final int PARTITIONS_MAX = 65_535;
    private static final Parameter<String> ID = Parameter.text(
            "id",
            "The message's id, one of its own for each message; made when it is not given. Sent again with the same one, a"
                    + " message is stored once in topics with a deduplication window.");
    private static final Parameter<String> KEY =
            Parameter.text("key", "A key by which the message is found; several with blanks between.");
    private static final Parameter<String> TAG = Parameter.text("tag", "A tag by which consumers choose.");
    private static final Parameter<String> DELAY = Parameter.text("delay", "How long the message waits, such as 90s.");
    private static final Parameter<Instant> AT = Parameter.time("deliver-at", "When the message is delivered.");
    private static final Parameter<String> ORDERING_KEY =
            Parameter.text("ordering-key", "The message is in order with the others of this key.");
    private static final Parameter<Integer> PARTITION =
            Parameter.number("partition", 0, PARTITIONS_MAX, "The partition; any when it is not given.");

    private final OrderStore store;
    private final SendRouter router;

    /**
     * @param store of this server
     * @param router chooses the shard
     */
    public SendResource(OrderStore store, SendRouter router) {
        this.store = store;
        this.router = router;
    }

    /**
     * Several messages, stored all or none, in one partition.
     *
     * @param messages one at least
     */
    record MessagesBody(@Nullable List<MessageBody> messages) {}

    /**
     * A message that is stored.
     *
     * @param id by which it is found
     * @param topic its topic
     * @param partition its partition
     * @param offset its number there; null for one that is delivered later
     * @param handle by which a message that is delivered later can be cancelled; null for others
     * @param broker the shard that has the partition; null where there is only one
     */
    public record Receipt(
            String id,
            String topic,
            int partition,
            @Nullable Long offset,
            @Nullable String handle,
            @Nullable String broker) {}

    /** @return what callers can do */
    public List<Operation> operations() {
        return List.of(
                Operation.post(
                                Call.BASE + "/topics/{topic}/messages",
                                "Sends a message. The request's body is the message's, unless its type is"
                                        + " application/json: then it describes the message. The answer comes once the"
                                        + " message is stored.")
                        .with(ID, KEY, TAG, DELAY, AT, ORDERING_KEY, PARTITION)
                        .takes(MessageBody.class)
                        .orRawBody()
                        .needs(Needed.LOGIN)
                        .answers(Shape.of(Receipt.class), this::send),
                Operation.post(
                                Call.BASE + "/topics/{topic}/messages/batch",
                                "Sends several messages to one partition, all or none.")
                        .with(PARTITION)
                        .takes(MessagesBody.class)
                        .needs(Needed.LOGIN)
                        .answers(Shape.list(Receipt.class), this::sendAll));
    }

    /** @return whether a body of that media type describes a message; any other body is the message */
    static boolean isEnvelope(String contentType) {
        return contentType.startsWith(JSON)
                && (contentType.length() == JSON.length() || "; \t,".indexOf(contentType.charAt(JSON.length())) >= 0);
    }

    private void send(Call call) {
        boolean isEnvelope =
                isEnvelope(Objects.requireNonNullElse(call.request().getHeader("Content-Type"), ""));
        MessageBody given = isEnvelope ? call.body(MessageBody.class) : MessageBody.EMPTY;
        HttpMessage message = new MessageBody(
                        given.body(),
                        given.encoding(),
                        either(call, ID, given.id()),
                        either(call, KEY, given.key()),
                        either(call, TAG, given.tag()),
                        given.properties(),
                        either(call, DELAY, given.delay()),
                        either(call, AT, given.deliverAt()),
                        either(call, ORDERING_KEY, given.orderingKey()),
                        given.lane())
                .message();
        if (!isEnvelope) {
            message = new HttpMessage(call.bodyBytes(), message.properties());
        }
        send(call, call.path("topic"), List.of(message), false);
    }

    /** @return the value from the query or from the body; rejects two different ones */
    private static <T> @Nullable T either(Call call, Parameter<T> parameter, @Nullable T inBody) {
        T inQuery = call.get(parameter);
        if (inQuery != null && inBody != null && !inQuery.equals(inBody)) {
            throw new ProblemException(
                    Problem.wrongValue(parameter.name(), inQuery.toString(), "none, or " + inBody + " as in the body"));
        }
        return inQuery == null ? inBody : inQuery;
    }

    private void sendAll(Call call) {
        List<MessageBody> messages = call.body(MessagesBody.class).messages();
        int count = messages == null ? 0 : messages.size();
        if (messages == null || count < 1 || count > COUNT_MAX) {
            throw new ProblemException(Problem.wrongValue("messages", count + " of them", "1.." + COUNT_MAX));
        }
        if (!call.has(PARTITION)
                && messages.stream()
                        .map(MessageBody::orderingKey)
                        .filter(Objects::nonNull)
                        .anyMatch(key -> !key.equals(messages.get(0).orderingKey()))) {
            // The first message chooses the partition, so the other keys would lose their order.
            throw new ProblemException(Problem.wrongValue(
                    "orderingKey",
                    "differs within the batch",
                    "that of the first message: a batch goes to one partition"));
        }
        List<HttpMessage> bodies = messages.stream().map(MessageBody::message).toList();
        send(call, call.path("topic"), bodies, true);
    }

    /** Sends a body for a caller and responds. */
    public void send(Call call, String topic, byte[] body) {
        HttpMessage message = new HttpMessage(body, Map.of());
        send(call, topic, List.of(message), false);
    }

    private void send(Call call, String topic, List<HttpMessage> messages, boolean isList) {
        SendOrder order = new SendOrder(
                topic, call.get(PARTITION, Draft.ANY_QUEUE), call.client().address(), isList, messages);
        router.route(call, order, here -> {
            call.requireParametersRead();
            store.store(call.client(), here, outcome -> outcome.answer(call));
        });
    }
}
