package io.ternmq.broker.transaction;

import io.ternmq.broker.command.Command;
import io.ternmq.broker.command.Decision;
import io.ternmq.broker.command.Refusal;
import io.ternmq.broker.record.HalfCheck;
import io.ternmq.broker.record.HalfChecked;
import io.ternmq.broker.record.HalfMessage;
import java.util.ArrayList;
import java.util.List;

/**
 * Sends the transaction checks that are due, and discards half messages that reached the check limit. A check is
 * counted before it is sent, so a crash in between looks like a check without a response.
 */
final class CheckDue extends Command {
    private final TransactionSettings settings;
    private final GivingUp givingUp;
    private final TransactionQuestion question;
    private final List<HalfMessage> asked = new ArrayList<>();

    CheckDue(TransactionSettings settings, GivingUp givingUp, TransactionQuestion question) {
        this.settings = settings;
        this.givingUp = givingUp;
        this.question = question;
    }

    @Override
    public void decide(Decision decision) {
        long nextCheckMs = decision.nowMs() + settings.checkIntervalMs();
        List<HalfCheck> rows = new ArrayList<>();
        givingUp.begin();
        for (HalfMessage half : decision.state().halfMessages().due(decision.nowMs(), CheckBacks.COUNT_MAX)) {
            if (half.checks() < settings.checksMax()) {
                asked.add(half.checked(half.checks() + 1, nextCheckMs));
                rows.add(new HalfCheck(half.id(), half.checks() + 1, nextCheckMs));
            } else if (!givingUp.giveUp(half, decision)) {
                rows.add(new HalfCheck(half.id(), half.checks(), nextCheckMs));
            }
        }
        if (!rows.isEmpty()) {
            decision.append(new HalfChecked(rows));
        }
    }

    @Override
    protected void committed() {
        asked.forEach(question::ask);
    }

    /** Nothing to undo: the checks remain due. */
    @Override
    protected void refused(Refusal reason, String detail) {}
}
