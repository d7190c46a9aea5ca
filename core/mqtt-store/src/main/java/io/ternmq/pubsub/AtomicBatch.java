package io.ternmq.pubsub;

import io.ternmq.log.append.CommandLimits;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.message.KeyHash;
import io.ternmq.protocol.message.MessageFields;
import io.ternmq.protocol.message.MessageProperties;
import io.ternmq.protocol.message.MessageRecordEncoder;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.catalog.TopicConfig;
import io.ternmq.shard.command.AppendRule;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.EncodedMessage;
import io.ternmq.shard.command.ErasureRequests;
import io.ternmq.shard.command.FirstStarts;
import io.ternmq.shard.command.SubscribedTopics;
import io.ternmq.shard.record.CommittedOffset;
import io.ternmq.shard.record.OffsetsCommitted;
import io.ternmq.shard.record.QueuesTrimmed;
import io.ternmq.shard.state.Progress;
import io.ternmq.shard.state.StateWrite;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A set of changes to one shard that are stored atomically. A batch can be used only once, and must not be modified
 * after it is submitted. The batch does not check the memory budget; the adapter must do that before adding a change.
 */
public final class AtomicBatch {
    private static final long RECORD_BYTES = 256;

    private final HostAddress host;
    private final List<Consumer<Decision>> changes = new ArrayList<>();
    private @Nullable Consumer<Decision> precondition;
    private @Nullable MessageRecordEncoder encoder;
    private long bytes;
    private boolean hasMessages;

    /** Chooses a group's first offset in a queue. */
    @FunctionalInterface
    interface StartOffset {
        long in(Decision decision, int queueNo);
    }

    /** @param host the server's address, written into message records */
    AtomicBatch(HostAddress host) {
        this.host = host;
    }

    public boolean isEmpty() {
        return changes.isEmpty();
    }

    /** Returns the approximate size in the log. */
    public long bytes() {
        return bytes;
    }

    /** Stores a row of the server's internal state. The value must be immutable. */
    public <V> void put(StateKey<V> key, V value) {
        put(key, value, false);
    }

    /** Stores a row whose existence or size a client controls. */
    public <V> void putForClient(StateKey<V> key, V value) {
        put(key, value, true);
    }

    private <V> void put(StateKey<V> key, V value, boolean isForClient) {
        long valueBytes = key.type().encode(value).bytes().length;
        change(recordBytes(key) + valueBytes, decision -> store(decision, key, value, isForClient));
    }

    private static long recordBytes(StateKey<?> key) {
        return RECORD_BYTES
                + key.id().names().stream().mapToLong(String::length).sum();
    }

    private static <V> void store(Decision decision, StateKey<V> key, V value, boolean isForClient) {
        var write = new StateWrite(decision.state(), key, value);
        write.requireCapacity(isForClient);
        decision.put(write);
    }

    /** Removes a row, if it exists. */
    public void remove(StateKey<?> key) {
        change(recordBytes(key), decision -> decision.delete(key));
    }

    <V> void removeIfEqual(StateKey<V> key, V expected) {
        change(recordBytes(key), decision -> {
            if (expected.equals(decision.state().table().get(key))) {
                decision.delete(key);
            }
        });
    }

    /** Removes the rows with the numbers 0, 1, 2 and so on, up to the first that does not exist. */
    public void removeWhilePresent(IntFunction<StateKey<?>> keys) {
        change(RECORD_BYTES, decision -> {
            for (int i = 0; decision.state().table().contains(keys.apply(i)); i++) {
                decision.delete(keys.apply(i));
            }
        });
    }

    /** Creates a queue, which is an internal topic, unless it exists. */
    public void createQueue(String name) {
        createTopic(TopicConfig.of(name, 1));
    }

    /** Deletes a queue and its entries, if it exists. */
    public void deleteQueue(String name) {
        change(RECORD_BYTES, decision -> {
            decision.state().topics().decideDelete(name).ifPresent(decision::append);
            decision.progress().discardTopic(name);
        });
    }

    /** Deletes a queue's entries before an offset, so that an erasure takes them for dead. */
    public void trimQueue(String name, int topicId, long offset) {
        change(RECORD_BYTES, decision -> {
            Topic topic = decision.state().topics().get(name);
            if (topic != null
                    && TopicDirectory.id(topic) == topicId
                    && offset > decision.state().firstOffsets().get(name, 0)) {
                decision.append(new QueuesTrimmed(name, List.of(new QueuesTrimmed.First(0, offset))));
            }
        });
    }

    /** Has the log erase what the batch makes obsolete. */
    void requestErasure() {
        change(2 * RECORD_BYTES, ErasureRequests::onCopyDropped);
    }

    /**
     * Appends an entry to a queue. Once the batch is stored, the returned supplier gives the entry's offset, or a
     * negative value if the queue did not exist.
     *
     * @param keys by which {@link LocalReads#positions} finds the entry
     */
    public LongSupplier enqueue(String queue, byte[] entry, long... keys) {
        if (keys.length == 0) {
            return append(queue, entry, Map.of())::queueOffset;
        }
        // Also store the keys in a property. When compaction moves a record, it rebuilds the record's key index entries
        // from that property.
        List<String> words = LongStream.of(keys).mapToObj(LocalReads::word).toList();
        long[] hashes =
                words.stream().mapToLong(word -> KeyHash.of(queue, word)).toArray();
        return append(queue, entry, Map.of(PropertyNames.KEYS, String.join(" ", words)), hashes)::queueOffset;
    }

    void createTopic(TopicConfig config) {
        change(RECORD_BYTES + config.name().length(), decision -> decision.ensureTopic(config));
    }

    /**
     * Creates a group unless it exists, and sets its start offset in each queue of the topic, unless it has an offset in
     * any. A queue without an offset was then added after the group started, and must be read from its beginning.
     */
    void startGroup(String group, String topicName, StartOffset start) {
        change(2 * RECORD_BYTES + group.length(), decision -> {
            if (decision.state().groups().get(group) == null) {
                decision.state().groups().decidePut(GroupConfig.of(group)).ifPresent(decision::append);
            }
            Topic topic = decision.state().topics().get(topicName);
            if (topic == null || hasOffset(decision, group, topic)) {
                return;
            }
            List<CommittedOffset> starts = new ArrayList<>();
            for (int queueId = 0; queueId < topic.queueCount(); queueId++) {
                starts.add(new CommittedOffset(group, topicName, queueId, start.in(decision, topic.queueNo(queueId))));
            }
            FirstStarts.onOffsets(decision, starts, FirstStarts.FirstOffset.START);
            OffsetsCommitted.inParts(starts).forEach(decision::append);
        });
    }

    /** Makes a group hold a topic in which it has no offset yet, even if the topic is created later. */
    public void subscribe(String group, String topic) {
        change(RECORD_BYTES + group.length(), decision -> SubscribedTopics.add(decision, group, List.of(topic)));
    }

    /**
     * Sets a value that is known only when the batch is stored, such as the position of a message added earlier.
     *
     * @param value called on the shard thread; not called if the topic does not exist
     */
    <V> void putComputed(StateKey<V> key, String topicName, Function<Topic, V> value) {
        change(recordBytes(key), decision -> {
            Topic topic = decision.state().topics().get(topicName);
            if (topic != null) {
                store(decision, key, value.apply(topic), true);
            }
        });
    }

    /**
     * Adds the changes of another batch conditionally. They are applied only if the row's value passes the test
     * at the time this batch is stored.
     */
    <V> void ifValue(StateKey<V> key, Predicate<@Nullable V> test, AtomicBatch conditional) {
        hasMessages |= conditional.hasMessages;
        change(conditional.bytes, decision -> {
            if (test.test(decision.state().table().get(key))) {
                conditional.decide(decision);
            }
        });
    }

    /**
     * Adds the changes of another batch conditionally. They are applied only if the group has no offset in the topic
     * when this batch is stored.
     */
    void ifNotStarted(String group, String topicName, AtomicBatch conditional) {
        change(conditional.bytes, decision -> {
            Topic topic = decision.state().topics().get(topicName);
            if (topic == null || !hasOffset(decision, group, topic)) {
                conditional.decide(decision);
            }
        });
    }

    private static boolean hasOffset(Decision decision, String group, Topic topic) {
        return IntStream.range(0, topic.queueCount())
                .anyMatch(queueId -> decision.progress().get(group, topic.name(), queueId) != Progress.NONE);
    }

    /** Sets a check that runs before anything is stored. The check rejects the batch by throwing. */
    void require(Consumer<Decision> check) {
        precondition = check;
    }

    /** Sets group offsets. Unlike ordinary commits, these are never lost. Offsets of deleted topics are skipped. */
    void setOffsets(List<CommittedOffset> offsets) {
        change(RECORD_BYTES * offsets.size(), decision -> {
            List<CommittedOffset> known = offsets.stream()
                    .filter(offset -> decision.state().topics().get(offset.topic()) != null)
                    .toList();
            known.forEach(decision.progress()::discard);
            OffsetsCommitted.inParts(known).forEach(decision::append);
        });
    }

    /** Appends a message to the first queue of an internal topic, unless the topic has been deleted. */
    EncodedMessage append(String topic, byte[] body, Map<String, String> properties, long... keyHashes) {
        if (encoder == null) {
            encoder = new MessageRecordEncoder();
        }
        MessageFields fields = new MessageFields()
                .topic(topic.getBytes(StandardCharsets.UTF_8))
                .bornHost(host)
                .storeHost(host)
                .body(new UnsafeBuffer(body), 0, body.length)
                .properties(MessageProperties.format(properties));
        UnsafeBuffer record = new UnsafeBuffer(new byte[encoder.encodedLength(fields)]);
        int length = encoder.encode(fields, record, 0);
        EncodedMessage message = new EncodedMessage(record, 0, length, 0, keyHashes);
        hasMessages = true;
        change(CommandLimits.messageBytes(length, keyHashes.length + 1), decision -> {
            Topic known = decision.state().topics().get(topic);
            if (known != null) {
                decision.append(message, known.queueNo(0));
            }
        });
        return message;
    }

    private void change(long length, Consumer<Decision> change) {
        bytes += length;
        changes.add(change);
    }

    /** Applies all changes. Shard thread only. */
    void decide(Decision decision) {
        changes.forEach(change -> change.accept(decision));
    }

    /** Rejects the command if the batch cannot be stored now. A batch with messages may not use the disk reserve. */
    boolean admits(Command command, Decision decision) {
        if (precondition != null) {
            precondition.accept(decision);
        }
        return hasMessages ? decision.admitsWrite(command, bytes) : decision.admitsRecords(command, bytes);
    }

    /** Returns the rule that stores this batch together with a message. */
    AppendRule asRule() {
        return new AppendRule() {
            @Override
            public boolean admits(Command command, Decision decision) {
                return AtomicBatch.this.admits(command, decision);
            }

            @Override
            public void appended(EncodedMessage message, Decision decision) {
                decide(decision);
            }
        };
    }
}
