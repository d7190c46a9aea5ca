package io.ternmq.jdbc;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ternmq.InvalidRequestException;
import io.ternmq.Partition;
import io.ternmq.RequestFailedException;
import io.ternmq.SendReceipt;
import io.ternmq.engine.Engine.Scheduler;
import io.ternmq.engine.OutgoingMessage;
import io.ternmq.engine.PendingRequests;
import io.ternmq.engine.RequestState;
import io.ternmq.engine.StoredMessage;
import io.ternmq.jdbc.message.MessageRow;
import io.ternmq.jdbc.read.FetchRange;
import io.ternmq.jdbc.read.LogPoller;
import io.ternmq.jdbc.read.LogTableReader;
import io.ternmq.jdbc.read.LogValidator;
import io.ternmq.jdbc.read.ReadHistory;
import io.ternmq.jdbc.send.Appender;
import io.ternmq.jdbc.sql.NewMessage;
import io.ternmq.jdbc.sql.Session;
import io.ternmq.jdbc.topic.JdbcNames;
import io.ternmq.jdbc.topic.JdbcPartition;
import io.ternmq.jdbc.topic.JdbcTopic;
import io.ternmq.jdbc.topic.JdbcTopics;
import io.ternmq.protocol.message.PropertyNames;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Request-reply: tracks the requests that await a response. Responses are messages in a dedicated topic; each process
 * reads one partition of it while it has pending requests. Thread-safe.
 */
final class JdbcRequestReply implements LogPoller.Subscriber, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(JdbcRequestReply.class);

    private static final int READ_COUNT = 256;

    /** The property that marks a response as a failure. The body of such a response is the failure reason. */
    private static final String FAILED = "TERN_REQUEST_FAILED";

    private final JdbcTopics topics;
    private final Session reading;
    private final LogTableReader log;
    private final LogPoller tail;
    private final Appender appender;
    private final int seed;
    private final PendingRequests waiting;
    private volatile long next = -1;
    private volatile ReadHistory history = ReadHistory.NONE;
    private volatile @Nullable JdbcPartition replies;

    /** @param seed spreads processes over the reply partitions */
    JdbcRequestReply(
            JdbcTopics topics,
            Session reading,
            LogTableReader log,
            LogPoller tail,
            Appender appender,
            Scheduler scheduler,
            int seed) {
        this.topics = topics;
        this.reading = reading;
        this.log = log;
        this.tail = tail;
        this.appender = appender;
        this.waiting = new PendingRequests(scheduler);
        this.seed = seed;
    }

    /**
     * Prepares to read responses. Once the start offset is set, the future completes with the number of the reply
     * partition that this process reads.
     */
    private CompletableFuture<Integer> ready() {
        return topics.getOrCreate(JdbcNames.REPLIES).thenCompose(topic -> {
            JdbcPartition mine = replyPartition(topic);
            return reading.submit("finding the end of the reply partition", connection -> {
                if (waiting.isEmpty() || next < 0) {
                    next = log.range(connection, mine).end();
                    history = new LogValidator(log, topics).startingAt(connection, mine, next, ReadHistory.NONE);
                }
                replies = mine;
                return mine.partition().id();
            });
        });
    }

    private JdbcPartition replyPartition(JdbcTopic topic) {
        return topic.parts().get(Math.floorMod(seed, topic.parts().size()));
    }

    /** @param send sends the message with these system properties */
    CompletableFuture<StoredMessage> request(
            OutgoingMessage message,
            Duration timeout,
            Function<Map<String, String>, CompletableFuture<SendReceipt>> send) {
        // an id that the application has chosen may be in use by another request
        String correlation =
                message.message().id().isPresent() ? UUID.randomUUID().toString() : message.id();
        return ready().thenCompose(replyTo -> waiting.request(correlation, timeout, () -> {
            tail.add(this);
            return send.apply(Map.of(
                    PropertyNames.CORRELATION_ID,
                    correlation,
                    PropertyNames.REPLY_TO_CLIENT,
                    Integer.toString(replyTo),
                    PropertyNames.TTL,
                    Long.toString(timeout.toMillis())));
        }));
    }

    CompletableFuture<Void> reply(StoredMessage request, byte[] body, long nowMs) {
        return send(request, "{}", body, nowMs);
    }

    CompletableFuture<Void> replyFailure(StoredMessage request, String reason, long nowMs) {
        return send(request, "{\"" + FAILED + "\":\"true\"}", reason.getBytes(UTF_8), nowMs);
    }

    /** A request without a timeout comes from an older TernMQ version, which does not understand failure responses. */
    static RequestState state(StoredMessage message, Instant now) {
        Map<String, String> properties = message.reserved();
        String timeoutMs = properties.get(PropertyNames.TTL);
        return properties.containsKey(PropertyNames.REPLY_TO_CLIENT)
                ? RequestState.of(message, timeoutMs, timeoutMs != null, now)
                : RequestState.NOT_A_REQUEST;
    }

    private CompletableFuture<Void> send(StoredMessage request, String properties, byte[] body, long nowMs) {
        Map<String, String> requestProperties = request.reserved();
        String id = requestProperties.getOrDefault(PropertyNames.CORRELATION_ID, "");
        String replyTo = requestProperties.getOrDefault(PropertyNames.REPLY_TO_CLIENT, "");
        if (id.isEmpty() || replyTo.isEmpty()) {
            throw new InvalidRequestException(
                    "message " + request.id() + ": not a request (expected: a message that was sent as a request)");
        }
        NewMessage response = new NewMessage(id, nowMs, properties, body);
        return topics.getOrCreate(JdbcNames.REPLIES)
                .thenCompose(topic -> appender.append(
                        new Partition(JdbcNames.REPLIES, JdbcTopics.BROKER, Integer.parseInt(replyTo)),
                        List.of(response)))
                .thenAccept(position -> {});
    }

    @Override
    public @Nullable FetchRange nextRange() {
        JdbcPartition known = replies;
        if (waiting.isEmpty() || known == null) {
            tail.remove(this);
            return null;
        }
        JdbcTopic topic = topics.cached(JdbcNames.REPLIES);
        return new FetchRange(topic == null ? known : replyPartition(topic), next, READ_COUNT, history);
    }

    @Override
    public void onDiverged(long offset) {
        LOG.warn("The database has lost replies, as in a failover; reading them again from offset {}", offset);
        next = Math.min(next, offset);
        history = ReadHistory.NONE;
    }

    @Override
    public void onRows(FetchRange range, List<MessageRow> rows) {
        next = rows.get(rows.size() - 1).pos() + 1;
        history = history.after(range.part(), rows.get(rows.size() - 1));
        for (MessageRow row : rows) {
            CompletableFuture<StoredMessage> pending = waiting.find(row.id());
            if (pending != null) {
                StoredMessage response = row.message(range.part(), 1, 0);
                if (response.properties().containsKey(FAILED)) {
                    pending.completeExceptionally(new RequestFailedException(new String(response.body(), UTF_8)));
                } else {
                    pending.complete(response);
                }
            }
        }
    }

    @Override
    public void close() {
        waiting.close();
    }
}
