package io.ternmq.shard.lease;

import io.ternmq.admin.common.DiscardReason;
import io.ternmq.log.CommitLog;
import io.ternmq.log.ReadLimits;
import io.ternmq.log.ReadResult;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.index.IndexEntries;
import io.ternmq.protocol.message.MalformedMessageException;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.RecordSink;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.catalog.TopicConfig;
import io.ternmq.shard.catalog.TopicTemplate;
import io.ternmq.shard.command.AppendRule;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.DeletedTopics;
import io.ternmq.shard.command.EncodedMessage;
import io.ternmq.shard.retry.EarlierAttempts;
import io.ternmq.shard.retry.SendBackCopier;
import io.ternmq.shard.state.ShardState;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;

/** Copies failed messages to the group's retry or dead-letter topic. Shard thread only. */
final class RetryCopier {
    /** A generous size estimate for the records written with a copy: lease changes and a new topic. */
    static final int OVERHEAD_BYTES = 512 * 1024;

    private final CommitLog log;
    private final SendBackCopier sendBackCopier;
    private final ReadScratch scratch = new ReadScratch();
    private final IndexEntries entry = new IndexEntries(1);
    private long copiedBytes;

    enum Result {
        COPIED,
        /** The message was deleted by retention or with its topic, or is corrupt and was reported. */
        GONE,
        NO_ROOM,
        /** The retry properties do not fit into the record. */
        TOO_LARGE
    }

    /** A failed message's location, its delivery count in that queue, and the last failure reason. */
    record Failed(int queueNo, long offset, int attempts, String failure) {}

    RetryCopier(CommitLog log, ShardState state) {
        this.log = log;
        this.sendBackCopier =
                new SendBackCopier(record -> DeletedTopics.of(state).containsOriginOf(record));
    }

    Result copyToDeadLetters(Failed failed, GroupConfig group, Decision decision) {
        return copy(failed, group, record -> deadLetter(record, failed, group, decision.nowMs()), decision);
    }

    /**
     * Copies a message to the retry topic with a delay, or to the dead-letter topic if its retries are exhausted.
     *
     * @param retryMax the consumers' retry limit, if higher than the group's
     * @param delayMs from now
     */
    Result retry(Failed failed, GroupConfig group, int retryMax, long delayMs, Decision decision) {
        return copy(
                failed,
                group,
                record -> {
                    int attempts = EarlierAttempts.of(record) + failed.attempts();
                    int allowed = Math.max(retryMax, retryMax(record));
                    return attempts > Math.max(group.retryMax(), allowed)
                            ? deadLetter(record, failed, group, decision.nowMs())
                            : sendBackCopier.retry(record, group, attempts, allowed, delayMs, decision.nowMs());
                },
                decision);
    }

    private SendBackCopier.Copy deadLetter(MessageRecord record, Failed failed, GroupConfig group, long nowMs) {
        int reconsumeTimes = Math.max(0, EarlierAttempts.of(record) + failed.attempts() - 1);
        EncodedMessage copy = sendBackCopier.deadLetter(record, group, reconsumeTimes, failed.failure(), nowMs);
        TopicConfig destination = TopicTemplate.deadLetterTopic(group.name());
        return new SendBackCopier.Copy(destination, destination.name(), 0, copy, AppendRule.NONE);
    }

    /** Returns the consumer's retry limit stored in the record, or 0 if there is none. */
    static int retryMax(MessageRecord record) {
        String requested = record.property(PropertyNames.MAX_RECONSUME_TIMES);
        try {
            return requested == null ? 0 : Integer.parseInt(requested);
        } catch (NumberFormatException e) {
            return 0; // invalid value set by a client
        }
    }

    private Result copy(
            Failed failed, GroupConfig group, Function<MessageRecord, SendBackCopier.Copy> copying, Decision decision) {
        if (!GroupIndex.of(log.queues(), group).copyReached(failed.queueNo(), failed.offset(), entry)) {
            return Result.GONE;
        }
        DeletedTopics deleted = DeletedTopics.of(decision.state());
        List<SendBackCopier.Copy> found = new ArrayList<>(1);
        RecordSink sink = (buffer, index, length, offset) -> {
            MessageRecord record = new MessageRecord().wrap(buffer, index, length);
            return offset != failed.offset() || deleted.contains(record) || found.add(copying.apply(record));
        };
        try {
            ReadResult read =
                    log.reader().readUncommitted(failed.queueNo(), failed.offset(), ReadLimits.ONE, sink, scratch);
            decision.discarded(DiscardReason.UNREADABLE, read.corruptCount());
        } catch (MalformedMessageException e) {
            return Result.TOO_LARGE;
        }
        if (found.isEmpty()) {
            return Result.GONE;
        }
        SendBackCopier.Copy copy = found.get(0);
        if (!decision.hasSpace(OVERHEAD_BYTES + copy.message().logBytes())) {
            return Result.NO_ROOM;
        }
        copiedBytes += copy.message().length();
        Topic destination = decision.ensureTopic(copy.destination());
        Topic to = copy.topic().equals(destination.name())
                ? destination
                : decision.state().topics().get(copy.topic());
        copy.rule().append(copy.message(), Objects.requireNonNull(to).queueNo(copy.queueId()), decision);
        return Result.COPIED;
    }

    /** Returns 0 if the message is gone. */
    int earlierAttempts(int queueNo, long offset) {
        int[] attempts = {0};
        RecordSink sink = (buffer, index, length, at) -> {
            attempts[0] = at == offset ? EarlierAttempts.of(new MessageRecord().wrap(buffer, index, length)) : 0;
            return true;
        };
        var _ = log.reader().readUncommitted(queueNo, offset, ReadLimits.ONE, sink, scratch);
        return attempts[0];
    }

    long copiedBytes() {
        return copiedBytes;
    }
}
