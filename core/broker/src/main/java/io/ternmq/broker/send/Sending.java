package io.ternmq.broker.send;

import io.ternmq.broker.Shard;
import io.ternmq.broker.access.Broker;
import io.ternmq.broker.account.Principal;
import io.ternmq.broker.catalog.GroupConfig;
import io.ternmq.broker.catalog.KeyedQueue;
import io.ternmq.broker.catalog.MessageType;
import io.ternmq.broker.catalog.Names;
import io.ternmq.broker.catalog.Permission;
import io.ternmq.broker.catalog.Priority;
import io.ternmq.broker.catalog.Topic;
import io.ternmq.broker.catalog.TopicConfig;
import io.ternmq.broker.catalog.TopicTemplate;
import io.ternmq.broker.command.EncodedMessage;
import io.ternmq.broker.command.Refusal;
import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.command.StateCommands;
import io.ternmq.broker.record.MessageId;
import io.ternmq.broker.request.Answer;
import io.ternmq.broker.request.Client;
import io.ternmq.broker.request.LoopAnswer;
import io.ternmq.broker.retry.ResendRule;
import io.ternmq.broker.send.SendCommand.Request;
import io.ternmq.broker.timer.RecallTimer;
import io.ternmq.broker.timer.TimerKey;
import io.ternmq.broker.transaction.TransactionEnd;
import io.ternmq.log.CommandLimits;
import io.ternmq.protocol.message.MalformedMessageException;
import io.ternmq.protocol.message.MessageRecordLayout;
import io.ternmq.protocol.message.PropertyNames;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Validates and stores produced messages. Validation runs on the sending thread, before the shard is involved.
 * Thread-safe.
 */
public final class Sending {
    /** The expected record overhead: fixed fields, topic, and a few properties that the broker adds. */
    private static final int RECORD_BYTES_EXPECTED = MessageRecordLayout.RECORD_BYTES_MIN + 64;

    private final Shard shard;
    private final SendTerms terms;
    private final Predicate<String> consumesInOrder;
    private final Placement placement;
    private final RoundRobin rotation = new RoundRobin();
    // encoder state, one per sending thread
    @SuppressWarnings("ThreadLocalUsage")
    private final ThreadLocal<RecordWriter> writers = ThreadLocal.withInitial(RecordWriter::new);

    public Sending(Broker broker, SendTerms terms) {
        this(broker.shard(), terms, broker.membership().locks()::isHeldBy, broker.traffic()::stored);
    }

    /**
     * @param consumesInOrder tests whether a group is currently consuming in order
     * @param listener notified of stored messages
     */
    public Sending(Shard shard, SendTerms terms, Predicate<String> consumesInOrder, StoredListener listener) {
        this.shard = shard;
        this.terms = terms;
        this.consumesInOrder = consumesInOrder;
        this.placement = new Placement(shard, terms, listener);
    }

    /**
     * Sends messages atomically, first auto-creating the topic if that is allowed.
     *
     * @param answer called once, possibly before this method returns
     */
    public void send(Client client, Draft draft, SendAnswer answer) {
        try {
            client.principal().toSend(draft.topic());
            Topic topic = topic(draft.topic());
            if (topic == null) {
                makeTopic(newTopic(draft), client, draft, answer);
            } else if (draft.count() == 1) {
                sendOne(client, draft, topic, answer);
            } else {
                sendAll(client, draft, topic, answer);
            }
        } catch (RefusedException e) {
            answer.refused(e);
        } catch (MalformedMessageException e) {
            answer.refused(new RefusedException(Refusal.BAD_MESSAGE, String.valueOf(e.getMessage())));
        }
    }

    /** Commits or rolls back a half message. The first decision wins. */
    public void decide(Client client, TransactionEnd end, Answer<TransactionEnd> answer) {
        Principal who = client.principal();
        who.toBeKnown();
        Predicate<String> mayDecide = who.mayUseAll() ? null : who::maySend;
        if (!client.submit(shard.transactions().end(end, mayDecide, new LoopAnswer<>(client, answer)))) {
            answer.refused(RefusedException.busy());
        }
    }

    /** Returns an empty atomic batch. */
    public Bundle bundle() {
        return new Bundle(terms.storeHost());
    }

    /** Stores an atomic batch. For the server's internal state only, not for client requests. */
    public void store(Client client, Bundle bundle, Answer<Bundle> answer) {
        client.principal().toOperate();
        String problem = shard.limits().commandProblem(bundle.bytes());
        if (problem != null) {
            answer.refused(new RefusedException(Refusal.TOO_LARGE, problem));
        } else if (!client.submit(new StoreBundle(bundle, new LoopAnswer<>(client, answer)))) {
            answer.refused(RefusedException.busy());
        }
    }

    private @Nullable Topic topic(String name) {
        Topic topic = shard.catalog().topic(name);
        if (Names.isWrittenByBroker(name)
                || (topic != null && !Permission.isWritable(topic.config().permission()))) {
            throw new RefusedException(Refusal.NOT_PERMITTED, "the topic '" + name + "' is not writable");
        }
        return topic;
    }

    private TopicConfig newTopic(Draft draft) {
        String name = draft.topic();
        String template = draft.template();
        TopicConfig made = null;
        try {
            if (template != null && Names.isRetryTopic(name)) {
                made = TopicTemplate.retryTopic(group(Names.groupOfRetryTopic(name)));
            } else if (template != null && (terms.makesTopics() || !template.equals(Names.TEMPLATE_TOPIC))) {
                made = TopicTemplate.derive(shard.catalog(), name, template, draft.templateQueues());
            }
        } catch (IllegalArgumentException e) {
            throw new RefusedException(Refusal.ILLEGAL, String.valueOf(e.getMessage()));
        }
        if (made == null) {
            throw new RefusedException(Refusal.UNKNOWN_TOPIC, "the topic '" + name + "' does not exist");
        }
        return made;
    }

    /** Retains the request until its topic has been created, then sends it. */
    private void makeTopic(TopicConfig config, Client client, Draft draft, SendAnswer answer) {
        TopicFirst first = new TopicFirst(this, client, draft.keep(), answer);
        if (!client.submit(StateCommands.putTopicIfAbsent(config, new LoopAnswer<>(client, first)))) {
            first.refused(RefusedException.busy());
        }
    }

    private void sendOne(Client client, Draft draft, Topic topic, SendAnswer answer) {
        RecordWriter writer = writers.get();
        long nowMs = shard.timeMs();
        SentProperties properties = writer.next(draft, topic.name(), nowMs);
        check(draft, topic, properties);
        Request request = new Request(client, answer, topic, queueId(draft, topic, writer), properties.kind(), nowMs);
        if (isExhausted(draft, topic.name(), writer.reconsumeTimes())) {
            bury(draft, request, writer, nowMs);
        } else if (properties.isCancelling() && properties.isTimed()) {
            cancel(request, writer, nowMs);
        } else {
            submit(placement.place(request, writer, nowMs), nowMs);
        }
    }

    /** Dead-letters a message that has exhausted its retries. */
    private void bury(Draft draft, Request request, RecordWriter writer, long nowMs) {
        String group = Names.groupOfRetryTopic(request.topic().name());
        Topic deadLetters = shard.catalog().topic(Names.deadLetterTopic(group));
        if (deadLetters == null) {
            makeTopic(TopicTemplate.deadLetterTopic(group), request.client(), draft, request.answer());
        } else {
            writer.sentTo(deadLetters.name());
            submit(
                    placement.now(
                            new Request(request.client(), request.answer(), deadLetters, 0, request.kind(), nowMs),
                            writer),
                    nowMs);
        }
    }

    private void cancel(Request request, RecordWriter writer, long nowMs) {
        String topic = request.topic().name();
        String key = writer.property(PropertyNames.TIMER_CANCELLED_KEY);
        String prefix = topic + '+'; // newer clients prefix the key with the topic
        TimerKey cancelled = new TimerKey(
                topic, key.startsWith(prefix) ? key.substring(prefix.length()) : key, placement.dueMs(writer, nowMs));
        TimerCancelled answer = new TimerCancelled(
                request.answer(), placement.write(request, writer, topic, request.queueId()), request.queueId());
        LoopAnswer<Integer> outcome = new LoopAnswer<>(request.client(), answer);
        if (!request.client().submit(new RecallTimer(shard.reader(), shard.queues(), cancelled, outcome))) {
            throw RefusedException.busy();
        }
    }

    private void sendAll(Client client, Draft draft, Topic topic, SendAnswer answer) {
        int count = draft.count();
        long nowMs = shard.timeMs();
        long expectedBytes = checkAll(draft, topic, count);
        RecordWriter writer = writers.get();
        EncodedMessage[] messages = new EncodedMessage[count];
        @Nullable MessageId[] ids = new @Nullable MessageId[topic.deduplicationMs() == 0 ? 0 : count];
        long[] sendHashes = new long[shard.repeats() == null ? 0 : count];
        UnsafeBuffer records = new UnsafeBuffer(0, 0);
        answer.lend(records, (int) expectedBytes);
        Request request = null;
        int end = 0;
        for (int i = 0; i < count; i++) {
            SentProperties properties = writer.next(draft, topic.name(), nowMs);
            check(draft, topic, properties);
            if (properties.isTransactional() || properties.isTimed() || writer.delayLevel() > 0) {
                throw new RefusedException(
                        Refusal.WRONG_KIND, "a " + properties.kind() + " message cannot be sent with others");
            }
            if (request == null) {
                request = new Request(client, answer, topic, queueId(draft, topic, writer), properties.kind(), nowMs);
            } else if (topic.isPrioritized() && queueId(draft, topic, writer) != request.queueId()) {
                throw new RefusedException(
                        Refusal.WRONG_KIND, "messages of different priorities cannot be sent together");
            }
            int length = writer.measure(topic.name(), request.queueId(), client.address(), terms.storeHost());
            if (end + length > records.capacity()) {
                answer.lend(records, Math.max(end + length, 2 * records.capacity()));
            }
            messages[i] = writer.write(records, end, length, true);
            if (ids.length > 0) {
                ids[i] = writer.messageId();
            }
            if (sendHashes.length > 0) {
                sendHashes[i] = Placement.sendHash(writer, messages[i]);
            }
            end += length;
        }
        submit(placement.together(Objects.requireNonNull(request), messages, ids, sendHashes), nowMs);
    }

    /** Validates a batch before decoding its messages, and returns the estimated size of its records. */
    private long checkAll(Draft draft, Topic topic, int count) {
        if (count == 0) {
            throw new RefusedException(Refusal.BAD_MESSAGE, "messages: 0 (expected: at least one)");
        }
        if (count > draft.countMax()) {
            throw new RefusedException(
                    Refusal.TOO_LARGE, "messages: " + count + " (expected: at most " + draft.countMax() + " at once)");
        }
        if (Names.isRetryTopic(topic.name())) {
            throw new RefusedException(Refusal.BAD_MESSAGE, "a batch cannot be sent to a retry topic");
        }
        long recordBytes = draft.contentBytes()
                + (long) count * (RECORD_BYTES_EXPECTED + topic.name().length());
        long leastBytes = (long) count * CommandLimits.messageBytes(MessageRecordLayout.RECORD_BYTES_MIN, 0);
        String problem = shard.limits().commandProblem(Math.max(leastBytes, draft.contentBytes()));
        if (problem != null) {
            throw new RefusedException(Refusal.TOO_LARGE, problem);
        }
        return Math.min(recordBytes, shard.limits().commandBytesMax());
    }

    private void submit(SendCommand command, long nowMs) {
        String problem = command.problem(shard.limits());
        if (problem != null) {
            throw new RefusedException(Refusal.TOO_LARGE, problem);
        }
        Client client = command.request().client();
        if (!client.submit(command)) {
            throw RefusedException.busy();
        }
        client.sent(command.count(), command.heldBytes(), nowMs);
    }

    private static void check(Draft draft, Topic topic, SentProperties properties) {
        if (topic.isCompacted() && !properties.isKeyed()) {
            throw new RefusedException(
                    Refusal.KEY_MISSING,
                    "KEYS: none (expected: a key, since the topic '" + topic.name() + "' is compacted)");
        }
        if (properties.isLite()) {
            throw new RefusedException(
                    Refusal.WRONG_KIND, PropertyNames.LITE_TOPIC + ": set (expected: none, there are no lite topics)");
        }
        if (draft.isHeldToKind()) {
            Set<MessageType> accepted = MessageType.acceptedBy(topic.config());
            if (!accepted.contains(properties.kind())) {
                throw new RefusedException(
                        Refusal.WRONG_KIND,
                        "the topic '" + topic.name() + "' takes " + accepted + " messages, this one is "
                                + properties.kind());
            }
        }
    }

    /**
     * Chooses the queue. A retired queue is still drained and accepts messages addressed to it explicitly. In a
     * priority topic the message's priority decides, unless it has an ordering key.
     */
    private int queueId(Draft draft, Topic topic, RecordWriter writer) {
        int queueId = draft.queueId();
        if (queueId >= topic.queueCount()) {
            throw new RefusedException(
                    Refusal.ILLEGAL,
                    "queueId: " + queueId + " (expected: less than " + topic.queueCount() + ", which is how many '"
                            + topic.name() + "' has)");
        }
        if (topic.isPrioritized() && !writer.properties().isOrdered()) {
            return Priority.queueId(
                    writer.property(PropertyNames.PRIORITY), topic.config().writeQueues());
        }
        if (queueId >= 0) {
            return queueId;
        }
        int queues = topic.config().writeQueues();
        return writer.properties().isOrdered()
                ? KeyedQueue.of(writer.property(PropertyNames.SHARDING_KEY), queues)
                : Math.floorMod(rotation.counter(topic.name()).getAndIncrement(), queues);
    }

    private boolean isExhausted(Draft draft, String topic, int reconsumeTimes) {
        if (!Names.isRetryTopic(topic)) {
            return false;
        }
        String group = Names.groupOfRetryTopic(topic);
        return ResendRule.isExhausted(group(group), reconsumeTimes, draft.retryMax(), consumesInOrder.test(group));
    }

    private GroupConfig group(String name) {
        GroupConfig known = shard.catalog().group(name);
        return known == null ? GroupConfig.of(name) : known;
    }
}
