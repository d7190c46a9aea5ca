package io.ternmq.remoting.gateway;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.remoting.body.NonStandardJson;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Merges the responses of all shards into one. */
final class FanOut {

    private FanOut() {}

    /** Returns whether this is an admin request that concerns the queues or messages of every shard. */
    static boolean isAdminOfAllShards(int code) {
        return code == RequestCode.QUERY_MESSAGE
                || code == RequestCode.CLONE_GROUP_OFFSET
                || code == RequestCode.DELETE_TOPIC_IN_BROKER
                || code == RequestCode.DELETE_SUBSCRIPTIONGROUP
                || (table(code) != null && code != RequestCode.LOCK_BATCH_MQ);
    }

    /** Returns whether the response has a collection of queues. */
    static boolean listsQueues(int code) {
        return table(code) != null;
    }

    private static @Nullable String table(int code) {
        return switch (code) {
            case RequestCode.LOCK_BATCH_MQ -> "lockOKMQSet";
            case RequestCode.GET_TOPIC_STATS_INFO,
                    RequestCode.GET_CONSUME_STATS,
                    RequestCode.INVOKE_BROKER_TO_RESET_OFFSET -> "offsetTable";
            case RequestCode.QUERY_CONSUME_TIME_SPAN -> "consumeTimeSpanSet";
            default -> null;
        };
    }

    /** @param responses the shards' responses, at least one; their bodies must not need releasing */
    static GatewayFrame merge(int code, List<GatewayFrame> responses) {
        List<GatewayFrame> successes =
                responses.stream().filter(GatewayFrame::isSuccess).toList();
        GatewayFrame failure = responses.stream()
                .filter(response -> !response.isSuccess() && !isTolerated(code, response.code()))
                .findFirst()
                .orElse(null);
        if (failure != null || successes.isEmpty()) {
            return failure == null ? responses.get(0) : failure;
        }
        GatewayFrame first = successes.get(0);
        if (code == RequestCode.QUERY_MESSAGE) {
            return first.withBody(Unpooled.copiedBuffer(
                    successes.stream().map(GatewayFrame::body).toArray(ByteBuf[]::new)));
        }
        String table = table(code);
        return table == null
                ? first
                : first.withText(NonStandardJson.join(
                        successes.stream().map(GatewayFrame::text).toList(), table));
    }

    /**
     * Returns whether one shard's error response may be ignored in the merge. An admin request fails if any shard is
     * unavailable. A heartbeat or lock request does not, because clients repeat it anyway.
     */
    private static boolean isTolerated(int request, int response) {
        if (isAdminOfAllShards(request)) {
            return response == ResponseCode.TOPIC_NOT_EXIST || response == ResponseCode.QUERY_NOT_FOUND;
        }
        return request == RequestCode.LOCK_BATCH_MQ || response == ResponseCode.SERVICE_NOT_AVAILABLE;
    }
}
