package io.ternmq.broker.send;

import io.ternmq.broker.Shard;
import io.ternmq.broker.catalog.Names;
import io.ternmq.broker.catalog.Topic;
import io.ternmq.broker.command.AppendRule;
import io.ternmq.broker.command.EncodedMessage;
import io.ternmq.broker.command.OnceRule;
import io.ternmq.broker.command.Refusal;
import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.delay.DelayLevels;
import io.ternmq.broker.delay.DelayRule;
import io.ternmq.broker.record.MessageId;
import io.ternmq.broker.repeat.Repeats;
import io.ternmq.broker.send.SendCommand.Request;
import io.ternmq.broker.timer.PlaceTimer;
import io.ternmq.broker.timer.TimerKey;
import io.ternmq.broker.timer.TimerRule;
import io.ternmq.broker.transaction.HalfRule;
import io.ternmq.protocol.message.PropertyNames;
import java.util.Map;
import java.util.Objects;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Decides where a message is stored first: in its target queue, or in an internal topic until its delivery time or the
 * end of its transaction. Thread-safe.
 */
final class Placement {
    private final Shard shard;
    private final SendTerms terms;
    private final StoredListener listener;

    Placement(Shard shard, SendTerms terms, StoredListener listener) {
        this.shard = shard;
        this.terms = terms;
        this.listener = listener;
    }

    /** Returns the command that stores the writer's current message. */
    SendCommand place(Request request, RecordWriter writer, long nowMs) {
        SentProperties properties = writer.properties();
        boolean undecided = properties.isTransactional()
                && !Names.isRetryTopic(request.topic().name());
        int level = writer.delayLevel();
        if (undecided && (level > 0 || properties.isTimed())) {
            throw new RefusedException(Refusal.WRONG_KIND, "a transactional message cannot be delayed");
        }
        if (undecided) {
            return half(request, writer);
        }
        if (level > 0) {
            return afterLevel(request, writer, level);
        }
        long dueMs = properties.isTimed() ? dueMs(writer, nowMs) : 0;
        if (dueMs > nowMs) {
            return atTime(request, writer, dueMs);
        }
        if (properties.isRequest() && !terms.clusterName().isEmpty()) {
            writer.change(
                    noted -> noted.put(PropertyNames.CLUSTER, terms.clusterName())); // lets the responder route its reply
        }
        return now(request, writer);
    }

    /** Returns the command that stores the message directly in its target queue. */
    SendCommand now(Request request, RecordWriter writer) {
        EncodedMessage message = write(request, writer, request.topic().name(), request.queueId());
        if (request.topic().isCompacted()) {
            message.findKeyIn(request.queueNo());
        }
        AppendRule alongside = writer.alongside(); // schedules deduplicate their own messages
        AppendRule rule = alongside == AppendRule.NONE ? once(request, writer, message, AppendRule.NONE, 0) : alongside;
        return command(request, writer, rule, request.queueNo(), null, message);
    }

    /**
     * Adds deduplication: by message id if the topic has a deduplication window, even for delayed messages; otherwise,
     * in a cluster, for retries after a lost response.
     *
     * @param message the last message that the writer encoded
     */
    private AppendRule once(Request request, RecordWriter writer, EncodedMessage message, AppendRule rule, long dueMs) {
        Topic topic = request.topic();
        return topic.deduplicationMs() == 0
                ? unrepeated(request, writer, message, rule)
                : new OnceRule(rule, topic, request.queueId(), dueMs, writer.messageId());
    }

    private AppendRule unrepeated(Request request, RecordWriter writer, EncodedMessage message, AppendRule rule) {
        Repeats repeats = shard.repeats();
        return repeats == null ? rule : repeats.once(rule, request.client().member(), sendHash(writer, message));
    }

    /** Returns the hash by which a cluster detects a repeated send; {@link Repeats#ANEW} if duplicates are allowed. */
    static long sendHash(RecordWriter writer, EncodedMessage message) {
        SentProperties properties = writer.properties();
        int length = properties.uniqueKeyLength();
        return length == 0 || properties.isRedriven()
                ? Repeats.ANEW
                : Repeats.hash(message, writer.uniqueKeyIndex(message.length()), length);
    }

    /**
     * Returns the command that stores a batch in its target queue.
     *
     * @param ids the message ids if the topic has a deduplication window; otherwise empty
     * @param sendHashes the send hashes in a cluster; otherwise empty
     */
    SendCommand together(Request request, EncodedMessage[] messages, @Nullable MessageId[] ids, long... sendHashes) {
        int queueNo = request.queueNo();
        if (request.topic().isCompacted()) {
            for (EncodedMessage message : messages) {
                message.findKeyIn(queueNo);
            }
        }
        Repeats repeats = shard.repeats();
        AppendRule rule = AppendRule.NONE;
        if (ids.length > 0) {
            rule = new OnceRule(AppendRule.NONE, request.topic(), request.queueId(), 0, ids);
        } else if (repeats != null) {
            rule = repeats.once(AppendRule.NONE, request.client().member(), sendHashes);
        }
        return new SendCommand(request, listener, rule, queueNo, null, messages);
    }

    /** Returns the delivery time in shard time; at most {@code nowMs} if the message is already due. */
    long dueMs(RecordWriter writer, long nowMs) {
        return TimerRule.dueMs(writer.propertiesMap(), nowMs, shard::timeAtMs);
    }

    /** Encodes the record for the given topic and queue into a buffer provided by the sender. */
    EncodedMessage write(Request request, RecordWriter writer, String topic, int queueId) {
        int length = writer.measure(topic, queueId, request.client().address(), terms.storeHost());
        UnsafeBuffer record = new UnsafeBuffer(0, 0);
        request.answer().lend(record, length);
        return writer.write(record, 0, length, topic.equals(request.topic().name()));
    }

    private SendCommand afterLevel(Request request, RecordWriter writer, int level) {
        writer.change(noted -> {
            TimerRule.forget(noted);
            DelayRule.delay(noted, request.topic().name(), request.queueId(), level);
        });
        int queueId = DelayLevels.queueId(level);
        EncodedMessage message = write(request, writer, Names.SCHEDULE_TOPIC, queueId);
        int queueNo = ownTopic(Names.SCHEDULE_TOPIC).queueNo(queueId);
        return command(request, writer, once(request, writer, message, AppendRule.NONE, 0), queueNo, null, message);
    }

    private SendCommand atTime(Request request, RecordWriter writer, long dueMs) {
        String topic = request.topic().name();
        Map<String, String> noted =
                writer.change(properties -> TimerRule.note(properties, topic, request.queueId(), dueMs));
        TimerKey key = new TimerKey(topic, noted.getOrDefault(PropertyNames.UNIQUE_KEY, ""), dueMs);
        EncodedMessage message = write(request, writer, Names.TIMER_TOPIC, 0);
        AppendRule rule = once(request, writer, message, new PlaceTimer(key), dueMs);
        return command(request, writer, rule, request.queueNo(), key, message);
    }

    private SendCommand half(Request request, RecordWriter writer) {
        Map<String, String> noted = writer.change(properties -> {
            HalfRule.prepare(properties, request.topic().name(), request.queueId(), writer.producerGroup());
            HalfRule.preparedBy(properties, request.client().id());
        });
        EncodedMessage message = write(request, writer, Names.HALF_TOPIC, 0);
        int queueNo = ownTopic(Names.HALF_TOPIC).queueNo(0);
        AppendRule rule =
                unrepeated(request, writer, message, shard.transactions().prepare(noted));
        return command(request, writer, rule, queueNo, null, message);
    }

    private SendCommand command(
            Request request,
            RecordWriter writer,
            AppendRule rule,
            int queueNo,
            @Nullable TimerKey timer,
            EncodedMessage message) {
        return new SendCommand(request, listener, rule, queueNo, timer, message)
                .withUniqueKey(
                        writer.uniqueKeyIndex(message.length()),
                        writer.properties().uniqueKeyLength());
    }

    private Topic ownTopic(String name) {
        return Objects.requireNonNull(shard.catalog().topic(name), "created by the shard");
    }
}
