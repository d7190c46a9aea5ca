package io.ternmq.shard.transaction;

import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.record.HalfCheck;
import io.ternmq.shard.record.HalfChecked;
import io.ternmq.shard.record.HalfMessage;
import io.ternmq.shard.state.RetentionHold;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the transaction checks that are due, and discards the overdue half messages that are not kept. A check is
 * counted before it is sent, so a crash in between looks like a check without a response.
 */
final class CheckDue extends Command {
    private static final Logger LOG = LoggerFactory.getLogger(CheckDue.class);

    /** Spaces the checks of overdue messages, each of which can cost a producer a database query. */
    private static final int OVERDUE_INTERVALS = 10;

    private final TransactionSettings settings;
    private final HalfMessageDiscarder discarder;
    private final TransactionCheckHook checker;
    private final List<HalfMessage> toCheck = new ArrayList<>();
    private final List<HalfMessage> discarded = new ArrayList<>();

    CheckDue(TransactionSettings settings, HalfMessageDiscarder discarder, TransactionCheckHook checker) {
        this.settings = settings;
        this.discarder = discarder;
        this.checker = checker;
    }

    @Override
    public void decide(Decision decision) {
        long nextCheckMs = decision.nowMs() + settings.checkIntervalMs();
        List<HalfCheck> rows = new ArrayList<>();
        discarder.begin();
        for (HalfMessage half :
                decision.state().halfMessages().due(decision.nowMs(), TransactionCheckScheduler.COUNT_MAX)) {
            // After a restore the producers may still be missing, so their silence must not use up the checks.
            boolean isHeld = RetentionHold.holds(decision.state(), half.id(), decision.nowMs());
            boolean isOverdue = !isHeld && half.checks() >= settings.checksMax();
            if (!isOverdue || settings.keepsOverdue()) {
                long dueMs =
                        isOverdue ? decision.nowMs() + OVERDUE_INTERVALS * settings.checkIntervalMs() : nextCheckMs;
                int checks = half.checks() + (isHeld ? 0 : 1);
                toCheck.add(half.checked(checks, dueMs));
                rows.add(new HalfCheck(half.id(), checks, dueMs));
            } else if (discarder.discard(half, decision)) {
                discarded.add(half);
            } else {
                rows.add(new HalfCheck(half.id(), half.checks(), nextCheckMs));
            }
        }
        if (!rows.isEmpty()) {
            decision.append(new HalfChecked(rows));
        }
    }

    @Override
    protected void onCommitted() {
        toCheck.forEach(checker::send);
        if (!discarded.isEmpty()) {
            LOG.warn(
                    "Moved {} undecided transactional messages of the producer groups {} to {}:"
                            + " transaction.check-max ({}) is reached. They are not delivered, and retention deletes them",
                    discarded.size(),
                    discarded.stream()
                            .map(HalfMessage::producerGroup)
                            .distinct()
                            .toList(),
                    Names.DISCARDED_HALF_TOPIC,
                    settings.checksMax());
        }
    }

    /** Nothing to undo: the checks remain due. */
    @Override
    protected void onRejected(ErrorCode reason, String detail) {}
}
