package io.ternmq.shard.timer;

import io.ternmq.admin.problem.LimitKind;
import io.ternmq.protocol.limit.FairShare;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.send.JobOutcome;
import io.ternmq.protocol.send.SendIdentity;
import io.ternmq.protocol.send.SendOptions;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.record.JobDecided;
import io.ternmq.shard.record.MessageId;
import io.ternmq.shard.state.JobTable;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a shard remembers of one call for a keyed job or a delayed message, so that it recognizes the call's other
 * attempts. Created on the sending thread, and then used by the shard thread.
 */
final class RememberedCall {
    private static final int ENTRIES_MAX = LimitKind.followHeap(1_024, 10_000, Integer.MAX_VALUE);

    /** A call adds at most a job, its outcome and its message id, besides the calls that it abandons. */
    private static final int ADDED_MAX = 3;

    /** A storm of retries must not fill the table for an hour, so a topic keeps them that long only in a part of it. */
    private static final int ENTRIES_PER_LONG_ONE = 4;

    /** Null if the call is never retried. */
    final @Nullable MessageId request;
    /** Null unless the call is a job's, in a topic with a deduplication window. */
    final @Nullable MessageId message;

    private final String topic;
    private final long keptMs;
    private final long requestKeptMs;
    private final List<MessageId> abandoned = new ArrayList<>(0);

    RememberedCall(Topic topic, SendOptions options, String messageId) {
        this.topic = topic.name();
        SendIdentity identity = options.identity(options.call(messageId), topic.deduplicationMs());
        this.request = hash(identity.request());
        this.message = hash(identity.message());
        this.keptMs = identity.keptMs();
        this.requestKeptMs = options.requestKeptMs(options.call(messageId), identity);
        for (SendOptions.Call call : options.abandoned()) {
            MessageId id = hash(options.identity(call, topic.deduplicationMs()).request());
            if (id != null) {
                abandoned.add(id);
            }
        }
    }

    private @Nullable MessageId hash(@Nullable String name) {
        return name == null ? null : MessageId.of(topic, name);
    }

    @Nullable
    JobOutcome outcome(@Nullable MessageId id, Decision decision) {
        return id == null ? null : decision.state().jobs().outcome(topic, id, decision.nowMs());
    }

    void remember(@Nullable MessageId id, JobOutcome outcome, Decision decision) {
        if (id != null) {
            remember(id, outcome, id.equals(request) ? requestKeptMs : keptMs, decision);
        }
    }

    private void remember(MessageId id, JobOutcome outcome, long wantedMs, Decision decision) {
        boolean hasRoom = decision.state().jobs().count(topic) < ENTRIES_MAX / ENTRIES_PER_LONG_ONE;
        decision.append(new JobDecided(topic, id, outcome, decision.nowMs() + (hasRoom ? wantedMs : keptMs)));
    }

    /** Makes repeats of the calls that the sender has abandoned, in case they still arrive. */
    void endAbandoned(Decision decision) {
        abandoned.forEach(
                id -> remember(id, JobOutcome.SKIPPED, Math.max(keptMs, SendIdentity.LOST_KEPT_MS), decision));
    }

    /** @param grows whether the call itself needs more entries than it frees */
    void requireRoom(boolean grows, Decision decision) {
        if (!grows && abandoned.isEmpty()) {
            return;
        }
        JobTable jobs = decision.state().jobs();
        int added = ADDED_MAX + abandoned.size();
        int owned = jobs.count(topic);
        int free = ENTRIES_MAX - jobs.count();
        if (free < added || FairShare.isExceeded(owned, free)) {
            decision.memory().limits().hit(LimitKind.KEYED_JOBS, topic);
            throw new RejectedException(
                    ErrorCode.BUSY,
                    "keyed jobs: " + jobs.count() + " pending jobs and recent results, " + owned
                            + " of them for this topic (expected: at most " + ENTRIES_MAX
                            + ", with room for other topics; cancel jobs or increase the heap)");
        }
        decision.requireShare((long) JobTable.ENTRY_BYTES * added, topic, (long) JobTable.ENTRY_BYTES * owned);
    }
}
