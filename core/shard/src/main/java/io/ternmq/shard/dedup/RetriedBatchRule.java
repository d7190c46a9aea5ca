package io.ternmq.shard.dedup;

import io.ternmq.protocol.batch.ProducedBatch;
import io.ternmq.protocol.member.Connection;
import io.ternmq.shard.command.AppendRule;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.DuplicateDetectingRule;
import io.ternmq.shard.command.EncodedMessage;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the messages of a batch of TernMQ's client in {@link RetriedSends}. Created on the sending thread, and then
 * used by the shard thread.
 */
public final class RetriedBatchRule implements AppendRule {
    private final RetriedSends retriedSends;
    private final @Nullable Connection sender;
    private final long[] idHashes;
    private final long[] hashes;

    public RetriedBatchRule(RetriedSends retriedSends, @Nullable Connection sender, ProducedBatch batch) {
        this.retriedSends = retriedSends;
        this.sender = sender;
        this.idHashes = RecentSends.idHashes(Objects.requireNonNull(batch.trailer()));
        this.hashes = new long[idHashes.length];
        Arrays.setAll(hashes, i -> RecentSends.toggleBody(idHashes[i], batch.bodyCrc(i)));
    }

    /** Returns whether a message may have been stored already. The batch must then be split. */
    public boolean mayRepeatSends() {
        for (int i = 0; i < hashes.length; i++) {
            if (retriedSends.contains(hashes[i]) || retriedSends.contains(idHashes[i])) {
                return true;
            }
        }
        return false;
    }

    public DuplicateDetectingRule forSingleMessages() {
        return new RetriedSendRule(retriedSends, AppendRule.NONE, sender, hashes);
    }

    @Override
    public boolean admits(Command command, Decision decision) {
        return true;
    }

    @Override
    public void appended(EncodedMessage batch, Decision decision) {
        retriedSends.storedBatch(idHashes, batch, sender, decision.nowMs());
    }
}
