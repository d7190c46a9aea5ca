package io.ternmq.jdbc;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ternmq.BusyException;
import io.ternmq.ClosedException;
import io.ternmq.InvalidRequestException;
import io.ternmq.OutcomeUnknownException;
import io.ternmq.Partition;
import io.ternmq.RequestFailedException;
import io.ternmq.engine.Engine.Scheduled;
import io.ternmq.engine.RequestState;
import io.ternmq.engine.StoredMessage;
import io.ternmq.jdbc.message.MessageRow;
import io.ternmq.jdbc.message.Origin;
import io.ternmq.jdbc.read.LogReader;
import io.ternmq.jdbc.read.LogTail;
import io.ternmq.jdbc.read.Want;
import io.ternmq.jdbc.send.Appender;
import io.ternmq.jdbc.sql.NewMessage;
import io.ternmq.jdbc.sql.Session;
import io.ternmq.jdbc.topic.Names;
import io.ternmq.jdbc.topic.Part;
import io.ternmq.jdbc.topic.Topic;
import io.ternmq.jdbc.topic.Topics;
import io.ternmq.protocol.message.PropertyNames;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Request-reply: tracks the requests that await a response. Responses are messages in a dedicated topic; each process
 * reads one partition of it while it has pending requests. Thread-safe.
 */
final class Requests implements LogTail.Reading, AutoCloseable {

    private static final int WAITING_MAX = 100_000;
    private static final int READ_COUNT = 256;

    /** The property of a response whose body is the reason of a failure. */
    private static final String FAILED = "TERN_REQUEST_FAILED";

    private final Topics topics;
    private final Session reading;
    private final LogReader log;
    private final LogTail tail;
    private final Appender appender;
    private final BiFunction<Duration, Runnable, Scheduled> schedule;
    private final int seed;
    private final Map<String, CompletableFuture<StoredMessage>> waiting = new ConcurrentHashMap<>();
    private volatile long next = -1;
    private volatile @Nullable Part answers;

    /** @param seed spreads processes over the reply partitions */
    Requests(
            Topics topics,
            Session reading,
            LogReader log,
            LogTail tail,
            Appender appender,
            BiFunction<Duration, Runnable, Scheduled> schedule,
            int seed) {
        this.topics = topics;
        this.reading = reading;
        this.log = log;
        this.tail = tail;
        this.appender = appender;
        this.schedule = schedule;
        this.seed = seed;
    }

    /** Completes with this process's reply partition once its read position is set. */
    CompletableFuture<Integer> ready() {
        return topics.made(Names.REPLIES).thenCompose(topic -> {
            Part mine = mine(topic);
            return reading.ask("finding the end of the reply partition", connection -> {
                if (waiting.isEmpty() || next < 0) {
                    next = log.range(connection, mine).end();
                }
                answers = mine;
                return mine.partition().id();
            });
        });
    }

    private Part mine(Topic topic) {
        return topic.parts().get(Math.floorMod(seed, topic.parts().size()));
    }

    CompletableFuture<StoredMessage> waitFor(String id, Duration timeout) {
        CompletableFuture<StoredMessage> answer = new CompletableFuture<>();
        if (waiting.size() >= WAITING_MAX) {
            answer.completeExceptionally(
                    new BusyException("requests: " + WAITING_MAX + " are awaiting responses (expected: fewer)"));
            return answer;
        }
        waiting.put(id, answer);
        tail.add(this);
        Scheduled end = schedule.apply(
                timeout,
                () -> answer.completeExceptionally(new OutcomeUnknownException("no response within " + timeout)));
        return answer.whenComplete((message, failure) -> {
            end.cancel();
            waiting.remove(id);
        });
    }

    void fail(String id, Throwable failure) {
        CompletableFuture<StoredMessage> answer = waiting.get(id);
        if (answer != null) {
            answer.completeExceptionally(failure);
        }
    }

    CompletableFuture<Void> reply(StoredMessage request, byte[] body, long nowMs) {
        return send(request, "{}", body, nowMs);
    }

    CompletableFuture<Void> replyFailure(StoredMessage request, String reason, long nowMs) {
        return send(request, "{\"" + FAILED + "\":\"true\"}", reason.getBytes(UTF_8), nowMs);
    }

    /** Versions that send no timeout also do not understand failure responses. */
    static RequestState state(StoredMessage message, Instant now) {
        Map<String, String> properties = ((Origin) message.origin()).all();
        String timeoutMs = properties.get(PropertyNames.TTL);
        return properties.containsKey(PropertyNames.REPLY_TO_CLIENT)
                ? RequestState.of(message, timeoutMs, timeoutMs != null, now)
                : RequestState.NOT_A_REQUEST;
    }

    private CompletableFuture<Void> send(StoredMessage request, String properties, byte[] body, long nowMs) {
        Map<String, String> asked = ((Origin) request.origin()).all();
        String id = asked.getOrDefault(PropertyNames.CORRELATION_ID, "");
        String place = asked.getOrDefault(PropertyNames.REPLY_TO_CLIENT, "");
        if (id.isEmpty() || place.isEmpty()) {
            throw new InvalidRequestException(
                    "message " + request.id() + ": not a request (expected: a message that was sent as a request)");
        }
        NewMessage answer = new NewMessage(id, nowMs, properties, body);
        return topics.made(Names.REPLIES)
                .thenCompose(topic -> appender.append(
                        new Partition(Names.REPLIES, Topics.BROKER, Integer.parseInt(place)), List.of(answer)))
                .thenAccept(placed -> {});
    }

    @Override
    public @Nullable Want want() {
        Part known = answers;
        if (waiting.isEmpty() || known == null) {
            tail.remove(this);
            return null;
        }
        Topic topic = topics.remembered(Names.REPLIES);
        return new Want(topic == null ? known : mine(topic), next, READ_COUNT);
    }

    @Override
    public void found(Want want, List<MessageRow> rows) {
        next = rows.get(rows.size() - 1).pos() + 1;
        for (MessageRow row : rows) {
            CompletableFuture<StoredMessage> answer = waiting.get(row.id());
            if (answer != null) {
                StoredMessage response = row.message(want.part(), 1, 0);
                if (response.properties().containsKey(FAILED)) {
                    answer.completeExceptionally(new RequestFailedException(new String(response.body(), UTF_8)));
                } else {
                    answer.complete(response);
                }
            }
        }
    }

    @Override
    public void close() {
        waiting.values().forEach(answer -> answer.completeExceptionally(new ClosedException("the queue is closed")));
    }
}
