package io.ternmq.shard.timer;

import io.ternmq.log.LogReader;
import io.ternmq.log.index.QueueIndex;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.shard.command.AppendRule;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.EncodedMessage;
import io.ternmq.shard.record.JobPlaced;
import io.ternmq.shard.record.TimerCancelled;
import java.util.List;

/** Cancels a timer atomically with the append of its rescheduled copy, unless it no longer waits. */
public final class ReplaceTimer implements AppendRule {

    private final LogReader reader;
    private final QueueIndex queues;
    private final MovedTimers moves;
    private final TimerKey key;
    private List<TimerCancelled> cancellations = List.of();
    private List<JobPlaced> jobs = List.of();

    public ReplaceTimer(LogReader reader, QueueIndex queues, MovedTimers moves, TimerKey key) {
        this.moves = moves;
        this.reader = reader;
        this.queues = queues;
        this.key = key;
    }

    @Override
    public boolean admits(Command command, Decision decision) {
        var search = new TimerSearch(reader, queues, key);
        cancellations = search.next(decision, Integer.MAX_VALUE);
        jobs = search.jobs();
        if (cancellations.isEmpty()) {
            command.reject(
                    ErrorCode.UNKNOWN_MESSAGE,
                    "handle: of the message " + key.uniqueKey() + " (expected: that of a message that still waits)");
            return false;
        }
        String problem = moves.problem(decision, key);
        if (problem != null) {
            command.reject(ErrorCode.BUSY, problem);
        }
        return problem == null;
    }

    @Override
    public void appended(EncodedMessage message, Decision decision) {
        MessageRecord copy = message.wrap(new MessageRecord());
        TimerKey moved = copy.topic().equals(Names.TIMER_TOPIC) ? TimerKey.of(copy) : null;
        for (int i = 0; i < cancellations.size(); i++) {
            PlaceTimer.cancel(decision, cancellations.get(i), moved == null && i == 0);
        }
        MovedTimers.record(decision, key, moved == null ? MovedTimers.DELIVERED : moved.dueMs());
        for (JobPlaced job : jobs) {
            decision.append(
                    moved == null
                            ? job.ended()
                            : job.movedTo(PlaceTimer.slot(decision, moved), message.queueOffset(), moved.dueMs()));
        }
    }
}
