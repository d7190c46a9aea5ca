package io.ternmq.remoting.connection;

import io.ternmq.protocol.message.MalformedMessageException;
import io.ternmq.protocol.message.OffsetMessageId;
import io.ternmq.protocol.partition.PartitionMap;
import io.ternmq.protocol.remoting.BadFieldException;
import io.ternmq.protocol.remoting.LanguageCode;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.RemotingVersion;
import io.ternmq.protocol.remoting.RequestCode;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * How requests name their shard when all shards have the same address.
 *
 * <ul>
 *   <li>Most requests carry the broker name.
 *   <li>A log position, also in a message id, carries the shard number in its highest byte.
 *   <li>Older clients send no broker name. They see one broker with <b>merged queues</b>, whose ids are the
 *       numbers of the topic's {@link PartitionMap}.
 * </ul>
 *
 * A gateway picks the shard and converts responses. The shard converts requests, after checking their signatures.
 */
public final class ShardAddressing {

    private static final String MERGED_SUFFIX = "-all";
    private static final int SHARD_SHIFT = OffsetMessageId.SHARD_SHIFT;
    private static final long POSITION_MASK = (1L << SHARD_SHIFT) - 1;

    // RocketMQ's version numbers. The Java client sends broker names from 4.9.5 on, except in 5.0.
    private static final int V4_9_5 = 403;
    private static final int V5_0_0_SNAPSHOT = 412;

    private ShardAddressing() {}

    /** Returns whether the request's client sees merged queues at an address that has this many shards. */
    public static boolean isMerged(RemotingFrame request, int shardCount) {
        int version = request.version();
        boolean namesBrokers = request.language() == LanguageCode.JAVA
                && (version >= RemotingVersion.V5_1_0 || (version >= V4_9_5 && version < V5_0_0_SNAPSHOT));
        return shardCount > 1 && !namesBrokers;
    }

    public static String mergedName(String firstBrokerName) {
        return firstBrokerName + MERGED_SUFFIX;
    }

    public static long tagged(long position, int shard) {
        return position | (long) shard << SHARD_SHIFT;
    }

    public static int shardOf(long taggedPosition) {
        return (int) (taggedPosition >>> SHARD_SHIFT);
    }

    /** Returns the name of the request's field for a queue id. */
    public static String queueField(RemotingFrame request) {
        return hasShortNames(request) ? "e" : "queueId";
    }

    /** Returns the request's topic; empty if it names none. */
    public static String topic(RemotingFrame request) {
        return Objects.requireNonNullElse(request.get(hasShortNames(request) ? "b" : "topic"), "");
    }

    /** Returns whether the request stores messages. */
    public static boolean isSend(RemotingFrame request) {
        return request.code() == RequestCode.SEND_MESSAGE
                || request.code() == RequestCode.SEND_MESSAGE_V2
                || request.code() == RequestCode.SEND_BATCH_MESSAGE;
    }

    /** Returns whether the request's header fields have single-letter names. */
    public static boolean hasShortNames(RemotingFrame request) {
        return switch (request.code()) {
            case RequestCode.SEND_MESSAGE_V2, RequestCode.SEND_BATCH_MESSAGE, RequestCode.SEND_REPLY_MESSAGE_V2 ->
                request.get("b") != null;
            default -> false;
        };
    }

    /** Returns the log position that the request refers to, or -1. */
    public static long position(RemotingFrame request) {
        if (request.code() == RequestCode.CONSUME_MESSAGE_DIRECTLY
                || request.code() == RequestCode.RESUME_CHECK_HALF_MESSAGE) {
            OffsetMessageId id = messageId(request);
            return id == null ? -1 : id.position();
        }
        String field = positionField(request);
        return field == null ? -1 : request.getLong(field, -1);
    }

    /**
     * Returns the request with merged queue ids and positions converted to the shard's. The result shares the body of
     * the given request.
     *
     * @param maps the partition maps by topic
     */
    static RemotingFrame toLocal(
            RemotingFrame request, boolean isMerged, int shard, Function<String, PartitionMap> maps) {
        long position = position(request);
        if (position > POSITION_MASK) {
            String field = positionField(request);
            return field != null
                    ? request.with(field, Long.toString(position & POSITION_MASK))
                    : request.with(
                            "msgId",
                            new OffsetMessageId(
                                            Objects.requireNonNull(messageId(request))
                                                    .host(),
                                            position & POSITION_MASK)
                                    .encode());
        }
        int queueId = isMerged ? request.getInt(queueField(request), -1) : -1;
        if (queueId < 0) {
            return request;
        }
        PartitionMap map = maps.apply(topic(request));
        // Shard 0 also gets replies, and the sends that create a topic.
        if (map.shard(queueId) != shard && !(shard == 0 && (isSend(request) || isReply(request)))) {
            throw new BadFieldException(
                    "queueId",
                    Integer.toString(queueId),
                    "a queue of shard " + shard + "; try again if the topic has just grown");
        }
        return request.with(queueField(request), Integer.toString(map.queue(queueId)));
    }

    private static boolean isReply(RemotingFrame request) {
        return request.code() == RequestCode.SEND_REPLY_MESSAGE || request.code() == RequestCode.SEND_REPLY_MESSAGE_V2;
    }

    private static @Nullable String positionField(RemotingFrame request) {
        return switch (request.code()) {
            case RequestCode.CONSUMER_SEND_MSG_BACK, RequestCode.VIEW_MESSAGE_BY_ID -> "offset";
            case RequestCode.END_TRANSACTION -> "commitLogOffset";
            default -> null;
        };
    }

    private static @Nullable OffsetMessageId messageId(RemotingFrame request) {
        try {
            return OffsetMessageId.decode(Objects.requireNonNullElse(request.get("msgId"), ""));
        } catch (MalformedMessageException otherForm) {
            return null; // the handler reports it
        }
    }
}
