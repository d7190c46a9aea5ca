package io.ternmq.protocol.remoting;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The response to an {@link AdminCallRequest}. The response and the result are encoded by {@code RecordCodec}.
 *
 * @param result empty if the call was rejected
 * @param shards the broker names, by shard number
 * @param missingShards the unreachable shards that the result leaves out
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record AdminCallResponse(
        byte[] result,
        @Nullable Rejection rejection,
        List<String> shards,
        List<String> missingShards,
        List<String> capabilities) {
    public record Rejection(String kind, String code, String detail) {}
}
