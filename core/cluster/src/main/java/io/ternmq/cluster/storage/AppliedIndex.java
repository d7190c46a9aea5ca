package io.ternmq.cluster.storage;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/**
 * The last Raft entry that a shard's log contains.
 *
 * @param term the entry's term
 * @param index the entry's Raft index; -1 for {@link #NONE}
 * @param position the log position after the entry, in bytes
 */
public record AppliedIndex(long term, long index, long position) {
    static final AppliedIndex NONE = new AppliedIndex(0, -1, 0);

    /**
     * Returns whether another node has moved past this entry without having it. Within one history, a later term has
     * higher indexes, and a higher index has no lower position. A node that merely lags never qualifies.
     */
    public boolean isMissingFrom(AppliedIndex other) {
        return other.index > index ? other.position < position : other.term > term;
    }

    public void write(DataOutput out) throws IOException {
        out.writeLong(term);
        out.writeLong(index);
        out.writeLong(position);
    }

    public static AppliedIndex read(DataInput in) throws IOException {
        return new AppliedIndex(in.readLong(), in.readLong(), in.readLong());
    }
}
