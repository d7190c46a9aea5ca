package io.ternmq.http.api;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.manage.Desk;
import io.ternmq.broker.manage.MessageQuery;
import io.ternmq.broker.manage.Messages;
import io.ternmq.http.call.BodyText;
import io.ternmq.http.call.Call;
import io.ternmq.http.call.ClusterReader;
import io.ternmq.http.call.Json;
import io.ternmq.http.call.MessageJson;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.Parameter;
import io.ternmq.http.call.Problem;
import io.ternmq.http.call.Shape;
import io.vertx.core.http.HttpServerResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Streams stats and new messages to browsers as server-sent events, one stream per browser. */
public final class EventResource {
    static final int STREAMS_MAX = 64;

    private static final String EVENT_STREAM = "text/event-stream";
    private static final long EVERY_MS = 1_000;
    private static final int FIGURES_EVERY = 2;
    /** Maximum number of new messages per event; the rest follow in later events. */
    private static final int MESSAGES_MAX = 100;

    private static final int BODY_BYTES_MAX = 4 * 1024;
    private static final Parameter<String> TOPIC = Parameter.text("topic", "Also streams this topic's state.");
    private static final Parameter<String> GROUP = Parameter.text("group", "Also streams this group's state.");
    private static final Parameter<String> TAIL = Parameter.text("tail", "Also streams new messages of this topic.");
    private static final Parameter<String> TAG = Parameter.text("tag", "Only new messages that have this tag.");
    private static final Parameter<String> SQL =
            Parameter.text("sql", "Only new messages whose properties match this SQL92 expression.");
    private static final Parameter<String> TEXT =
            Parameter.text("text", "Only new messages whose body contains this text.");

    private static final Parameter<String> KEY = Parameter.text("key", "Only new messages that have this key.");

    private final ServerResource server;
    private final AtomicInteger streams = new AtomicInteger();

    public EventResource(ServerResource server) {
        this.server = server;
    }

    public List<Operation> operations() {
        return List.of(Operation.get(
                        Call.BASE + "/events",
                        "Streams events. Every two seconds: 'stats' with the response of /api/v1/stats, and " + "'topic' and 'group' for the requested topic and group. Every second: 'messages' with an " + "array of new messages, their bodies truncated to 4 KiB. The filters and encoding require" + " tail.")
                .with(TOPIC, GROUP, TAIL, KEY, TAG, SQL, TEXT, MessageResource.ENCODING)
                .answers(Shape.text(EVENT_STREAM), this::listen));
    }

    private void listen(Call call) {
        Stream stream = new Stream(call);
        call.requireParametersRead();
        if (call.isHead()) {
            call.text(200, EVENT_STREAM, "");
            return;
        }
        if (streams.incrementAndGet() > STREAMS_MAX) {
            streams.decrementAndGet();
            call.problem(Problem.of(
                    429,
                    "busy",
                    "Too many event streams",
                    "streams: " + STREAMS_MAX + " are open (expected: fewer; close a page)"));
            return;
        }
        HttpServerResponse response = call.response();
        response.setChunked(true)
                .putHeader("Content-Type", EVENT_STREAM)
                .putHeader("X-Accel-Buffering", "no") // otherwise nginx holds events back until its buffer is full
                .putHeader("Content-Encoding", "identity"); // compression would delay each event until the next one
        stream.tell();
        long timer = call.loop().owner().setPeriodic(EVERY_MS, tick -> stream.tell());
        call.whenEnded(() -> {
            boolean unused = call.loop().owner().cancelTimer(timer);
            streams.decrementAndGet();
        });
    }

    /** The event stream of one browser. Confined to the connection's event loop. */
    private final class Stream {
        private final Call call;
        private final @Nullable String topic;
        private final @Nullable String group;
        private final @Nullable MessageQuery tail;
        private final BodyText.@Nullable Encoding encoding;
        private String cursor = "";
        private int round;
        private boolean isAsking;

        Stream(Call call) {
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
                            new MessageQuery.Filter(call.get(TAG), call.get(SQL), call.get(TEXT), call.get(KEY)),
                            BODY_BYTES_MAX);
        }

        /** Sends the events that are due. A slow browser skips stats updates but never misses messages. */
        void tell() {
            if (call.response().closed() || call.response().writeQueueFull() || endIfUnauthorized()) {
                return;
            }
            if (round++ % FIGURES_EVERY == 0) {
                tell("stats", "/stats", "", server::stats);
                if (topic != null) {
                    tell(
                            "topic",
                            "/topics/{topic}",
                            topic,
                            desk -> desk.topics().get(topic));
                }
                if (group != null) {
                    tell(
                            "group",
                            "/groups/{group}",
                            group,
                            desk -> desk.groups().get(group));
                }
            }
            if (tail != null && !isAsking) {
                isAsking = true;
                follow(tail);
            }
        }

        private void follow(MessageQuery followed) {
            Consumer<Problem> otherwise = problem -> {
                isAsking = false;
                tellProblem(problem);
            };
            ClusterReader cluster = call.cluster();
            if (cluster == null) {
                call.ask(desk -> desk.messages().news(followed, cursor, MESSAGES_MAX), this::tellMessages, otherwise);
            } else {
                call.then(
                        cluster.get("/topics/{topic}/news", followed.topic(), newsAfter()), this::tellNews, otherwise);
            }
        }

        private void tellMessages(Messages.News news) {
            isAsking = false;
            cursor = news.cursor();
            writeMessages(news.items().stream()
                    .map(message -> MessageJson.of(message, transferEncoding()))
                    .toList());
        }

        /** A line break in raw JSON would end the event, so each message is checked before it is written as JSON. */
        private BodyText.Encoding transferEncoding() {
            return encoding == BodyText.Encoding.BASE64 ? BodyText.Encoding.BASE64 : BodyText.Encoding.TEXT;
        }

        private void writeMessages(List<MessageJson> messages) {
            if (!messages.isEmpty()) {
                write(
                        "messages",
                        encoding == BodyText.Encoding.JSON
                                ? messages.stream()
                                        .map(MessageJson::withSingleLineJson)
                                        .toList()
                                : messages);
            }
        }

        /** @param path the API path that returns the same data for a cluster; {@code name} fills its placeholder */
        private void tell(String event, String path, String name, Function<Desk, Object> figures) {
            ClusterReader cluster = call.cluster();
            if (cluster == null) {
                call.ask(figures, value -> write(event, value), this::tellProblem);
            } else {
                call.then(cluster.get(path, name, Map.of()), value -> write(event, value), this::tellProblem);
            }
        }

        /** Reports a failure, such as a deleted topic, as an event. */
        private void tellProblem(Problem problem) {
            write("problem", problem);
        }

        private Map<String, String> newsAfter() {
            Map<String, String> query = call.written(List.of(KEY, TAG, SQL, TEXT));
            query.put("encoding", Parameter.word(transferEncoding()));
            query.put("cursor", cursor);
            query.put("limit", Integer.toString(MESSAGES_MAX));
            query.put("body-max", Integer.toString(BODY_BYTES_MAX));
            return query;
        }

        private void tellNews(ObjectNode news) {
            isAsking = false;
            cursor = news.path("cursor").asText();
            writeMessages(news.path("items")
                    .valueStream()
                    .map(item -> Json.mapper().convertValue(item, MessageJson.class))
                    .toList());
        }

        private void write(String event, Object value) {
            if (!call.response().closed() && !endIfUnauthorized()) {
                var unused = call.response().write(format(event, value));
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
                call.client().principal().toLook();
                return false;
            } catch (RefusedException why) {
                var unused = call.response().end(format("problem", Problem.of(why)));
                return true;
            }
        }

        private static String format(String event, Object value) {
            return "event: " + event + "\ndata: " + new String(Json.bytes(value), StandardCharsets.UTF_8) + "\n\n";
        }
    }
}
