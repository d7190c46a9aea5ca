package io.ternmq.node.admin.local;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.MetricsSnapshot;
import io.ternmq.admin.MqttAdmin;
import io.ternmq.node.LocalShard;
import io.ternmq.node.Node;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Holds the admin interface of the MQTT server, which runs at the metadata shard's leader. Thread-safe. */
public final class ShardMqtt {
    private volatile @Nullable Running running;

    /** A running MQTT server. Its methods block. */
    public interface Running extends MqttAdmin {
        List<MetricsSnapshot.Family> metrics();
    }

    private ShardMqtt() {}

    /** Declares that this node serves MQTT while it leads the metadata shard. */
    public static void register(Node node) {
        node.provide(ShardMqtt.class, shard -> new ShardMqtt());
    }

    /** @param server null once it has stopped */
    public void set(@Nullable Running server) {
        running = server;
    }

    /** Returns the administration of the MQTT server that runs on the shard. */
    public static MqttAdmin admin(LocalShard shard) {
        if (!shard.node().provides(ShardMqtt.class) || shard.number() != 0) {
            throw AdminException.unsupported(
                    "MQTT: not served here (expected: the first shard of a server with mqtt.enabled)");
        }
        Running server = shard.service(ShardMqtt.class).running;
        if (server == null) {
            throw new AdminException(
                    AdminException.Kind.UNAVAILABLE, "stopped", "MQTT is starting or stopping; try again shortly");
        }
        return server;
    }

    static List<MetricsSnapshot.Family> metrics(LocalShard shard) {
        Running server = shard.node().provides(ShardMqtt.class) ? shard.service(ShardMqtt.class).running : null;
        return server == null ? List.of() : server.metrics();
    }
}
