package io.ternmq.shard.dedup;

import io.ternmq.protocol.send.BatchLink;
import io.ternmq.protocol.send.ProducerSequence;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.AppendRule;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.DuplicateDetectingRule;
import io.ternmq.shard.command.EncodedMessage;
import io.ternmq.shard.participant.Participant;
import io.ternmq.shard.record.DeduplicationEntry;
import io.ternmq.shard.record.ProducerBatchStored;
import io.ternmq.shard.record.TransactionExtended;
import org.jspecify.annotations.Nullable;

/**
 * Appends a batch to the partition that its producer has chosen, and finds the batch's base offset. A batch with a
 * sequence number is stored only once. One instance per command.
 */
public final class ProducerBatchRule implements AppendRule {
    /** The base offset of a batch whose messages do not have consecutive offsets in the partition. */
    public static final long NO_OFFSET = -1;

    private final ProducerSequences producers;
    private final AppendRule rule;
    private final Topic topic;
    private final int queueId;
    private final @Nullable ProducerSequence sequence;
    private final int count;
    private @Nullable BatchLink link;
    private boolean isTransactional;
    private boolean isRepeated;
    private int next;
    private long baseOffset = NO_OFFSET;

    /** @param rule applied unless the batch is repeated */
    public ProducerBatchRule(
            ProducerSequences producers,
            AppendRule rule,
            Topic topic,
            int queueId,
            @Nullable ProducerSequence sequence,
            int count) {
        this.producers = producers;
        this.rule = rule;
        this.topic = topic;
        this.queueId = queueId;
        this.sequence = sequence;
        this.count = count;
    }

    /** Makes the batch depend on its sender's previous one. Call before the command is submitted. */
    public void setLink(@Nullable BatchLink link) {
        this.link = link;
    }

    /** Makes the batch part of its producer's open transaction. It must have a sequence number and no inner rule. */
    public void setTransactional(boolean transactional) {
        isTransactional = transactional;
    }

    /** A transaction that had lost an acknowledged batch would commit without it. */
    @Override
    public boolean allowsEarlyAck() {
        return !isTransactional;
    }

    /** Returns the rule that is applied unless the batch is repeated. */
    public AppendRule inner() {
        return rule;
    }

    /** Returns the offset of the first message, or {@link #NO_OFFSET}. Valid once the command has completed. */
    public long baseOffset() {
        return baseOffset;
    }

    @Override
    public boolean admits(Command command, Decision decision) {
        if (link != null) {
            producers.order.requirePrevious(link);
        }
        if (sequence == null) {
            return rule.admits(command, decision);
        }
        int queueNo = topic.queueNo(queueId);
        if (isTransactional) {
            Participant.requireOpen(decision, sequence, queueNo);
        }
        ProducerBatchStored original =
                producers.check(decision, queueNo, sequence, count, link != null && link.isRetry());
        if (original != null) {
            isRepeated = true;
            baseOffset = original.baseOffset();
            acceptLink();
            return true;
        }
        return rule.admits(command, decision) && producers.admits(command, decision, topic.name(), queueNo, sequence);
    }

    @Override
    public void append(EncodedMessage message, int queueNo, Decision decision) {
        if (isRepeated) {
            return;
        }
        if (isTransactional && next == 0 && sequence != null) {
            decision.append(new TransactionExtended(
                    sequence.producerId(), topic.name(), queueId, queueNo, decision.nextOffset(queueNo), count));
        }
        rule.append(message, queueNo, decision);
        int i = next;
        next += message.count();
        long offset = isInPartition(i, message) ? message.queueOffset() : NO_OFFSET;
        if (i == 0) {
            baseOffset = offset;
        } else if (offset != baseOffset + i) {
            baseOffset = NO_OFFSET;
        }
        if (next == count && sequence != null) {
            decision.append(
                    new ProducerBatchStored(topic.name(), queueNo, sequence, count, baseOffset, decision.nowMs()));
        }
        if (next == count) {
            acceptLink();
        }
    }

    private void acceptLink() {
        if (link != null) {
            producers.order.accept(link);
        }
    }

    private boolean isInPartition(int i, EncodedMessage message) {
        if (rule instanceof DuplicateDetectingRule once && once.otherBrokerOf(i) != null) {
            return false;
        }
        DeduplicationEntry original = rule instanceof DuplicateDetectingRule once ? once.originalOf(i) : null;
        return original == null ? rule.dueMs(message) == 0 : original.dueMs() == 0 && original.queueId() == queueId;
    }

    @Override
    public void appended(EncodedMessage message, Decision decision) {
        rule.appended(message, decision);
    }
}
