package io.ternmq.shard.dedup;

import io.ternmq.protocol.member.Connection;
import io.ternmq.shard.command.AppendCommand;
import io.ternmq.shard.command.AppendRule;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.DuplicateDetectingRule;
import io.ternmq.shard.command.EncodedMessage;
import io.ternmq.shard.record.DeduplicationEntry;
import org.jspecify.annotations.Nullable;

/**
 * Skips a message that the producer has sent again as a retry, and reports the offset and position of the original. One
 * instance per command.
 */
final class RetriedSendRule implements DuplicateDetectingRule {
    private final RetriedSends retriedSends;
    private final AppendRule rule;
    private final @Nullable Connection sender;
    private final long[] hashes;
    private final @Nullable DeduplicationEntry[] originals;
    private boolean hasWaited;
    private int next;

    RetriedSendRule(RetriedSends retriedSends, AppendRule rule, @Nullable Connection sender, long... hashes) {
        this.retriedSends = retriedSends;
        this.rule = rule;
        this.sender = sender;
        this.hashes = hashes;
        this.originals = new @Nullable DeduplicationEntry[hashes.length];
    }

    @Override
    public @Nullable DeduplicationEntry originalOf(int i) {
        return originals[i];
    }

    @Override
    public boolean admits(Command command, Decision decision) {
        if (!hasWaited
                && command instanceof AppendCommand append
                && retriedSends.isTooEarly(append.message(0), hashes[0], sender)) {
            hasWaited = true;
            decision.continueLater(command);
            return false;
        }
        return rule.admits(command, decision);
    }

    @Override
    public void append(EncodedMessage message, int queueNo, Decision decision) {
        int i = next++;
        long hash = hashes[i];
        if (hash == RetriedSends.ALWAYS_STORE) {
            rule.append(message, queueNo, decision);
            return;
        }
        DeduplicationEntry first = retriedSends.findOriginal(message, hash, sender, decision.nowMs());
        if (first == null) {
            rule.append(message, queueNo, decision);
            retriedSends.stored(hash, message, sender, decision.nowMs());
        } else {
            originals[i] = first;
            message.appended(first.offset(), first.position());
        }
    }

    @Override
    public void appended(EncodedMessage message, Decision decision) {
        rule.appended(message, decision);
    }
}
