package io.ternmq.server.settings;

import io.netty.util.internal.PlatformDependent;
import io.ternmq.protocol.message.MessageRecordLayout;

/** Converts the settings that allow messages of over 4 MiB. Kafka and MQTT share the log's one limit. */
final class MessageSizePlan {
    private static final long MIB = 1 << 20;

    /** The part of {@code mqtt.packet-size-max} that is not meant for the payload. */
    private static final long MQTT_HEADER_BYTES = 64 * 1024;

    // A large message is held several times on its way: on the heap, and in the buffers of shards and of the network.
    private static final int BUDGET_COPIES = 16;
    private static final int DIRECT_COPIES_PER_SHARD = 4;
    private static final long DIRECT_BYTES_OTHERWISE = 128 * MIB;

    private MessageSizePlan() {}

    static int bodyBytesMax(ServerConfig config) {
        return (int) Math.max(
                config.get(ServerSetting.KAFKA_MESSAGE_SIZE_MAX),
                config.get(ServerSetting.MQTT_PACKET_SIZE_MAX) - MQTT_HEADER_BYTES);
    }

    /** @throws SettingException if the server would run out of memory with messages of the allowed size */
    static void requireMemory(ServerConfig config) {
        long bytes = bodyBytesMax(config);
        if (bytes > MessageRecordLayout.BODY_BYTES_MAX) {
            String key = bytes == config.get(ServerSetting.KAFKA_MESSAGE_SIZE_MAX)
                    ? ServerSetting.KAFKA_MESSAGE_SIZE_MAX.key()
                    : ServerSetting.MQTT_PACKET_SIZE_MAX.key();
            int shards = Math.max(config.get(ServerSetting.SHARDS), config.get(ServerSetting.CLUSTER_SHARDS));
            require(
                    key,
                    "a memory budget",
                    EngineSettings.memory(config).sizeBytes(),
                    BUDGET_COPIES * bytes,
                    "TERN_HEAP, of which it is 60 %");
            require(
                    key,
                    "direct memory",
                    PlatformDependent.maxDirectMemory(),
                    DIRECT_BYTES_OTHERWISE + DIRECT_COPIES_PER_SHARD * bytes * shards,
                    "TERN_DIRECT");
        }
    }

    private static void require(String key, String kind, long bytes, long neededBytes, String remedy) {
        if (bytes < neededBytes) {
            throw new SettingException(key + ": needs " + kind + " of " + (neededBytes + MIB - 1) / MIB
                    + " MiB, but the server has " + bytes / MIB + " MiB; raise " + remedy);
        }
    }
}
