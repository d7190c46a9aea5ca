package io.ternmq.shard.copy;

import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateType;
import io.ternmq.shard.catalog.Destination;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.catalog.TopicTemplate;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.EncodedMessage;
import io.ternmq.shard.command.Outcome;
import io.ternmq.shard.command.StateCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Consecutive messages of a {@linkplain ForwardQueues forward queue}, on their way to its destination. That shard stores
 * them atomically with a compare-and-set of its mark for the source, so a repeated or delayed batch has no effect.
 *
 * @param source the sending shard
 * @param expected the destination's mark, as the source knows it
 * @param next the mark after this batch
 * @param routes by topic, its {@link #routeOf route} in the source
 * @param records empty to only ask for the mark
 */
public record ForwardedBatch(
        int source, ForwardMark expected, ForwardMark next, Map<String, String> routes, List<byte[]> records) {
    private static final StateType<ForwardMark> MARKS = StateType.of(StateKind.FORWARD_MARK, ForwardMark.class);

    /**
     * The last message that a shard has taken from a forward queue.
     *
     * @param storedMs tells it from a message that has got the same offset after a restore of the source
     */
    public record ForwardMark(long offset, long storedMs) {
        public static final ForwardMark NONE = new ForwardMark(-1, 0);
    }

    /** @param stored where each message is; empty if the batch had no effect */
    public record ForwardResult(ForwardMark mark, List<ForwardQueues.StoredAt> stored) {}

    /** Returns a batch that only asks for the mark. */
    public static ForwardedBatch query(int source) {
        return new ForwardedBatch(source, ForwardMark.NONE, ForwardMark.NONE, Map.of(), List.of());
    }

    /** Returns a text that is equal in the shards which agree on what the topic is, and on where its keys go. */
    public static String routeOf(Topic topic) {
        return topic.id() + "/" + topic.config().writeQueues() + "/"
                + String.valueOf(topic.map()).hashCode();
    }

    /** Returns the command for the destination. It is rejected as busy while one of the shards has outdated metadata. */
    public Command command(Outcome<ForwardResult> outcome) {
        return StateCommand.write(outcome, this::decide);
    }

    private ForwardResult decide(Decision decision) {
        StateKey<ForwardMark> key = MARKS.key(Integer.toString(source));
        ForwardMark mark = Objects.requireNonNullElse(decision.state().table().get(key), ForwardMark.NONE);
        if (records.isEmpty() || !mark.equals(expected)) {
            return new ForwardResult(mark, List.of());
        }
        decision.requireSpace(Decision.RECORDS_BYTES
                + records.stream().mapToLong(bytes -> bytes.length).sum());
        routes.forEach((name, route) -> {
            Topic topic = decision.state().topics().get(name);
            if (topic == null || !route.equals(routeOf(topic))) {
                throw new RejectedException(
                        ErrorCode.BUSY, "a change of the topic '" + name + "' has not reached both shards yet");
            }
        });
        var copier = new MessageCopier();
        List<ForwardQueues.StoredAt> stored = new ArrayList<>();
        for (byte[] bytes : records) {
            stored.add(store(new MessageRecord().wrap(new UnsafeBuffer(bytes), 0, bytes.length), copier, decision));
        }
        decision.put(key, next);
        return new ForwardResult(next, stored);
    }

    private static ForwardQueues.StoredAt store(MessageRecord record, MessageCopier copier, Decision decision) {
        Map<String, String> properties = MessageCopier.properties(record);
        String name = DueDelivery.topicOf(record);
        Topic routing = Objects.requireNonNull(
                decision.state().topics().get(ForwardQueues.routingTopic(name, properties::get)));
        int onward = ForwardQueues.destination(properties, routing);
        if (onward >= 0) { // its key has moved again
            EncodedMessage copy =
                    copier.copyWithFallback(record, ForwardQueues.toShard(onward, name, record, properties));
            decision.append(copy, ForwardQueues.ensureQueue(decision, onward));
            return new ForwardQueues.StoredAt(routing.shard(), onward, copy.queueOffset(), true);
        }
        Topic topic = Names.isRetryTopic(name) ? retryTopic(Names.groupOfRetryTopic(name), decision) : routing;
        int queueId = Destination.anyQueue(properties, topic);
        properties.remove(PropertyNames.REAL_TOPIC);
        properties.remove(PropertyNames.REAL_QUEUE_ID);
        EncodedMessage copy = copier.copyWithFallback(
                record, new MessageCopier.Changes(name, queueId, record.reconsumeTimes(), properties));
        decision.append(copy, topic.queueNo(queueId));
        return new ForwardQueues.StoredAt(routing.shard(), queueId, copy.queueOffset(), false);
    }

    private static Topic retryTopic(String group, Decision decision) {
        GroupConfig config = decision.state().groups().get(group);
        return decision.ensureTopic(TopicTemplate.retryTopic(config == null ? GroupConfig.of(group) : config));
    }
}
