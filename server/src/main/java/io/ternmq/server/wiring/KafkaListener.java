package io.ternmq.server.wiring;

import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.kafka.KafkaServer;
import io.ternmq.kafka.KafkaSettings;
import io.ternmq.kafka.connection.KafkaLimits;
import io.ternmq.node.discovery.NodeStorage;
import io.ternmq.server.settings.LiveLimits;
import io.ternmq.server.settings.LiveSettings;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** A node's Kafka listener, which follows the live limits. */
public final class KafkaListener implements AutoCloseable {

    private final KafkaServer server;
    private final Runnable unsubscribe;

    private KafkaListener(KafkaServer server, LiveSettings settings) {
        this.server = server;
        this.unsubscribe = settings.subscribe(now -> server.setLimits(limits(now)));
    }

    /**
     * Returns null if Kafka is disabled, or its optional port is in use.
     *
     * @param nodeAddress this node's address in its cluster; null without a cluster
     * @param isAvailable whether this node can serve clients now
     */
    public static @Nullable KafkaListener open(
            NodeRuntime runtime, @Nullable NodeAddress nodeAddress, BooleanSupplier isAvailable) {
        KafkaSettings settings = runtime.plan().kafka();
        if (settings == null) {
            return null;
        }
        NodeServices services = runtime.services();
        var backend = new KafkaServer.Backend(
                services.messaging(),
                services.admin(),
                services.listeners(),
                new NodeStorage(runtime.node(), runtime.plan().dataDirectory()),
                nodeAddress == null ? 0 : brokerId(nodeAddress),
                nodeAddress != null,
                isAvailable);
        KafkaServer server =
                KafkaServer.open(settings, limits(services.settings().limits()), backend, runtime.loops());
        return server == null ? null : new KafkaListener(server, services.settings());
    }

    /** Uses 30 bits, because Java's client numbers its connections to coordinators down from the greatest integer. */
    public static int brokerId(NodeAddress address) {
        return (int) (UUID.nameUUIDFromBytes(address.toString().getBytes(StandardCharsets.UTF_8))
                        .getMostSignificantBits()
                >>> 34);
    }

    private static KafkaLimits limits(LiveLimits live) {
        return new KafkaLimits(live.connectionsMax(), live.stallMs(), live.sendRate());
    }

    public int port() {
        return server.port();
    }

    @Override
    public void close() {
        unsubscribe.run();
        server.close();
    }
}
