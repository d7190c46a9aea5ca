package io.ternmq.server.settings;

import io.netty.util.internal.PlatformDependent;
import io.ternmq.kafka.KafkaSettings;
import io.ternmq.protocol.message.MessageRecordLayout;
import io.ternmq.protocol.remoting.HostPort;
import io.ternmq.remoting.RemotingSettings;
import org.jspecify.annotations.Nullable;

/** Converts the settings of the Kafka listener. */
final class KafkaPlan {

    /** The offset of the external port from the broker port. */
    private static final int EXTERNAL_PORT = 5;

    private static final long MIB = 1 << 20;

    // A large message is held several times on its way, on the heap and in the buffers of each shard and of the
    // network.
    private static final int BUDGET_COPIES = 16;
    private static final int DIRECT_COPIES_PER_SHARD = 4;
    private static final long DIRECT_BYTES_OTHERWISE = 128 * MIB;

    private KafkaPlan() {}

    /** Returns null if Kafka is disabled. */
    static @Nullable KafkaSettings of(ServerConfig config, RemotingSettings remoting) {
        if (!config.get(ServerSetting.KAFKA_ENABLED)) {
            return null;
        }
        PortList port = config.get(ServerSetting.KAFKA_PORT);
        String zone = config.get(ServerSetting.NODE_ZONE);
        return new KafkaSettings(
                remoting.host(),
                port.ports().get(0),
                port.allowsFallback(),
                remoting.advertisedHost().replaceAll("[\\[\\]]", ""),
                zone.isEmpty() ? null : zone,
                remoting.clusterName(),
                remoting.tls().withClientAuth(config.get(ServerSetting.TLS_KAFKA_CLIENT_AUTH)),
                config.get(ServerSetting.KAFKA_CERTIFICATE_LOGIN),
                config.get(ServerSetting.KAFKA_PARTITIONS),
                bodyBytesMax(config),
                config.get(ServerSetting.CLUSTER_ELECTION_TIMEOUT),
                EngineSettings.externalAddress(config)
                        .or(() -> EngineSettings.externalKafkaAddress(config))
                        .map(address -> external(config, address, remoting.brokerPort()))
                        .orElse(null));
    }

    /** @throws SettingException if the server would run out of memory with messages of that size */
    private static int bodyBytesMax(ServerConfig config) {
        long bytes = config.get(ServerSetting.KAFKA_MESSAGE_SIZE_MAX);
        if (bytes > MessageRecordLayout.BODY_BYTES_MAX) {
            int shards = Math.max(config.get(ServerSetting.SHARDS), config.get(ServerSetting.CLUSTER_SHARDS));
            requireMemory(
                    "a memory budget",
                    EngineSettings.memory(config).sizeBytes(),
                    BUDGET_COPIES * bytes,
                    "TERN_HEAP, of which it is 60 %");
            requireMemory(
                    "direct memory",
                    PlatformDependent.maxDirectMemory(),
                    DIRECT_BYTES_OTHERWISE + DIRECT_COPIES_PER_SHARD * bytes * shards,
                    "TERN_DIRECT");
        }
        return (int) bytes;
    }

    private static void requireMemory(String kind, long bytes, long neededBytes, String remedy) {
        if (bytes < neededBytes) {
            throw new SettingException(ServerSetting.KAFKA_MESSAGE_SIZE_MAX.key() + ": needs " + kind + " of "
                    + (neededBytes + MIB - 1) / MIB + " MiB, but the server has " + bytes / MIB + " MiB; raise "
                    + remedy);
        }
    }

    private static KafkaSettings.External external(ServerConfig config, HostPort address, int brokerPort) {
        int configured = config.get(ServerSetting.EXTERNAL_KAFKA_PORT);
        int port = configured == 0 ? brokerPort + EXTERNAL_PORT : configured;
        return new KafkaSettings.External(
                port,
                configured == 0,
                EngineSettings.externalKafkaAddress(config).orElseGet(() -> new HostPort(address.host(), port)));
    }
}
