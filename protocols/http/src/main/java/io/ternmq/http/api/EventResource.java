package io.ternmq.http.api;

import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.MessageAdmin;
import io.ternmq.admin.MessageQuery;
import io.ternmq.admin.MessageView;
import io.ternmq.admin.NameEscaping;
import io.ternmq.admin.Page;
import io.ternmq.admin.problem.Limit;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.admin.problem.Limits;
import io.ternmq.http.call.BodyText;
import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.Json;
import io.ternmq.http.call.MessageJson;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.Parameter;
import io.ternmq.http.call.Problem;
import io.ternmq.http.call.RequiredRole;
import io.ternmq.http.call.ResponseSchema;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.request.RejectedException;
import io.vertx.core.http.HttpServerResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Streams stats and new messages to browsers as server-sent events, one stream per browser. */
public final class EventResource {
    static final int STREAMS_MAX = LimitKind.HTTP_EVENT_STREAMS.max();

    /** Keeps a user without the reader role from taking all streams. */
    static final int USER_STREAMS_MAX = LimitKind.USER_EVENT_STREAMS.max();

    private static final String EVENT_STREAM = "text/event-stream";
    private static final long EVERY_MS = 1_000;
    private static final int STATS_EVERY = 2;
    /** Maximum number of new messages per event; the rest follow in later events. */
    private static final int MESSAGES_MAX = 100;

    private static final int BODY_BYTES_MAX = 4 * 1024;
    private static final Parameter<String> TOPIC = Parameter.filter("topic", "Also streams this topic's state.");
    private static final Parameter<String> GROUP = Parameter.filter("group", "Also streams this group's state.");
    private static final Parameter<String> TAIL = Parameter.filter("tail", "Also streams new messages of this topic.");
    private static final Parameter<String> TAG = Parameter.filter("tag", "Only new messages that have this tag.");
    private static final Parameter<String> SQL =
            Parameter.filter("sql", "Only new messages whose properties match this SQL92 expression.");
    private static final Parameter<String> TEXT =
            Parameter.filter("text", "Only new messages whose body contains this text.");

    private static final Parameter<String> KEY = Parameter.filter("key", "Only new messages that have this key.");

    private final AtomicInteger streams = new AtomicInteger();
    private final Map<String, Integer> userStreams = new ConcurrentHashMap<>();
    private final Limits limits;

    public EventResource(Limits limits) {
        this.limits = limits;
        limits.get(LimitKind.HTTP_EVENT_STREAMS).measure(() -> new Limit.Use(streams.get(), STREAMS_MAX));
    }

    public List<Operation> operations() {
        return List.of(Operation.get(
                        HttpCall.BASE + "/events",
                        "Streams events. Every two seconds: 'stats' with the response of /api/v1/stats, and "
                                + "'topic' and 'group' for the requested topic and group. Every second: 'messages' with an "
                                + "array of new messages, their bodies truncated to 4 KiB. The filters and encoding require"
                                + " tail. Without the reader role, only tail is allowed, and only 'messages' is sent.")
                .with(TOPIC, GROUP, TAIL, KEY, TAG, SQL, TEXT, MessageResource.ENCODING, MessageResource.ORDERING_KEY)
                .requires(RequiredRole.LOGIN)
                .responds(ResponseSchema.text(EVENT_STREAM), this::listen));
    }

    private void listen(HttpCall call) {
        Stream stream = new Stream(call);
        stream.authorize();
        // Read the parameter now, because unread parameters are rejected. Its value is used later, to select the shard
        // for each event.
        String unusedBroker = call.get(HttpCall.BROKER);
        call.requireParametersRead();
        if (call.isHead()) {
            call.text(200, EVENT_STREAM, "");
            return;
        }
        Principal user = call.client().principal();
        boolean isOverShare = userStreams.merge(user.name(), 1, Integer::sum) > USER_STREAMS_MAX && !user.mayRead();
        if (streams.incrementAndGet() > STREAMS_MAX || isOverShare) {
            release(user);
            limits.hit(isOverShare ? LimitKind.USER_EVENT_STREAMS : LimitKind.HTTP_EVENT_STREAMS, user.name());
            call.problem(Problem.of(
                    429,
                    "busy",
                    "Too many event streams",
                    "streams: " + (isOverShare ? USER_STREAMS_MAX : STREAMS_MAX)
                            + " are open; close a page of the console"));
            return;
        }
        HttpServerResponse response = call.response();
        response.setChunked(true)
                .putHeader("Content-Type", EVENT_STREAM)
                .putHeader("X-Accel-Buffering", "no") // otherwise nginx holds events back until its buffer is full
                .putHeader("Content-Encoding", "identity"); // compression would delay each event until the next one
        stream.emit();
        long timer = call.loop().owner().setPeriodic(EVERY_MS, tick -> stream.emit());
        call.onEnd(() -> {
            var _ = call.loop().owner().cancelTimer(timer);
            release(user);
        });
    }

    private void release(Principal user) {
        streams.decrementAndGet();
        userStreams.computeIfPresent(user.name(), (name, count) -> count == 1 ? null : count - 1);
    }

    /** The event stream of one browser. Confined to the connection's event loop. */
    private static final class Stream {
        private final HttpCall call;
        private final @Nullable String topic;
        private final @Nullable String group;
        private final @Nullable MessageQuery tail;
        private final BodyText.@Nullable Encoding encoding;
        private String cursor = "";
        private int round;
        private boolean isPolling;

        Stream(HttpCall call) {
            this.call = call;
            this.topic = call.get(TOPIC);
            this.group = call.get(GROUP);
            String tailed = call.get(TAIL);
            this.encoding = tailed == null ? null : call.get(MessageResource.ENCODING);
            this.tail = tailed == null
                    ? null
                    : new MessageQuery(
                            tailed,
                            null,
                            false,
                            null,
                            null,
                            null,
                            new MessageQuery.Filter(call.get(TAG), call.get(SQL), call.get(TEXT), call.get(KEY))
                                    .withOrderingKey(call.get(MessageResource.ORDERING_KEY)),
                            BODY_BYTES_MAX);
        }

        void authorize() {
            Principal user = call.client().principal();
            if (tail == null || topic != null || group != null) {
                user.requireRead();
            } else {
                user.requireBrowse(NameEscaping.escape(tail.topic()));
            }
        }

        /** Sends the events that are due. A slow browser skips stats updates but never misses messages. */
        void emit() {
            if (call.response().closed() || call.response().writeQueueFull() || endIfUnauthorized()) {
                return;
            }
            boolean isDue = round++ % STATS_EVERY == 0;
            if (isDue && !call.client().principal().mayRead()) {
                // A comment sends the headers, and keeps a stream without messages from timing out as idle.
                var _ = call.response().write(":\n\n");
            } else if (isDue) {
                emit("stats", admin -> admin.monitor().stats());
                if (topic != null) {
                    emit("topic", admin -> admin.topics().get(topic));
                }
                if (group != null) {
                    emit("group", admin -> admin.groups().get(group));
                }
            }
            if (tail != null && !isPolling) {
                isPolling = true;
                pollMessages(tail);
            }
        }

        private void pollMessages(MessageQuery query) {
            MessageDecoding.run(
                    call,
                    (same, admin, decoding) -> {
                        MessageAdmin.Tail read = admin.messages().tail(query, cursor, MESSAGES_MAX);
                        return new Page<>(read.items(), read.cursor()).map(message -> json(message, decoding));
                    },
                    this::onMessages,
                    problem -> {
                        isPolling = false;
                        emitProblem(problem);
                    });
        }

        private void onMessages(Page<MessageJson> news) {
            isPolling = false;
            cursor = Objects.requireNonNull(news.next());
            if (!news.items().isEmpty()) {
                write("messages", news.items());
            }
        }

        /** A line break would end the event, so a body is embedded as JSON only if it is a single line. */
        private MessageJson json(MessageView message, MessageDecoding decoding) {
            boolean isMultiline = encoding == BodyText.Encoding.JSON
                    && new String(message.body(), StandardCharsets.UTF_8)
                                    .strip()
                                    .lines()
                                    .count()
                            > 1;
            return decoding.json(message, isMultiline ? null : encoding, BODY_BYTES_MAX);
        }

        private void emit(String event, Function<AdminAreas, Object> query) {
            call.execute(
                    query, value -> write(event, Json.withMissing(value, call.missingShards())), this::emitProblem);
        }

        /** Reports a failure, such as a deleted topic, as an event. */
        private void emitProblem(Problem problem) {
            write("problem", problem);
        }

        private void write(String event, Object value) {
            if (!call.response().closed() && !endIfUnauthorized()) {
                var _ = call.response().write(format(event, value));
            }
        }

        /**
         * Ends the stream with a problem event if the user is no longer authorized. Returns whether the stream has
         * ended.
         */
        private boolean endIfUnauthorized() {
            if (call.response().ended()) {
                return true;
            }
            try {
                authorize();
                return false;
            } catch (RejectedException rejection) {
                var _ = call.response().end(format("problem", Problem.of(rejection)));
                return true;
            }
        }

        private static String format(String event, Object value) {
            return "event: " + event + "\ndata: " + new String(Json.bytes(value), StandardCharsets.UTF_8) + "\n\n";
        }
    }
}
