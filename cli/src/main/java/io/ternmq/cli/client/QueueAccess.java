package io.ternmq.cli.client;

import io.ternmq.Filter;
import io.ternmq.Health;
import io.ternmq.InvalidRequestException;
import io.ternmq.Partition;
import io.ternmq.StartAt;
import io.ternmq.admin.NameEscaping;
import io.ternmq.cli.text.NearestWord;
import io.ternmq.client.offset.PullClient;
import io.ternmq.client.send.RawSendResult;
import io.ternmq.engine.OffsetRange;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The send, consume and browse operations of the commands, on a server or a database. Failures are thrown as a
 * {@link io.ternmq.TernMQException} with a one-line message. Topic and group names are in their stored, percent-encoded
 * form.
 */
public interface QueueAccess extends AutoCloseable {

    /** A message ready to send. On retries it keeps its id and is stored only once. */
    interface PreparedSend {

        CompletableFuture<RawSendResult> send();

        /**
         * Sends the message again after a failed attempt, unless a lookup shows that the failed attempt did store it.
         */
        CompletableFuture<RawSendResult> sendUnlessStored();

        /** Returns null unless this client has chosen the partition by a key, so that the send can be redirected. */
        default @Nullable Route route() {
            return null;
        }

        /** The shard that a key has selected, among this many partitions. */
        record Route(String broker, int size) {}

        /**
         * Sends the message again after a {@link io.ternmq.engine.StaleRouteException}, to the partition that its key
         * has now. The messages that are prepared afterwards use the new route too.
         */
        default CompletableFuture<RawSendResult> redirect() {
            return send();
        }
    }

    /** @param startAt the start position in partitions without a committed offset */
    record Subscription(String group, String topic, Filter filter, StartAt startAt) {}

    /** A group member that receives messages one at a time. Only {@link #wakeUp} is thread-safe. */
    interface Member extends AutoCloseable {

        void join();

        /**
         * Acknowledges the previous message and waits for the next.
         *
         * @return null on timeout or after {@link #wakeUp}
         */
        @Nullable
        MessageDetails next(Duration timeout);

        void acknowledge();

        /** Makes a blocked {@link #next} return soon. Thread-safe. */
        void wakeUp();

        /** Leaves the group; unacknowledged messages are redelivered. */
        @Override
        void close();
    }

    Health health();

    /** Returns the names of the user topics, sorted. */
    List<String> topics();

    default List<String> shownTopics() {
        return topics().stream().map(NameEscaping::unescape).toList();
    }

    /** Returns a topic's readable queues; empty if it does not exist. */
    List<Partition> find(String topic);

    /** Returns the partition numbers of a topic's queues; an unknown one is absent or negative. */
    Map<Partition, Integer> partitionNumbers(String topic);

    default List<Partition> get(String topic) {
        List<Partition> queues = find(topic);
        if (queues.isEmpty()) {
            throw missing("topic", NameEscaping.unescape(topic), shownTopics());
        }
        return queues;
    }

    /** Returns the exception for an unknown topic or group, with a spelling suggestion from {@code known}. */
    static InvalidRequestException missing(String kind, String name, List<String> known) {
        String suggestion = NearestWord.of(name, known)
                .map(nearest -> "; did you mean '" + nearest + "'?")
                .orElse("");
        return new InvalidRequestException(kind + " '" + name + "' does not exist" + suggestion
                + " (expected: one that 'tern " + kind + " list' shows)");
    }

    /** Returns a queue's first retained offset and its end offset (exclusive). */
    OffsetRange range(Partition queue);

    /** Returns the offset of the first message stored at or after the time. */
    long offsetAt(Partition queue, Instant time);

    /** Reads up to {@code countMax} messages without waiting. */
    PullClient.Found<MessageDetails> read(Partition queue, long offset, int countMax);

    /** Finds messages by key; {@code countMax} is approximate. */
    List<MessageDetails> byKey(String topic, String key, int countMax);

    Optional<MessageDetails> byId(String topic, String id);

    /** Returns a function that assigns each message a queue and an id. The topic must exist or be auto-creatable. */
    Function<CliMessage, PreparedSend> sender(String topic);

    /**
     * Creates a group member that has not joined its group yet. Close the member before closing this
     * {@code QueueAccess}.
     *
     * @param notices receives a one-line warning when an operation fails and is retried, unless the client library
     *     logs that itself
     */
    Member member(Subscription subscription, Consumer<String> notices);

    @Override
    void close();
}
