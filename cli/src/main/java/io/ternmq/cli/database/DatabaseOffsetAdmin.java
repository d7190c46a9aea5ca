package io.ternmq.cli.database;

import io.ternmq.Partition;
import io.ternmq.admin.OffsetAdmin;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Resets the offsets of a queue in a database, for all partitions of a topic at once. */
final class DatabaseOffsetAdmin implements OffsetAdmin {
    private final DatabaseQueueAccess database;

    DatabaseOffsetAdmin(DatabaseQueueAccess database) {
        this.database = database;
    }

    @Override
    public Reset reset(String group, Target target) {
        if (target.partition() != null) {
            throw DatabaseAdmin.unsupported("resetting one partition");
        }
        Instant time =
                Objects.requireNonNullElse(target.time(), target.edge() == Edge.EARLIEST ? Instant.EPOCH : Instant.MAX);
        Map<Partition, Long> before = database.await(database.tools().progress(group));
        database.await(database.admin().reset(group, target.topic(), time));
        Map<Partition, Long> after = database.await(database.tools().progress(group));
        List<PartitionReset> partitions = new ArrayList<>();
        long again = 0;
        long skipped = 0;
        for (Partition partition : database.find(target.topic())) {
            long to = after.getOrDefault(partition, 0L);
            long from = Math.max(
                    before.getOrDefault(partition, 0L),
                    database.range(partition).begin());
            again += Math.max(0, from - to);
            skipped += Math.max(0, to - from);
            partitions.add(new PartitionReset(partition.id(), before.get(partition), to, null));
        }
        return new Reset(group, target.topic(), again, skipped, true, partitions);
    }

    @Override
    public Reset forceReset(String group, Target target, boolean maySkip) {
        if (!maySkip) {
            throw DatabaseAdmin.unsupported("a reset that only moves back");
        }
        return reset(group, target);
    }

    @Override
    public Reset preview(String group, Target target) {
        throw DatabaseAdmin.unsupported("previewing a reset");
    }

    @Override
    public void copy(String group, String source, @Nullable String topic) {
        throw DatabaseAdmin.unsupported("copying offsets");
    }

    @Override
    public List<Given> inFlight(String group, int countMax) {
        throw DatabaseAdmin.unsupported("in-flight messages");
    }

    @Override
    public void skip(String group, String topic, int partition, long offset) {
        throw DatabaseAdmin.unsupported("skipping a message");
    }
}
