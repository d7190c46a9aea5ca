package io.ternmq.broker.admin;

import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateTable;
import io.ternmq.protocol.state.StateType;
import io.ternmq.shard.catalog.Deletion;

/**
 * The rows that order metadata changes. A <i>version</i> is a position in the metadata shard's log, plus {@link
 * #BASE}. Every other shard stores the versions that it has applied, atomically with the changes.
 */
final class MetadataVersions {
    /** In the metadata shard: raised when its log has lost its end, so that versions keep increasing. */
    static final StateKey<Long> BASE =
            StateType.of(StateKind.VERSION_BASE, Long.class).key();

    private static final StateKey<Long> TOPICS_DELETED =
            StateType.of(StateKind.TOPICS_DELETED, Long.class).key();
    private static final StateKey<Long> GROUPS_DELETED =
            StateType.of(StateKind.GROUPS_DELETED, Long.class).key();

    private final StateTable table;

    MetadataVersions(StateTable table) {
        this.table = table;
    }

    /** Returns the key of the version up to which a shard has applied all deletions of this kind. */
    static StateKey<Long> deletedKey(Deletion.Kind kind) {
        return kind == Deletion.Kind.TOPIC ? TOPICS_DELETED : GROUPS_DELETED;
    }

    long base() {
        return get(BASE, 0);
    }

    /**
     * Returns the version up to which no deletion of this kind may be applied any more. A snapshot reflects all earlier
     * deletions, including those from before the shard existed, which some replicas of the metadata shard remember.
     */
    long deleted(Deletion.Kind kind) {
        return Math.max(get(deletedKey(kind), -1), get(Deletion.APPLIED_VERSION, 0) - 1);
    }

    boolean hasApplied(Deletion deletion) {
        return deleted(deletion.kind()) >= deletion.version();
    }

    /** Returns the lowest version of a snapshot that includes every change that the shard has applied. */
    long snapshotMin() {
        long deleted = Math.max(deleted(Deletion.Kind.TOPIC), deleted(Deletion.Kind.GROUP));
        return Math.max(get(Deletion.APPLIED_VERSION, 0), deleted + 1);
    }

    private long get(StateKey<Long> key, long absent) {
        return table.getOrDefault(key, absent);
    }
}
