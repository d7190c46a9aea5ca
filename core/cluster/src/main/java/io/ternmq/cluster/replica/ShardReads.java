package io.ternmq.cluster.replica;

import io.ternmq.log.CommitLog;
import io.ternmq.log.ReadScratch;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.shard.catalog.Catalog;
import io.ternmq.shard.command.FormerPosition;
import io.ternmq.shard.tail.FoundRecord;
import io.ternmq.shard.tail.LogTail;
import io.ternmq.shard.tail.TailCursor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Reads the local replica's committed log, on a leader or follower. Thread-safe; may block on the disk. */
public final class ShardReads {
    /** The log is currently unreadable. */
    public static final long NOT_OPEN = -1;

    private final Supplier<@Nullable CommitLog> log;
    private final Supplier<Catalog> catalog;
    private final BooleanSupplier isLeading;

    /** @param log supplies null while the log is being opened */
    public ShardReads(Supplier<@Nullable CommitLog> log, Supplier<Catalog> catalog, BooleanSupplier isLeading) {
        this.log = log;
        this.catalog = catalog;
        this.isLeading = isLeading;
    }

    /** Implements {@code ClusterNode.read}. Returns where the next read should start. */
    public TailCursor read(LogTail tail, TailCursor from, Consumer<MessageRecord> consumer, ReadScratch scratch) {
        CommitLog current = log.get();
        TailCursor[] end = {TailCursor.at(NOT_OPEN)};
        boolean _ = current != null
                && current.readIfOpen(open -> end[0] = isLacking(open, from.position())
                        ? from
                        : tail.read(open, catalog.get(), from.atMost(open.committedPosition()), consumer, scratch));
        return end[0];
    }

    /**
     * Returns whether this replica lags behind the position. Only a follower can lag. On the leader, a position beyond
     * the end of the log means that the log's tail was lost in a forced recovery.
     */
    private boolean isLacking(CommitLog open, long position) {
        boolean wasLeader = isLeading.getAsBoolean();
        return position > open.committedPosition() && !(wasLeader && isLeading.getAsBoolean());
    }

    /** Implements {@code ClusterNode.find}. Returns false if the caller must retry. */
    public boolean find(long[] positions, FoundRecord found, ReadScratch scratch) {
        CommitLog current = log.get();
        boolean[] isComplete = new boolean[1];
        boolean isOpen =
                current != null && current.readIfOpen(open -> isComplete[0] = find(open, positions, found, scratch));
        return isOpen && isComplete[0];
    }

    private boolean find(CommitLog open, long[] positions, FoundRecord found, ReadScratch scratch) {
        MessageRecord record = new MessageRecord();
        for (int i = 0; i < positions.length; i++) {
            if (isLacking(open, positions[i] + 1)) {
                return false;
            }
            var _ = FormerPosition.read(
                    open.reader(), open.keys(), catalog.get(), positions[i], found.sink(i, record), scratch);
        }
        return true;
    }
}
