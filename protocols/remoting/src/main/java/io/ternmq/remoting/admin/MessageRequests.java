package io.ternmq.remoting.admin;

import io.netty.buffer.ByteBuf;
import io.ternmq.admin.MessageKeyQuery;
import io.ternmq.admin.TimerAdmin;
import io.ternmq.node.admin.local.RecordSearch;
import io.ternmq.node.admin.local.ShardDiagnostics;
import io.ternmq.protocol.remoting.BadFieldException;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.remoting.body.JsonBody;
import io.ternmq.remoting.body.JsonObjectBody;
import io.ternmq.remoting.connection.Exchange;
import io.ternmq.remoting.connection.ShardAddressing;
import io.ternmq.remoting.context.RecordBuffer;
import io.ternmq.remoting.context.RemotingContext;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;

/** Handles message queries. Messages are returned in their log record format. */
public final class MessageRequests {
    /** The index type that clients since 5.5 send for a query by tag. */
    private static final String BY_TAG = "T";

    private static final int ANY_QUEUE = -1;
    private static final int FOUND_MAX = 64;
    private static final int BYTES_EXPECTED = 8 * 1024;
    private static final int PEEKED_COUNT_MAX = 256;
    private static final int PEEKED_BYTES_MAX = 256 * 1024;

    private final RemotingContext context;
    private final AdminExchanges admin;

    public MessageRequests(RemotingContext context, AdminExchanges admin) {
        this.context = context;
        this.admin = admin;
    }

    /** Finds a topic's messages by key or tag, newest first. */
    public void byKey(Exchange exchange, RemotingFrame request) {
        boolean unique = request.getBoolean("_UNIQUE_KEY_QUERY", false);
        MessageKeyQuery query = new MessageKeyQuery(
                request.getRequired("topic"),
                BY_TAG.equals(request.get("indexType")),
                request.getRequired("key"),
                request.getLong("beginTimestamp"),
                request.getLong("endTimestamp"),
                unique ? FOUND_MAX : Math.max(1, Math.min(request.getInt("maxNum"), FOUND_MAX)));
        search(exchange, (shard, records) -> shard.find(query, records), (records, position) -> {
            if (!records.isReadable()) {
                records.release();
                exchange.respond(ResponseCode.QUERY_NOT_FOUND, "no message with that key or tag in the time range");
                return;
            }
            exchange.begin(ResponseCode.SUCCESS, null)
                    .field("indexLastUpdateTimestamp", context.clock().time())
                    .field("indexLastUpdatePhyoffset", position);
            exchange.end(records);
        });
    }

    /** Returns the message at a log position, as encoded in an offset message id. */
    public void byPosition(Exchange exchange, RemotingFrame request) {
        byPosition(
                exchange,
                request.getLong("offset"),
                record -> {
                    exchange.begin(ResponseCode.SUCCESS, null);
                    exchange.end(record);
                },
                reason -> exchange.respond(ResponseCode.SYSTEM_ERROR, reason));
    }

    /**
     * Reads the record at a log position and passes it to {@code next}, which must release it. If there is no record,
     * passes an error message to {@code missing}.
     */
    void byPosition(Exchange exchange, long position, Consumer<ByteBuf> next, Consumer<String> missing) {
        search(exchange, (shard, records) -> shard.read(position, records) ? 1L : 0L, (record, found) -> {
            if (found > 0 && record.isReadable()) {
                next.accept(record);
            } else {
                record.release();
                missing.accept("no message at position " + position);
            }
        });
    }

    /** Returns messages from the group's committed offset on, including in-flight ones, without delivering them. */
    public void peek(Exchange exchange, RemotingFrame request) {
        String group = request.getRequired("consumerGroup");
        String topic = request.getRequired("topic");
        int queueId = request.getInt("queueId");
        int count = Math.max(1, Math.min(request.getInt("maxMsgNums"), PEEKED_COUNT_MAX));
        exchange.messaging().check(exchange.connection(), exchange.shard(), group, topic, queueId);
        readRecords(
                exchange,
                (shard, records) -> shard.peek(
                        group, topic, queueId == ANY_QUEUE ? null : queueId, count, PEEKED_BYTES_MAX, records),
                (records, rest) -> {
                    exchange.begin(records.isReadable() ? ResponseCode.SUCCESS : ResponseCode.PULL_NOT_FOUND, null)
                            .field("popTime", context.shard().timeMs())
                            .field("invisibleTime", 0)
                            .field("reviveQid", 0)
                            .field("restNum", rest);
                    exchange.end(records);
                });
    }

    /**
     * The records that were read, and a number whose meaning depends on the request, such as a log position or a count
     * of remaining messages.
     */
    private record RecordsRead(ByteBuf records, long number) {}

    /** Searches on an admin thread. {@code next} must release the records. */
    private void search(
            Exchange exchange, BiFunction<RecordSearch, RecordBuffer, Long> reader, ObjLongConsumer<ByteBuf> next) {
        admin.search(
                exchange, shard -> read(exchange, shard, reader), result -> next.accept(result.records, result.number));
    }

    private static <S> RecordsRead read(Exchange exchange, S source, BiFunction<S, RecordBuffer, Long> reader) {
        RecordBuffer records = new RecordBuffer(exchange, BYTES_EXPECTED);
        boolean succeeded = false;
        try {
            long value = reader.apply(source, records);
            RecordsRead result = new RecordsRead(records.buffer(), value);
            succeeded = true;
            return result;
        } finally {
            if (!succeeded) {
                records.buffer().release();
            }
        }
    }

    /** Like {@link #search}, for the role reader. */
    private void readRecords(
            Exchange exchange, BiFunction<ShardDiagnostics, RecordBuffer, Long> reader, ObjLongConsumer<ByteBuf> next) {
        admin.diagnose(
                exchange, shard -> read(exchange, shard, reader), result -> next.accept(result.records, result.number));
    }

    /** Resumes the checks of a given-up transaction. */
    public void resumeCheck(Exchange exchange, RemotingFrame request) {
        long position = ShardAddressing.position(request);
        if (position < 0) {
            throw new BadFieldException("msgId", request.get("msgId"), "an offset message id");
        }
        admin.update(exchange, shard -> shard.transactions().resume(position));
    }

    /** Lists the next scheduled messages (a TernMQ extension). The {@code topic} and {@code id} fields are optional. */
    public void timers(Exchange exchange, RemotingFrame request) {
        int count = request.getInt("count");
        String topic = Objects.requireNonNullElse(request.get("topic"), "");
        String id = Objects.requireNonNullElse(request.get("id"), "");
        admin.query(exchange, shard -> {
            TimerAdmin.Listing found = shard.timers().next(topic, id, count);
            return JsonObjectBody.of("complete", found.complete())
                    .with(
                            "timers",
                            found.messages().stream()
                                    .map(MessageRequests::timer)
                                    .toList());
        });
    }

    private static JsonBody timer(TimerAdmin.TimedMessage timer) {
        return JsonObjectBody.of("topic", timer.topic())
                .with("id", timer.message().id())
                .with("dueMs", timer.deliverAt().toEpochMilli())
                .with("bytes", timer.message().bodyBytes())
                .with("offsetId", timer.message().offsetId())
                .with("recallHandle", timer.handle().isEmpty() ? null : timer.handle());
    }

    public void timerCounts(Exchange exchange, RemotingFrame request) {
        long nowMs = context.clock().time();
        admin.query(exchange, shard -> {
            Map<String, JsonBody> counts = new LinkedHashMap<>();
            shard.timers()
                    .counts()
                    .forEach((topic, count) ->
                            counts.put(topic, JsonObjectBody.of("count", count).with("timeStamp", nowMs)));
            return JsonObjectBody.of("timingCount", counts);
        });
    }
}
