package io.ternmq.broker.send;

import io.ternmq.log.CommandLimits;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.message.MessageFields;
import io.ternmq.protocol.message.MessageProperties;
import io.ternmq.protocol.message.MessageRecordEncoder;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.catalog.SettingKey;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.catalog.TopicConfig;
import io.ternmq.shard.command.AppendRule;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.EncodedMessage;
import io.ternmq.shard.command.ErrorCode;
import io.ternmq.shard.command.RejectedException;
import io.ternmq.shard.record.CommittedOffset;
import io.ternmq.shard.record.OffsetsCommitted;
import io.ternmq.shard.retry.SendBackCopier;
import io.ternmq.shard.state.Progress;
import io.ternmq.shard.state.Settings;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A set of changes that is stored atomically, for the state that a protocol adapter keeps about its clients, such as
 * sessions. Store it with {@link ProduceService#store}, or together with a message through {@link ProduceRequest#alongside}. Single
 * use; do not modify it after submitting it. It is not checked against the memory budget: the adapter does that before
 * adding to it.
 */
public final class AtomicBatch implements AppendRule {
    /** The approximate log size of a short message. */
    public static final int SHORT_MESSAGE_BYTES = 192;

    private static final long RECORD_BYTES = 256;

    private final HostAddress host;
    private final List<Consumer<Decision>> changes = new ArrayList<>();
    private final MessageRecordEncoder encoder = new MessageRecordEncoder();
    private final MessageFields fields = new MessageFields();
    private long bytes;
    private boolean hasMessages;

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

    /** Creates an internal topic unless it exists. */
    public AtomicBatch createTopic(TopicConfig config) {
        return change(RECORD_BYTES + config.name().length(), decision -> {
            if (decision.state().topics().get(config.name()) == null) {
                decision.state().topics().decidePut(config).ifPresent(decision::append);
            }
        });
    }

    /** Creates a group with default settings, unless it exists. */
    public AtomicBatch createGroup(String name) {
        return change(RECORD_BYTES + name.length(), decision -> {
            if (decision.state().groups().get(name) == null) {
                decision.state().groups().decidePut(GroupConfig.of(name)).ifPresent(decision::append);
            }
        });
    }

    /** Starts a group at the current end of each partition of the topic in which it has no offset yet. */
    public AtomicBatch startAtEnd(String group, String topicName) {
        return change(RECORD_BYTES, decision -> {
            Topic topic = decision.state().topics().get(topicName);
            List<CommittedOffset> starts = new ArrayList<>();
            for (int queueId = 0; topic != null && queueId < topic.queueCount(); queueId++) {
                if (decision.progress().get(group, topicName, queueId) == Progress.NONE) {
                    starts.add(new CommittedOffset(
                            group, topicName, queueId, decision.nextOffset(topic.queueNo(queueId))));
                }
            }
            OffsetsCommitted.inParts(starts).forEach(decision::append);
        });
    }

    /** Deletes a topic and its messages, if it exists. */
    public AtomicBatch deleteTopic(String name) {
        return change(RECORD_BYTES, decision -> {
            decision.state().topics().decideDelete(name).ifPresent(decision::append);
            decision.progress().discardTopic(name);
        });
    }

    public AtomicBatch put(SettingKey key, String value) {
        long length = RECORD_BYTES + key.key().length() + 2L * value.length();
        return change(length, decision -> {
            Settings settings = decision.state().settings();
            String problem = settings.problem(key, value);
            if (problem != null) {
                throw new RejectedException(ErrorCode.BUSY, problem);
            }
            settings.decidePut(key, value).ifPresent(decision::append);
        });
    }

    /**
     * Sets a value that is known only when the batch is stored, such as the position of a message added earlier.
     *
     * @param value called on the shard thread with the topic's state at that time; not called if the topic does not
     *     exist
     */
    public AtomicBatch putComputed(SettingKey key, String topicName, Function<Topic, String> value) {
        return change(RECORD_BYTES + key.key().length(), decision -> {
            Topic topic = decision.state().topics().get(topicName);
            if (topic != null) {
                decision.state().settings().decidePut(key, value.apply(topic)).ifPresent(decision::append);
            }
        });
    }

    /** Adds the changes of another batch, which are applied only if the setting then still has the expected value. */
    public AtomicBatch ifUnchanged(SettingKey key, String expected, AtomicBatch conditional) {
        hasMessages |= conditional.hasMessages;
        return change(conditional.bytes, decision -> {
            if (expected.equals(decision.state().settings().get(key))) {
                conditional.decide(decision);
            }
        });
    }

    /** Removes a setting, if it exists. */
    public AtomicBatch remove(SettingKey key) {
        return change(
                RECORD_BYTES + key.key().length(),
                decision -> decision.state().settings().decideDelete(key).ifPresent(decision::append));
    }

    /** Sets group offsets. Unlike ordinary commits, these are never lost. Offsets of deleted topics are skipped. */
    public AtomicBatch setOffsets(List<CommittedOffset> offsets) {
        return change(RECORD_BYTES * offsets.size(), decision -> {
            List<CommittedOffset> known = offsets.stream()
                    .filter(offset -> decision.state().topics().get(offset.topic()) != null)
                    .toList();
            known.forEach(decision.progress()::discard);
            OffsetsCommitted.inParts(known).forEach(decision::append);
        });
    }

    /**
     * Appends a message to the first queue of an internal topic, unless the topic has been deleted.
     *
     * @param key the compaction key; may be empty
     * @param properties additional properties
     * @return the message, whose offset is set once the batch is stored; negative if the topic did not exist
     */
    public EncodedMessage add(String topic, byte[] body, String key, Map<String, String> properties) {
        Map<String, String> all = new LinkedHashMap<>(properties);
        if (!key.isEmpty()) {
            all.put(PropertyNames.KEYS, key);
        }
        fields.clear()
                .topic(topic.getBytes(StandardCharsets.UTF_8))
                .bornHost(host)
                .storeHost(host)
                .body(new UnsafeBuffer(body), 0, body.length)
                .properties(MessageProperties.format(all));
        UnsafeBuffer record = new UnsafeBuffer(new byte[encoder.encodedLength(fields)]);
        int length = encoder.encode(fields, record, 0);
        EncodedMessage message = new EncodedMessage(record, 0, length, 0);
        hasMessages = true;
        AtomicBatch unused = change(CommandLimits.messageBytes(length, 1), decision -> {
            Topic known = decision.state().topics().get(topic);
            if (known != null) {
                decision.append(message, known.queueNo(0));
            }
        });
        return message;
    }

    /** Appends a retry or dead-letter copy of a message, creating its topic if necessary. */
    public AtomicBatch add(SendBackCopier.Copy copy) {
        hasMessages = true;
        return change(RECORD_BYTES + copy.message().logBytes(), decision -> {
            if (decision.state().topics().get(copy.destination().name()) == null) {
                decision.state().topics().decidePut(copy.destination()).ifPresent(decision::append);
            }
            Topic to = Objects.requireNonNull(decision.state().topics().get(copy.topic()));
            copy.rule().append(copy.message(), to.queueNo(copy.queueId()), decision);
        });
    }

    private AtomicBatch change(long length, Consumer<Decision> change) {
        bytes += length;
        changes.add(change);
        return this;
    }

    /** Applies all changes. Shard thread only. */
    void decide(Decision decision) {
        changes.forEach(change -> change.accept(decision));
    }

    /** Rejects the batch if it cannot be stored now. A batch with messages may not use the disk reserve. */
    @Override
    public boolean admits(Command command, Decision decision) {
        return hasMessages ? decision.admitsWrite(command, bytes) : decision.admitsRecords(command, bytes);
    }

    @Override
    public void appended(EncodedMessage message, Decision decision) {
        decide(decision);
    }
}
