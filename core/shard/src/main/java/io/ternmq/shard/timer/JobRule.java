package io.ternmq.shard.timer;

import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.send.JobOutcome;
import io.ternmq.protocol.send.JobRequest;
import io.ternmq.protocol.send.SendOptions;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.AppendRule;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.EncodedMessage;
import io.ternmq.shard.command.Outcome;
import io.ternmq.shard.command.OutcomeCommand;
import io.ternmq.shard.copy.MessageCopier;
import io.ternmq.shard.record.JobEnded;
import io.ternmq.shard.record.JobIdForgotten;
import io.ternmq.shard.record.JobPlaced;
import io.ternmq.shard.record.MessageId;
import io.ternmq.shard.record.TimerCancelled;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decides one request for a keyed job. The cancellation of the pending timer, the new timer, the change of the index and
 * the outcome for retries are one entry of the log. One instance per command.
 */
public final class JobRule implements AppendRule {

    private final String topic;
    private final JobRequest request;
    private final MessageId key;
    private final RememberedCall call;
    private @Nullable JobPlaced pending;
    private JobOutcome outcome = JobOutcome.NOT_PENDING;
    private boolean isRetry;

    /** @param messageId empty for a cancellation */
    public JobRule(Topic topic, SendOptions options, String messageId) {
        this.topic = topic.name();
        this.request = Objects.requireNonNull(options.job());
        this.key = MessageId.of(this.topic, request.key());
        this.call = new RememberedCall(topic, options, messageId);
    }

    /** Lets the application reuse the message id of a job that will never fire. */
    static void forgetId(JobPlaced job, Decision decision) {
        MessageId id = job.messageId();
        if (id != null) {
            decision.append(new JobIdForgotten(job.topic(), id));
        }
    }

    /** Returns the command for a cancellation. It has no message, and may use the disk's reserve. */
    public static Command cancel(Topic topic, SendOptions options, Outcome<JobOutcome> callback) {
        var rule = new JobRule(topic, options, "");
        return new OutcomeCommand<>(callback) {
            @Override
            public void decide(Decision decision) {
                if (decision.admitsRecords(this, Decision.RECORDS_BYTES)
                        && rule.admits(this, decision)
                        && !rule.isRetry) {
                    rule.appendOutcome(decision);
                }
            }

            @Override
            protected JobOutcome result() {
                return rule.outcome;
            }
        };
    }

    /** Valid once the command is committed. */
    public JobOutcome outcome() {
        return outcome;
    }

    @Override
    public boolean admits(Command command, Decision decision) {
        JobOutcome first = call.outcome(call.request, decision);
        boolean isDuplicate = call.outcome(call.message, decision) != null;
        JobPlaced job = decision.state().jobs().job(topic, key);
        pending = job != null && isPending(job, decision) ? job : null;
        isRetry = first != null;
        if (first != null) {
            outcome = first;
        } else {
            outcome = isDuplicate ? JobOutcome.SKIPPED : request.outcome(pending != null);
        }
        boolean grows = outcome == JobOutcome.ADDED
                || (call.request != null && outcome != JobOutcome.CANCELLED)
                || (call.message != null && outcome.storesMessage());
        if (!isRetry) {
            call.requireRoom(grows, decision);
        }
        return true;
    }

    /** The cursor of a slot passes a corrupt timer without ending its job. */
    private static boolean isPending(JobPlaced job, Decision decision) {
        return job.dueMs() > decision.nowMs()
                && job.offset() >= decision.state().timers().cursor(job.slot());
    }

    @Override
    public void append(EncodedMessage message, int queueNo, Decision decision) {
        if (isRetry) {
            return;
        }
        if (outcome.storesMessage()) {
            MessageRecord record = message.wrap(new MessageRecord());
            TimerKey wanted = TimerKey.of(record);
            long sinceMs = pending == null ? decision.nowMs() : pending.sinceMs();
            TimerKey timer = wanted.due(request.dueMs(wanted.dueMs(), sinceMs, decision.nowMs()));
            EncodedMessage stored = timer.equals(wanted) ? message : withDueTime(record, timer.dueMs());
            new PlaceTimer(timer).append(stored, queueNo, decision);
            decision.append(new JobPlaced(
                    topic,
                    key,
                    PlaceTimer.slot(decision, timer),
                    stored.queueOffset(),
                    timer.dueMs(),
                    sinceMs,
                    call.message));
        }
        appended(message, decision);
    }

    private static EncodedMessage withDueTime(MessageRecord timer, long dueMs) {
        Map<String, String> properties = MessageCopier.properties(timer);
        properties.put(PropertyNames.TIMER_OUT_MS, Long.toString(dueMs));
        return new MessageCopier().copy(timer, new MessageCopier.Changes(Names.TIMER_TOPIC, 0, 0, properties));
    }

    @Override
    public void appended(EncodedMessage message, Decision decision) {
        appendOutcome(decision);
    }

    private void appendOutcome(Decision decision) {
        if (pending != null && outcome.removesPending()) {
            PlaceTimer.cancel(decision, new TimerCancelled(pending.slot(), pending.offset(), topic));
            forgetId(pending, decision);
        }
        if (outcome == JobOutcome.CANCELLED) {
            decision.append(new JobEnded(topic, key));
        }
        call.remember(call.request, outcome, decision);
        if (outcome.storesMessage()) {
            call.remember(call.message, outcome, decision);
        }
        call.endAbandoned(decision);
    }

    /** The outcome promises that a replaced job is never delivered, so it has to wait for the commit. */
    @Override
    public boolean allowsEarlyAck() {
        return false;
    }
}
