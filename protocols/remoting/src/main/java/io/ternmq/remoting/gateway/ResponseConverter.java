package io.ternmq.remoting.gateway;

import io.netty.buffer.ByteBuf;
import io.ternmq.node.gateway.ShardDialer;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.message.MessageRecordLayout;
import io.ternmq.protocol.message.OffsetMessageId;
import io.ternmq.protocol.partition.PartitionMap;
import io.ternmq.protocol.remoting.PullRedirect;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.StoredOffset;
import io.ternmq.remoting.connection.ShardAddressing;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Converts a shard's frames to the addresses of {@link ShardAddressing}, and writes the external address into message
 * ids. Thread-safe.
 */
final class ResponseConverter {

    /** Matches the start of a queue's JSON object in a shard's response, and looks ahead to its topic. */
    private static final Pattern QUEUE = Pattern.compile(
            "\\{\"brokerName\":\"[^\"]*\",(\"offset\":-?\\d+,)?\"queueId\":(\\d+)(?=,\"topic\":\"([^\"]*)\")");

    private final ShardDialer dialer;
    private final @Nullable HostAddress idHost;

    /** @param idHost null for clients that reach the nodes directly, which need no conversion */
    ResponseConverter(ShardDialer dialer, @Nullable HostAddress idHost) {
        this.dialer = dialer;
        this.idHost = idHost;
    }

    /**
     * Converts a shard's response to a request with the given code, and takes ownership of its body.
     *
     * @param merged the partition map of the request's topic; null unless the client sees merged queues
     */
    GatewayFrame response(int request, GatewayFrame response, int shard, @Nullable PartitionMap merged) {
        boolean isMerged = merged != null;
        Map<String, String> fields = response.fields();
        // Make clients send full heartbeats, because only a full one can be resent to a new leader.
        fields.replace("IS_SUPPORT_HEART_BEAT_V2", "false");
        if (idHost == null) {
            return response;
        }
        fields.replace(PullRedirect.BROKER_ID, "0");
        fields.remove(PullRedirect.ADDRESS);
        if (!response.isSuccess()) {
            return response;
        }
        switch (request) {
            case RequestCode.SEND_MESSAGE, RequestCode.SEND_MESSAGE_V2, RequestCode.SEND_BATCH_MESSAGE -> {
                sendResult(fields, shard, merged, idHost);
            }
            case RequestCode.PULL_MESSAGE,
                    RequestCode.LITE_PULL_MESSAGE,
                    RequestCode.POP_MESSAGE,
                    RequestCode.PEEK_MESSAGE,
                    RequestCode.QUERY_MESSAGE,
                    RequestCode.VIEW_MESSAGE_BY_ID -> records(response.body(), shard, isMerged, idHost);
            default -> {}
        }
        return isMerged && FanOut.listsQueues(request) ? mergeQueues(response, shard) : response;
    }

    /** The ids of duplicates may refer to other shards than the one that responds. */
    private void sendResult(Map<String, String> fields, int shard, @Nullable PartitionMap merged, HostAddress host) {
        String ids = fields.get("msgId");
        String storedBy = fields.get(StoredOffset.BROKERS_FIELD);
        int firstShard = shard;
        if (ids != null && storedBy != null) {
            String[] each = ids.split(",", -1);
            List<Integer> shards = StoredOffset.parseBrokers(storedBy, each.length).stream()
                    .map(broker -> broker.isEmpty() ? shard : dialer.shardOf(broker))
                    .toList();
            Arrays.setAll(each, i -> messageIds(each[i], shards.get(i), host));
            fields.put("msgId", String.join(",", each));
            firstShard = shards.get(0);
        } else if (ids != null) {
            fields.put("msgId", messageIds(ids, shard, host));
        }
        String queueId = fields.get("queueId");
        if (merged != null && queueId != null) {
            int owner = merged.hasShard(firstShard) ? firstShard : shard;
            fields.put("queueId", Integer.toString(merged.partition(owner, Integer.parseInt(queueId))));
        }
    }

    /** Converts a shard's request to the client, and takes ownership of its body. */
    GatewayFrame request(GatewayFrame request, int shard, boolean isMerged) {
        if (idHost != null && request.code() == RequestCode.CHECK_TRANSACTION_STATE) {
            request.fields().computeIfPresent("offsetMsgId", (name, id) -> messageIds(id, shard, idHost));
            request.fields()
                    .computeIfPresent(
                            "commitLogOffset",
                            (name, position) -> Long.toString(ShardAddressing.tagged(Long.parseLong(position), shard)));
            records(request.body(), shard, isMerged, idHost);
        }
        return isMerged && request.code() == RequestCode.RESET_CONSUMER_CLIENT_OFFSET
                ? mergeQueues(request, shard)
                : request;
    }

    private static String messageIds(String ids, int shard, HostAddress host) {
        return Arrays.stream(ids.split(",", -1))
                .map(id -> new OffsetMessageId(
                                host,
                                ShardAddressing.tagged(
                                        OffsetMessageId.decode(id).position(), shard))
                        .encode())
                .collect(Collectors.joining(","));
    }

    /**
     * Rewrites the records, because clients derive a message's id from its record. A record's host address is left
     * unchanged if its IP version differs from the new address, because the lengths differ.
     */
    private void records(ByteBuf records, int shard, boolean isMerged, HostAddress host) {
        byte[] hostBytes = new byte[host.encodedLength()];
        host.encode(new UnsafeBuffer(hostBytes), 0);
        for (int at = records.readerIndex(); at < records.writerIndex(); at += records.getInt(at)) {
            int position = at + MessageRecordLayout.PHYSICAL_OFFSET;
            records.setLong(position, ShardAddressing.tagged(records.getLong(position), shard));
            int sysFlag = records.getInt(at + MessageRecordLayout.SYS_FLAG);
            if (MessageRecordLayout.storeHostBytes(sysFlag) == hostBytes.length) {
                records.setBytes(at + MessageRecordLayout.storeHost(sysFlag), hostBytes);
            }
            PartitionMap map = isMerged ? dialer.partitionMap(topic(records, at, sysFlag)) : null;
            int queueId = at + MessageRecordLayout.QUEUE_ID;
            if (map != null && records.getInt(queueId) < map.queueCount(shard)) {
                records.setInt(queueId, map.partition(shard, records.getInt(queueId)));
            }
        }
    }

    private static String topic(ByteBuf records, int record, int sysFlag) {
        int bodyLength = record + MessageRecordLayout.bodyLength(sysFlag);
        int at = bodyLength + Integer.BYTES + records.getInt(bodyLength);
        int lengthBytes = MessageRecordLayout.topicLengthBytes(records.getInt(record + MessageRecordLayout.MAGIC));
        int length = lengthBytes == 1 ? records.getUnsignedByte(at) : records.getUnsignedShort(at);
        return records.toString(at + lengthBytes, length, StandardCharsets.UTF_8);
    }

    /** A queue outside its topic's map keeps its broker name, which the client does not know. */
    private GatewayFrame mergeQueues(GatewayFrame frame, int shard) {
        String start = "{\"brokerName\":\"" + ShardAddressing.mergedName(dialer.brokerName(0)) + "\",";
        return frame.withText(QUEUE.matcher(frame.text()).replaceAll(queue -> {
            PartitionMap map = dialer.partitionMap(queue.group(3));
            return Matcher.quoteReplacement(
                    Integer.parseInt(queue.group(2)) < map.queueCount(shard)
                            ? start + Objects.requireNonNullElse(queue.group(1), "") + "\"queueId\":"
                                    + map.partition(shard, Integer.parseInt(queue.group(2)))
                            : queue.group());
        }));
    }
}
