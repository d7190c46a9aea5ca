package io.ternmq.pubsub;

import io.ternmq.broker.request.Client;
import io.ternmq.log.append.CommandLimits;
import io.ternmq.protocol.request.Callback;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Publications that differ only in their payloads. They are stored atomically in the metadata shard. Event loop only.
 */
public final class PublicationBatch {
    private static final int BYTES_MAX = 64 * 1024;

    /**
     * An upper bound on a message's size in the log, excluding its topic, its payload and the publication's properties.
     */
    private static final int FIXED_BYTES = 256;

    private static final int UTF8_BYTES_PER_CHAR_MAX = 3;

    private final HomeShard home;
    private final Client client;
    private final Publication common;
    private final List<byte[]> payloads = new ArrayList<>();
    private final long overheadBytes;
    private long freeBytes;

    PublicationBatch(HomeShard home, Client client, Publication common, CommandLimits limits) {
        this.home = home;
        this.client = client;
        this.common = common;
        // Keep the whole batch within the record and command limits, so that one message cannot get the others
        // rejected.
        this.freeBytes = Math.min(BYTES_MAX, Math.min(limits.recordBytesMax(), limits.commandBytesMax()));
        long chars = common.topic().length();
        for (Map.Entry<String, String> property : common.properties().entrySet()) {
            chars += property.getKey().length() + property.getValue().length() + 1;
        }
        this.overheadBytes = FIXED_BYTES + UTF8_BYTES_PER_CHAR_MAX * chars;
    }

    /** Adds a message, or returns false if it does not fit. The payload must not be modified afterwards. */
    public boolean tryAdd(byte[] payload) {
        long bytes = overheadBytes + payload.length;
        if (bytes > freeBytes) {
            return false;
        }
        freeBytes -= bytes;
        return payloads.add(payload);
    }

    /**
     * Stores the messages after all earlier publications to the same MQTT topic name. Call once, on a non-empty batch.
     */
    public void submit(Callback<Boolean> callback) {
        home.appendAll(client, common, payloads, callback.after(stored -> callback.onSuccess(true)));
    }
}
