package io.ternmq.broker.send;

import io.ternmq.broker.catalog.GroupConfig;
import io.ternmq.broker.catalog.SettingKey;
import io.ternmq.broker.catalog.Topic;
import io.ternmq.broker.catalog.TopicConfig;
import io.ternmq.broker.command.AppendRule;
import io.ternmq.broker.command.Command;
import io.ternmq.broker.command.Decision;
import io.ternmq.broker.command.EncodedMessage;
import io.ternmq.broker.command.Refusal;
import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.record.CommittedOffset;
import io.ternmq.broker.record.OffsetsCommitted;
import io.ternmq.broker.retry.HandBack;
import io.ternmq.broker.state.Progress;
import io.ternmq.broker.state.Settings;
import io.ternmq.log.CommandLimits;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.message.MessageFields;
import io.ternmq.protocol.message.MessageProperties;
import io.ternmq.protocol.message.MessageRecordEncoder;
import io.ternmq.protocol.message.PropertyNames;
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
 * Changes that belong together: after a crash all of them are there, or none is. It is for what a way in keeps of its own clients, such as their
 * sessions. It is stored by {@link Sending#store}, or with a message that names it by {@link Draft#alongside}. For one use; it is not to be changed
 * once it was handed over. It is not checked against the memory budget: the adapter does that before it adds to it.
 */
public final class Bundle implements AppendRule {
    /** What a short message takes, about. */
    public static final int NOTE_BYTES = 192;

    private static final long RECORD_BYTES = 256;

    private final HostAddress host;
    private final List<Consumer<Decision>> changes = new ArrayList<>();
    private final MessageRecordEncoder encoder = new MessageRecordEncoder();
    private final MessageFields fields = new MessageFields();
    private long bytes;
    private boolean hasMessages;

    /** @param host the server's own address, for the records of messages */
    Bundle(HostAddress host) {
        this.host = host;
    }

    /** @return whether there is nothing to store */
    public boolean isEmpty() {
        return changes.isEmpty();
    }

    /** @return what it takes in the log, about */
    public long bytes() {
        return bytes;
    }

    /** Makes a topic of the server's own where there is none of that name. */
    public Bundle makeTopic(TopicConfig config) {
        return change(RECORD_BYTES + config.name().length(), decision -> {
            if (decision.state().topics().get(config.name()) == null) {
                decision.state().topics().decidePut(config).ifPresent(decision::append);
            }
        });
    }

    /** Creates a group with default settings, unless it exists. */
    public Bundle makeGroup(String name) {
        return change(RECORD_BYTES + name.length(), decision -> {
            if (decision.state().groups().get(name) == null) {
                decision.state().groups().decidePut(GroupConfig.of(name)).ifPresent(decision::append);
            }
        });
    }

    /** Starts a group at the current end of each partition of the topic in which it has no offset yet. */
    public Bundle startAtEnd(String group, String topicName) {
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

    /** Deletes a topic with its messages, if there is one. */
    public Bundle deleteTopic(String name) {
        return change(RECORD_BYTES, decision -> {
            decision.state().topics().decideDelete(name).ifPresent(decision::append);
            decision.progress().forgetTopic(name);
        });
    }

    /** Gives a setting a value. */
    public Bundle put(SettingKey key, String value) {
        long length = RECORD_BYTES + key.key().length() + 2L * value.length();
        return change(length, decision -> {
            Settings settings = decision.state().settings();
            String problem = settings.problem(key, value);
            if (problem != null) {
                throw new RefusedException(Refusal.BUSY, problem);
            }
            settings.decidePut(key, value).ifPresent(decision::append);
        });
    }

    /**
     * Sets a value that is only known when the bundle is stored, such as the position of a message added before.
     *
     * @param value gets the named topic as it is then, on the shard thread; not called if the topic does not exist
     */
    public Bundle putComputed(SettingKey key, String topicName, Function<Topic, String> value) {
        return change(RECORD_BYTES + key.key().length(), decision -> {
            Topic topic = decision.state().topics().get(topicName);
            if (topic != null) {
                decision.state().settings().decidePut(key, value.apply(topic)).ifPresent(decision::append);
            }
        });
    }

    /** Adds the changes of another bundle, which are applied only if the setting then still has the expected value. */
    public Bundle ifUnchanged(SettingKey key, String expected, Bundle conditional) {
        hasMessages |= conditional.hasMessages;
        return change(conditional.bytes, decision -> {
            if (expected.equals(decision.state().settings().get(key))) {
                conditional.decide(decision);
            }
        });
    }

    /** Takes a setting away, if it is there. */
    public Bundle remove(SettingKey key) {
        return change(
                RECORD_BYTES + key.key().length(),
                decision -> decision.state().settings().decideDelete(key).ifPresent(decision::append));
    }

    /** From now on groups go on there. Unlike what members commit, this is never lost. Offsets of topics that are gone are left out. */
    public Bundle goOnAt(List<CommittedOffset> offsets) {
        return change(RECORD_BYTES * offsets.size(), decision -> {
            List<CommittedOffset> known = offsets.stream()
                    .filter(offset -> decision.state().topics().get(offset.topic()) != null)
                    .toList();
            known.forEach(decision.progress()::forget);
            OffsetsCommitted.inParts(known).forEach(decision::append);
        });
    }

    /**
     * Adds a message to the first queue of a topic of the server's own; nothing happens where that is gone.
     *
     * @param key by which a compacted topic knows it; empty for none
     * @param properties more of them
     * @return knows where it lies once the bundle is stored; its offset is negative where the topic was gone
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
        Bundle unused = change(CommandLimits.messageBytes(length, 1), decision -> {
            Topic known = decision.state().topics().get(topic);
            if (known != null) {
                decision.append(message, known.queueNo(0));
            }
        });
        return message;
    }

    /** Adds a message that was copied for consumers of a group. The topic that it goes to is made where it is missing. */
    public Bundle add(HandBack.Copy copy) {
        hasMessages = true;
        return change(RECORD_BYTES + copy.message().logBytes(), decision -> {
            if (decision.state().topics().get(copy.home().name()) == null) {
                decision.state().topics().decidePut(copy.home()).ifPresent(decision::append);
            }
            Topic to = Objects.requireNonNull(decision.state().topics().get(copy.topic()));
            copy.rule().append(copy.message(), to.queueNo(copy.queueId()), decision);
        });
    }

    private Bundle change(long length, Consumer<Decision> change) {
        bytes += length;
        changes.add(change);
        return this;
    }

    /** Decides all changes. Shard thread. */
    void decide(Decision decision) {
        changes.forEach(change -> change.accept(decision));
    }

    /** Refuses what cannot be stored now; messages leave the disk's reserve alone. */
    @Override
    public boolean admits(Command command, Decision decision) {
        return hasMessages ? decision.admitsWrite(command, bytes) : decision.admitsRecords(command, bytes);
    }

    @Override
    public void appended(EncodedMessage message, Decision decision) {
        decide(decision);
    }
}
