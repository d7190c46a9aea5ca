package io.ternmq.log.index;

import java.util.ArrayList;
import java.util.List;

/** What transactions hide from a queue's readers. Each change creates a new instance, by which readers notice it. */
public final class QueueTransactions {
    /** The state of a queue that has had no transaction since the log was opened. */
    public static final QueueTransactions NONE = new QueueTransactions(List.of(), OffsetRanges.EMPTY);

    private final List<OpenRecords> open;
    private final OffsetRanges aborted;

    private QueueTransactions(List<OpenRecords> open, OffsetRanges aborted) {
        this.open = open;
        this.aborted = aborted;
    }

    /** Returns the open transactions, by ascending first offset. The list must not be changed. */
    public List<OpenRecords> open() {
        return open;
    }

    public OffsetRanges aborted() {
        return aborted;
    }

    public QueueTransactions with(OpenRecords records) {
        List<OpenRecords> more = new ArrayList<>(open);
        int at = more.size();
        while (at > 0 && more.get(at - 1).firstOffset() > records.firstOffset()) {
            at--;
        }
        more.add(at, records);
        return new QueueTransactions(more, aborted);
    }

    public QueueTransactions without(OpenRecords records) {
        List<OpenRecords> fewer = new ArrayList<>(open);
        fewer.remove(records);
        return new QueueTransactions(fewer.isEmpty() ? List.of() : fewer, aborted);
    }

    public QueueTransactions withAborted(OffsetRanges offsets) {
        return new QueueTransactions(open, offsets);
    }

    /** Returns {@link Long#MAX_VALUE} if no transaction is open. */
    long firstOpenOffset() {
        return open.isEmpty() ? Long.MAX_VALUE : open.get(0).firstOffset();
    }

    /** Returns {@link Long#MAX_VALUE} if no transaction is open. */
    public long firstOpenPosition() {
        return open.isEmpty() ? Long.MAX_VALUE : open.get(0).position();
    }

    boolean isOpenOrAborted(long offset) {
        for (OpenRecords records : open) {
            if (records.offsets().contains(offset)) {
                return true;
            }
        }
        return aborted.contains(offset);
    }

    /** Cuts the entries off at the first open message, and turns the aborted ones into holes. */
    void hideIn(IndexEntries entries) {
        entries.truncate(firstOpenOffset());
        hideAbortedIn(entries);
    }

    void hideAbortedIn(IndexEntries entries) {
        long end = entries.offset(entries.count());
        for (int i = aborted.indexOf(entries.firstOffset()); i < aborted.count() && aborted.first(i) < end; i++) {
            entries.makeHoles(Math.max(aborted.first(i), entries.firstOffset()), Math.min(aborted.end(i), end));
        }
    }
}
