package io.ternmq.node.admin.local;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.KafkaTransactionAdmin;
import io.ternmq.node.LocalShard;
import io.ternmq.protocol.access.Principal;
import io.ternmq.schedule.ScheduleService;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The admin areas that differ between a server and an embedded queue, or that a module above the node implements. Each
 * function returns the same instance for as long as the node leads the shard.
 *
 * @param mqtt null if this node never serves MQTT
 * @param kafkaTransactions creates the area for one caller; null if this node has no transaction coordinator
 */
public record AdminServices(
        Function<LocalShard, ScheduleService> schedules,
        Function<LocalShard, ShardBackupAdmin> backups,
        Function<LocalShard, ShardAlerts> alerts,
        NodeSettings settings,
        @Nullable ShardMqtt mqtt,
        @Nullable BiFunction<LocalShard, Principal, KafkaTransactionAdmin> kafkaTransactions) {

    /** Rejects the calls of all these areas. */
    public static final AdminServices NONE =
            new AdminServices(absent("schedules"), absent("backups"), absent("alerts"), NodeSettings.NONE, null, null);

    private static <S> Function<LocalShard, S> absent(String area) {
        return shard -> {
            throw AdminException.unsupported(area + ": not served here; use a server, or a queue with a console");
        };
    }
}
