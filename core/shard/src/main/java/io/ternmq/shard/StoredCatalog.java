package io.ternmq.shard;

import io.ternmq.log.checkpoint.CheckpointSummary;
import io.ternmq.log.checkpoint.Checkpoints;
import io.ternmq.log.recovery.LogDump;
import io.ternmq.log.storage.LogDirectory;
import io.ternmq.shard.catalog.Catalog;
import io.ternmq.shard.record.ControlRecord;
import io.ternmq.shard.record.FeatureLevelRaised;
import io.ternmq.shard.record.SettingDeleted;
import io.ternmq.shard.record.SettingPut;
import io.ternmq.shard.record.StateChanged;
import io.ternmq.shard.record.TopicDeleted;
import io.ternmq.shard.record.TopicPut;
import io.ternmq.shard.state.ShardState;
import io.ternmq.shard.state.StateEffects;
import java.io.IOException;
import java.util.function.Predicate;
import org.agrona.DirectBuffer;

/**
 * Reads a shard's topics and state table without opening its log. It takes no lock and changes no file, so a server may
 * be running on the directory. Corrupt records are skipped, because it is the recovery that reports them.
 */
public final class StoredCatalog implements LogDump.Visitor, StateEffects {

    /** The higher kinds are the log's own records. */
    private static final int KIND_MAX = 127;

    private final ShardState state = new ShardState(this);

    private StoredCatalog() {}

    /** @param isEnough whether the catalog of the newest checkpoint makes it needless to read the log after that */
    public static Catalog read(LogDirectory directory, Predicate<Catalog> isEnough) throws IOException {
        var reader = new StoredCatalog();
        var checkpoints = new Checkpoints(directory);
        CheckpointSummary newest = checkpoints.findNewest();
        if (newest != null) {
            checkpoints.restoreState(
                    newest.name(), (slice, in, stamp) -> ReplayedState.restore(reader.state, slice, in, stamp));
            Catalog checkpointed = reader.catalog();
            if (isEnough.test(checkpointed)) {
                return checkpointed;
            }
        }
        try (LogDump log = LogDump.open(directory)) {
            log.visit(newest == null ? 0 : newest.replay().position(), reader);
        }
        return reader.catalog();
    }

    private Catalog catalog() {
        var catalog = new Catalog();
        state.markAllChanged();
        state.publish(catalog, 0);
        return catalog;
    }

    @Override
    public boolean control(LogDump.Row row, DirectBuffer buffer, int index, int length) {
        if (row.valid() && row.kind() > 0 && row.kind() <= KIND_MAX) {
            ControlRecord record = ControlRecord.decode(row.kind(), buffer, index, length);
            if (record instanceof TopicPut
                    || record instanceof TopicDeleted
                    || record instanceof StateChanged
                    || record instanceof SettingPut
                    || record instanceof SettingDeleted
                    || record instanceof FeatureLevelRaised) {
                state.apply(record, row.position());
            }
        }
        return true;
    }

    @Override
    public boolean entry(LogDump.Entry entry) {
        return true;
    }

    @Override
    public boolean message(LogDump.Row row, DirectBuffer buffer, int index, int length) {
        return true;
    }

    @Override
    public boolean corrupt(long position, long bytes, String reason) {
        return true;
    }

    @Override
    public void dropQueues(int[] queueNos, long position) {}

    @Override
    public void trim(long position) {}
}
