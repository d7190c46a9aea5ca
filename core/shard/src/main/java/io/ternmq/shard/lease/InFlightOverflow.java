package io.ternmq.shard.lease;

import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.InternalCommand;
import io.ternmq.shard.record.CommittedOffset;
import io.ternmq.shard.record.InFlightMessage;
import io.ternmq.shard.record.LeasesChanged;
import io.ternmq.shard.record.OffsetsCommitted;
import io.ternmq.shard.record.QueueLeaseState;
import io.ternmq.shard.state.ShardState;
import java.util.List;
import java.util.function.Consumer;

/**
 * At recovery, forgets excess leases before they are loaded onto the heap. There can be too many if the heap or the limit
 * is smaller than before, or if a version without the limit wrote the log.
 *
 * <p>A queue loses its last leases, and is read again from the first of those. That repeats the messages which were
 * acknowledged behind it. Moving single messages to the retry topic would not, but it would let later ones pass them, and
 * the log does not say whether their consumers need the order. Shard thread only.
 */
final class InFlightOverflow {
    /** The most leases that one command forgets. */
    private static final int COUNT_MAX = 1_024;

    private final ShardState state;
    private final InFlightLimit limit;

    InFlightOverflow(ShardState state, InFlightLimit limit) {
        this.state = state;
        this.limit = limit;
    }

    /** Submits a command that forgets some leases if the limit is exceeded, and returns whether it has. */
    boolean forgetSome(boolean isBegun, Consumer<Command> executor) {
        long countMax = isBegun ? limit.countMax() / 2 : limit.countMaxWithReserve();
        if (state.leases().inFlightCount() <= countMax) {
            return false;
        }
        boolean[] hasForgotten = {false};
        executor.accept(new InternalCommand(decision -> hasForgotten[0] = forgetSome(decision)));
        return hasForgotten[0];
    }

    private boolean forgetSome(Decision decision) {
        QueueLeaseState queue = state.leases().largest();
        if (queue == null || !decision.hasSpace(2L * Decision.RECORDS_BYTES + (long) Long.BYTES * COUNT_MAX)) {
            return false;
        }
        List<Long> offsets = queue.open().stream().map(InFlightMessage::offset).toList();
        List<Long> forgotten =
                offsets.subList(Math.max(offsets.size() / 2, offsets.size() - COUNT_MAX), offsets.size());
        // Negative offsets are outdated entries of parked keys.
        long nextOffset = forgotten.stream().filter(offset -> offset >= 0).reduce(queue.nextOffset(), Math::min);
        long floor = offsets.stream().filter(offset -> offset >= 0).reduce(nextOffset, Math::min);
        if (floor > state.progress().get(queue.group(), queue.topic(), queue.queueId())) {
            decision.append(new OffsetsCommitted(
                    List.of(new CommittedOffset(queue.group(), queue.topic(), queue.queueId(), floor))));
        }
        var rewound = new QueueLeaseState(
                queue.group(), queue.topic(), queue.queueId(), nextOffset, nextOffset, queue.invisibleMs(), List.of());
        decision.append(new LeasesChanged(rewound, List.copyOf(forgotten)));
        return true;
    }
}
