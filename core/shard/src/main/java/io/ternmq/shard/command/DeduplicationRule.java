package io.ternmq.shard.command;

import io.ternmq.admin.problem.LimitKind;
import io.ternmq.protocol.attribute.TopicSetting;
import io.ternmq.protocol.limit.FairShare;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.send.OtherBroker;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.record.DeduplicationEntry;
import io.ternmq.shard.record.FirstSendNoted;
import io.ternmq.shard.record.MessageId;
import io.ternmq.shard.state.DeduplicationTable;
import io.ternmq.shard.state.HeapBytes;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Deduplicates messages within their topic's deduplication window. A duplicate is not appended and gets the offset and
 * position of the original. One instance per command.
 */
public final class DeduplicationRule implements DuplicateDetectingRule {
    private static final int IDS_MAX =
            DeduplicationTable.countMax(Runtime.getRuntime().maxMemory());

    private final AppendRule rule;
    private final Topic topic;
    private final IntUnaryOperator queueIds;
    private final @Nullable MessageId[] ids;
    private final @Nullable DeduplicationEntry[] originals;
    /**
     * The messages stored by this command. They are tracked here because the shard state includes them only after the
     * command ends.
     */
    private final Map<MessageId, DeduplicationEntry> inThisCommand = new HashMap<>();

    private Map<MessageId, OtherShardOriginal> inOtherShards = Map.of();
    private int next;

    /**
     * Takes ownership of the array.
     *
     * @param rule applied to messages that are stored
     * @param ids the message ids in order; null for a message without one
     */
    public DeduplicationRule(AppendRule rule, Topic topic, int queueId, @Nullable MessageId... ids) {
        this(rule, topic, i -> queueId, ids);
    }

    /** @param queueIds the queue of each message, by its index */
    public DeduplicationRule(AppendRule rule, Topic topic, IntUnaryOperator queueIds, @Nullable MessageId[] ids) {
        this.rule = rule;
        this.topic = topic;
        this.queueIds = queueIds;
        this.ids = ids;
        this.originals = new @Nullable DeduplicationEntry[ids.length];
    }

    /** Returns the id by which the message is deduplicated; null if it has none, or if the topic has no window. */
    public static @Nullable MessageId idOf(Topic topic, EncodedMessage message) {
        String key = topic.deduplicationMs() == 0
                ? null
                : new MessageRecord()
                        .wrap(message.buffer(), message.index(), message.length())
                        .property(PropertyNames.UNIQUE_KEY);
        return key == null ? null : MessageId.of(topic.name(), key);
    }

    /** Returns the first message that this shard has stored with the id within the topic's window, or null. */
    public static @Nullable DeduplicationEntry find(Decision decision, Topic topic, MessageId id) {
        return decision.state().deduplication().get(topic.name(), id, decision.nowMs() - topic.deduplicationMs());
    }

    public List<MessageId> ids() {
        return Arrays.stream(ids).filter(Objects::nonNull).toList();
    }

    /** Makes duplicates of the messages that other shards have stored. Call before the command is submitted. */
    public void setOriginalsInOtherShards(Map<MessageId, OtherShardOriginal> found) {
        inOtherShards = found;
    }

    @Override
    public @Nullable OtherBroker otherBrokerOf(int i) {
        OtherShardOriginal other = originals[i] == null ? null : inOtherShards.get(ids[i]);
        return other == null ? null : other.broker();
    }

    @Override
    public @Nullable DeduplicationEntry originalOf(int i) {
        return originals[i];
    }

    @Override
    public long dueMs(EncodedMessage message) {
        return rule.dueMs(message);
    }

    @Override
    public boolean admits(Command command, Decision decision) {
        DeduplicationTable known = decision.state().deduplication();
        if (!hasShareOfIds(known)) {
            decision.state().expireDeduplicationIds(decision.nowMs());
        }
        decision.requireShare(
                (long) HeapBytes.DEDUPLICATION_ID * ids.length,
                topic.name(),
                (long) HeapBytes.DEDUPLICATION_ID * known.count(topic.name()));
        if (!hasShareOfIds(known)) {
            decision.memory().limits().hit(LimitKind.DEDUPLICATION_IDS, topic.name());
            command.reject(
                    ErrorCode.BUSY,
                    TopicSetting.DEDUPLICATION_WINDOW.key() + ": " + known.count()
                            + " ids are tracked, " + known.count(topic.name())
                            + " of them for this topic (expected: at most " + IDS_MAX
                            + ", with room for other topics; shorten the window or increase the heap)");
            return false;
        }
        return rule.admits(command, decision);
    }

    private boolean hasShareOfIds(DeduplicationTable known) {
        int free = IDS_MAX - known.count();
        return ids.length <= free && !FairShare.isExceeded(known.count(topic.name()), free);
    }

    @Override
    public void append(EncodedMessage message, int queueNo, Decision decision) {
        int i = next++;
        MessageId id = ids[i];
        DeduplicationEntry first = id == null ? null : first(id, decision);
        if (first != null) {
            originals[i] = first;
            message.appended(first.offset(), first.position());
            return;
        }
        rule.append(message, queueNo, decision);
        if (id != null) {
            DeduplicationEntry stored = new DeduplicationEntry(
                    id,
                    queueIds.applyAsInt(i),
                    message.queueOffset(),
                    message.position(),
                    decision.nowMs(),
                    dueMs(message));
            inThisCommand.put(id, stored);
            decision.append(new FirstSendNoted(topic.name(), stored));
        }
    }

    /** Returns whether the i-th message would not be stored now. */
    public boolean isDuplicate(int i, Decision decision) {
        MessageId id = ids[i];
        return id != null && first(id, decision) != null;
    }

    private @Nullable DeduplicationEntry first(MessageId id, Decision decision) {
        OtherShardOriginal other = inOtherShards.get(id);
        DeduplicationEntry earlier = other == null ? inThisCommand.get(id) : other.entry();
        return earlier == null ? find(decision, topic, id) : earlier;
    }

    @Override
    public void appended(EncodedMessage message, Decision decision) {
        rule.appended(message, decision);
    }
}
