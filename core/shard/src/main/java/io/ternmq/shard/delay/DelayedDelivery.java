package io.ternmq.shard.delay;

import io.ternmq.log.CommitLog;
import io.ternmq.log.index.IndexEntries;
import io.ternmq.protocol.naming.Names;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.copy.DueDelivery;
import io.ternmq.shard.copy.ForwardQueues;
import io.ternmq.shard.state.ShardState;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Delivers due messages from the delay levels. All messages of a level have the same delay, so each queue is in due
 * order and one timestamp per level suffices. Shard thread only.
 */
public final class DelayedDelivery {
    /** The level is empty. */
    static final long NONE = Long.MAX_VALUE;

    private final CommitLog log;
    private final ShardState state;
    private final DueDelivery delivery;
    private final DueMessages dueMessages;
    private final long[] dueMs = new long[DelayLevels.LEVEL_MAX + 1];
    private final IndexEntries entry = new IndexEntries(1);
    private int[] queueNos = new int[0];

    public DelayedDelivery(CommitLog log, ShardState state, DueDelivery delivery) {
        this.log = log;
        this.state = state;
        this.delivery = delivery;
        this.dueMessages = new DueMessages(log, delivery);
        Arrays.fill(dueMs, NONE);
    }

    /** Picks up the messages that are already pending. Call once the schedule topic exists. */
    public void begin() {
        Topic topic = Objects.requireNonNull(state.topics().get(Names.SCHEDULE_TOPIC));
        queueNos = topic.queueNos();
        for (int level = 1; level <= DelayLevels.LEVEL_MAX; level++) {
            boolean empty = log.queues().nextOffset(queueNo(level))
                    <= state.delayCursors().next(level);
            dueMs[level] = empty ? NONE : 0; // 0: check immediately
        }
    }

    /** Updates a level's due time if the message was appended to its queue. */
    public void messageAppended(int queueNo, long nowMs) {
        for (int queueId = 0; queueId < queueNos.length; queueId++) {
            if (queueNos[queueId] == queueNo) {
                int level = queueId + 1;
                dueMs[level] = Math.min(dueMs[level], nowMs + DelayLevels.delayMs(level));
                return;
            }
        }
    }

    /** Checks the levels at once, because their first messages may have lost their topic. */
    public void topicDeleted() {
        Arrays.setAll(dueMs, level -> dueMs[level] == NONE ? NONE : 0);
    }

    /** Returns when the next message is due, in epoch milliseconds, or {@link Long#MAX_VALUE} if none is pending. */
    public long nextDueMs() {
        long next = NONE;
        for (int level = 1; level <= DelayLevels.LEVEL_MAX; level++) {
            next = Math.min(next, dueMs[level]);
        }
        return next;
    }

    /** Returns the log position of the oldest message in a level or a forward queue, or {@link Long#MAX_VALUE}. */
    public long firstWaitingPosition() {
        long first = ForwardQueues.firstPosition(state, log.queues());
        for (int level = 1; level <= queueNos.length; level++) {
            long offset = state.delayCursors().next(level);
            if (log.queues().copy(queueNo(level), offset, 1, entry) > 0) {
                first = Math.min(first, entry.position(0));
            }
        }
        return first;
    }

    /** Submits a command for each level with due messages, and returns their count. */
    public int deliver(long nowMs, Consumer<Command> executor) {
        int count = 0;
        for (int level = 1; level <= DelayLevels.LEVEL_MAX; level++) {
            if (dueMs[level] <= nowMs) {
                Command command = new DeliverLevel(this, level);
                executor.accept(command);
                if (command.isRejected()) {
                    setDueTime(level, delivery.getAndClearFailed() ? nowMs : nowMs + Decision.RETRY_MS);
                }
                count++;
            }
        }
        return count;
    }

    /** Returns the maximum size of one command's records. */
    long commandBytesMax() {
        return (long) DueMessages.BYTES_MAX + log.limits().recordBytesMax() + Decision.RECORDS_BYTES;
    }

    DueMessages dueMessages() {
        return dueMessages;
    }

    int queueNo(int level) {
        return queueNos[DelayLevels.queueId(level)];
    }

    void setDueTime(int level, long nextDueMs) {
        dueMs[level] = nextDueMs;
    }
}
