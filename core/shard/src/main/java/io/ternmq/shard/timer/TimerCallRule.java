package io.ternmq.shard.timer;

import io.ternmq.log.LogReader;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.key.KeyIndex;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.send.JobOutcome;
import io.ternmq.protocol.send.OtherBroker;
import io.ternmq.protocol.send.SendOptions;
import io.ternmq.shard.catalog.Destination;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.AppendRule;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.DeduplicationRule;
import io.ternmq.shard.command.DeletedTopics;
import io.ternmq.shard.command.DuplicateDetectingRule;
import io.ternmq.shard.command.EncodedMessage;
import io.ternmq.shard.command.Outcome;
import io.ternmq.shard.command.StateCommand;
import io.ternmq.shard.copy.MessageCopier;
import io.ternmq.shard.record.DeduplicationEntry;
import io.ternmq.shard.record.MessageId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.function.LongFunction;
import org.agrona.DirectBuffer;
import org.agrona.collections.LongArrayList;
import org.jspecify.annotations.Nullable;

/**
 * Stores a delayed message once for all attempts of its call, even if it is cancelled between them.
 *
 * <p>A first attempt takes no memory: its timer is only indexed by its request. A retry takes three steps. It
 * {@linkplain #fence shuts out} the first attempt, {@linkplain #findStored looks} for a timer in the key index, and is
 * stored if there is none. One instance per command.
 *
 * <p>Remembering each first attempt would limit the rate of delayed sends by the heap. The sender names the calls that
 * it has given up in its next call, because no clock can order the calls of different machines.
 */
public final class TimerCallRule implements DuplicateDetectingRule {
    /** The outcome of a call whose retry has begun, and has stored nothing so far. */
    private static final JobOutcome FENCED = JobOutcome.NOT_PENDING;

    private static final int CANDIDATES_MAX = 8;

    private final RememberedCall call;
    private final String topic;
    private final String messageId;
    private final boolean isRetry;
    private final AppendRule rule;
    private @Nullable DeduplicationEntry stored;

    /** @param rule takes the hash by which a timer must be indexed, and returns what stores the message */
    public TimerCallRule(Topic topic, SendOptions options, String messageId, LongFunction<AppendRule> rule) {
        this.call = new RememberedCall(topic, options, messageId);
        this.topic = topic.name();
        this.messageId = messageId;
        this.isRetry = options.isRetry();
        this.rule = rule.apply(request().hash());
    }

    private MessageId request() {
        return Objects.requireNonNull(call.request);
    }

    public AppendRule inner() {
        return rule;
    }

    public boolean isRetry() {
        return isRetry;
    }

    /** Once this command is committed, a first attempt is in the key index or will never be stored. */
    public Command fence(Outcome<Boolean> outcome) {
        return StateCommand.write(outcome, decision -> {
            if (call.outcome(call.request, decision) == null) {
                call.requireRoom(true, decision);
                decision.requireSpace(Decision.RECORDS_BYTES);
                call.remember(call.request, FENCED, decision);
            }
            return true;
        });
    }

    /** Finds the timer of an earlier attempt, whatever has become of it. May block on the disk. */
    public void findStored(KeyIndex keys, LogReader reader, ReadScratch scratch) {
        var positions = new LongArrayList();
        try {
            keys.find(request().hash(), 0, Long.MAX_VALUE, CANDIDATES_MAX, positions);
        } catch (IOException e) {
            throw new UncheckedIOException("key index: query failed", e);
        }
        for (int i = 0; i < positions.size() && stored == null; i++) {
            if (reader.tryReadEvenIfRemoved(positions.getLong(i), this::accept, scratch)
                    == LogReader.ReadStatus.UNREADABLE) {
                throw new IllegalStateException("position " + positions.getLong(i) + ": unreadable");
            }
        }
    }

    private boolean accept(DirectBuffer buffer, int index, int length, long offset) {
        MessageRecord timer = new MessageRecord().wrap(buffer, index, length);
        TimerKey key = TimerKey.of(timer);
        if (timer.topic().equals(Names.TIMER_TOPIC)
                && key.topic().equals(topic)
                && key.uniqueKey().equals(messageId)) {
            int queueId = Destination.queueId(MessageCopier.properties(timer), null);
            stored = new DeduplicationEntry(
                    request(), queueId, offset, timer.position(), timer.storeTimestamp(), key.dueMs());
        }
        return true;
    }

    @Override
    public boolean admits(Command command, Decision decision) {
        if (stored != null && !DeletedTopics.of(decision.state()).wasDeletedAfter(topic, stored.position())) {
            return true;
        }
        stored = null;
        JobOutcome known = call.outcome(call.request, decision);
        boolean isOpen = known == null || (isRetry && known == FENCED);
        if (!isOpen && !(rule instanceof DeduplicationRule window && window.isDuplicate(0, decision))) {
            command.markUnknown("message " + messageId + ": another attempt or call has taken the place of this one");
            return false;
        }
        call.requireRoom(false, decision);
        return rule.admits(command, decision);
    }

    @Override
    public void append(EncodedMessage message, int queueNo, Decision decision) {
        if (stored != null) {
            message.appended(stored.offset(), stored.position());
            return;
        }
        rule.append(message, queueNo, decision);
        if (isRetry && rule.dueMs(message) > 0) {
            call.remember(call.request, JobOutcome.ADDED, decision);
        }
        call.endAbandoned(decision);
    }

    @Override
    public void appended(EncodedMessage message, Decision decision) {
        rule.appended(message, decision);
    }

    @Override
    public @Nullable DeduplicationEntry originalOf(int i) {
        return stored == null && rule instanceof DuplicateDetectingRule once ? once.originalOf(i) : stored;
    }

    @Override
    public @Nullable OtherBroker otherBrokerOf(int i) {
        return rule instanceof DuplicateDetectingRule once ? once.otherBrokerOf(i) : null;
    }
}
