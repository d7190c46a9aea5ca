package io.ternmq.node.admin.local;

import io.ternmq.admin.BackupAdmin;
import io.ternmq.admin.HealthProblem;
import io.ternmq.admin.MetricsSnapshot;
import java.util.List;

/** The backup operations of a shard that this node leads. */
public interface ShardBackupAdmin extends BackupAdmin {
    /** Returns the metrics; none before the first backup or attempt. */
    List<MetricsSnapshot.Family> metrics();

    /** Returns the problems of a failed or lagging backup. Does not block. Call it on the metadata shard. */
    List<HealthProblem> failures();
}
