package io.ternmq.shard.timer;

import io.ternmq.log.LogReader;
import io.ternmq.log.index.QueueIndex;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.Outcome;
import io.ternmq.shard.command.OutcomeCommand;
import io.ternmq.shard.record.FirstSendForgotten;
import io.ternmq.shard.record.JobPlaced;
import io.ternmq.shard.record.MessageId;
import io.ternmq.shard.record.TimerCancelled;
import java.util.function.Predicate;

/**
 * Cancels all timers with a given key. Follows a timer that was rescheduled. The result is the number of cancelled
 * timers, including timers that an earlier recall cancelled and that are not yet due.
 */
public final class RecallTimer extends OutcomeCommand<Integer> {
    /** The index entries scanned per iteration before yielding. */
    static final int SCAN_COUNT_MAX = 16_384;

    private final LogReader reader;
    private final QueueIndex queues;
    private final Predicate<MessageRecord> isWanted;
    private TimerKey key;
    private TimerSearch search;
    private boolean hasCancelled;
    private boolean isRepeated;

    /** @param outcome receives the count; 0 if the message was already delivered or never sent */
    public RecallTimer(LogReader reader, QueueIndex queues, TimerKey key, Outcome<Integer> outcome) {
        this(reader, queues, key, timer -> true, outcome);
    }

    /** Cancels only the timers with the key that pass the test. */
    public RecallTimer(
            LogReader reader,
            QueueIndex queues,
            TimerKey key,
            Predicate<MessageRecord> isWanted,
            Outcome<Integer> outcome) {
        super(outcome);
        this.isWanted = isWanted;
        this.reader = reader;
        this.queues = queues;
        this.key = key;
        this.search = new TimerSearch(reader, queues, key, isWanted);
    }

    @Override
    public void decide(Decision decision) {
        if (!decision.admitsRecords(this, Decision.RECORDS_BYTES)) {
            return;
        }
        for (TimerCancelled cancellation : search.next(decision, SCAN_COUNT_MAX)) {
            PlaceTimer.cancel(decision, cancellation);
            removeDeduplicationEntry(decision);
            hasCancelled = true;
        }
        for (JobPlaced job : search.jobs()) {
            decision.append(job.ended());
            JobRule.forgetId(job, decision);
        }
        if (!search.isComplete() || (!hasCancelled && searchAgain(decision))) {
            decision.continueLater(this);
        }
    }

    /** Starts another search if the timer was rescheduled, or may just have been cascaded into a finer slot. */
    private boolean searchAgain(Decision decision) {
        TimerKey moved = MovedTimers.resolve(key, decision.state().settings()::get);
        if (moved.equals(key) && (isRepeated || !search.hasUnreadable())) {
            return false;
        }
        isRepeated = moved.equals(key);
        key = moved;
        search = new TimerSearch(reader, queues, key, isWanted);
        return true;
    }

    /** Removes the deduplication entry, so that a recalled message may be sent again. */
    private void removeDeduplicationEntry(Decision decision) {
        Topic topic = decision.state().topics().get(key.topic());
        if (topic != null && topic.deduplicationMs() > 0) {
            decision.append(new FirstSendForgotten(key.topic(), MessageId.of(key.topic(), key.uniqueKey())));
        }
    }

    @Override
    protected Integer result() {
        return search.matchCount();
    }
}
