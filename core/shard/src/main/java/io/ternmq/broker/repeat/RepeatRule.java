package io.ternmq.broker.repeat;

import io.ternmq.broker.claim.Connection;
import io.ternmq.broker.command.AppendRule;
import io.ternmq.broker.command.Command;
import io.ternmq.broker.command.Decision;
import io.ternmq.broker.command.EncodedMessage;
import io.ternmq.broker.command.StoredBefore;
import io.ternmq.broker.record.FirstSend;
import org.jspecify.annotations.Nullable;

/** Skips a retried message and reports the original's offset and position. One instance per command. */
final class RepeatRule implements StoredBefore {
    private final Repeats repeats;
    private final AppendRule rule;
    private final @Nullable Connection sender;
    private final long[] hashes;
    private final @Nullable FirstSend[] firsts;
    private boolean hasWaited;
    private int next;

    RepeatRule(Repeats repeats, AppendRule rule, @Nullable Connection sender, long... hashes) {
        this.repeats = repeats;
        this.rule = rule;
        this.sender = sender;
        this.hashes = hashes;
        this.firsts = new @Nullable FirstSend[hashes.length];
    }

    @Override
    public @Nullable FirstSend firstOf(int i) {
        return firsts[i];
    }

    @Override
    public boolean admits(Command command, Decision decision) {
        if (!hasWaited && repeats.isTooEarly(hashes[0], sender)) {
            hasWaited = true;
            decision.again(command);
            return false;
        }
        return rule.admits(command, decision);
    }

    @Override
    public void append(EncodedMessage message, int queueNo, Decision decision) {
        int i = next++;
        long hash = hashes[i];
        if (hash == Repeats.ANEW) {
            rule.append(message, queueNo, decision);
            return;
        }
        FirstSend first = repeats.first(message, hash, sender, decision.nowMs());
        if (first == null) {
            rule.append(message, queueNo, decision);
            repeats.stored(hash, message, sender);
        } else {
            firsts[i] = first;
            message.appended(first.offset(), first.position());
        }
    }

    @Override
    public void appended(EncodedMessage message, Decision decision) {
        rule.appended(message, decision);
    }
}
