package io.ternmq.remoting.connection;

import io.netty.buffer.ByteBuf;
import io.ternmq.admin.ConsumerReport;
import io.ternmq.admin.ConsumerTrial;
import io.ternmq.protocol.member.DuplexConnection;
import io.ternmq.protocol.member.Member;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.OffsetMessageId;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.WideRecords;
import io.ternmq.protocol.remoting.LanguageCode;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.remoting.body.BodyFormatException;
import io.ternmq.remoting.body.ConsumerReportBody;
import io.ternmq.remoting.body.JsonBody;
import io.ternmq.remoting.body.JsonObjectBody;
import io.ternmq.remoting.body.QueueName;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Represents a connection in consumer and producer groups, and encodes the server's requests to that client.
 * Thread-safe.
 */
public final class RemotingMember implements DuplexConnection {
    private static final Logger LOG = LoggerFactory.getLogger(RemotingMember.class);

    private final RemotingConnection connection;
    private final String brokerName;

    RemotingMember(RemotingConnection connection, String brokerName) {
        this.connection = connection;
        this.brokerName = brokerName;
    }

    public RemotingConnection connection() {
        return connection;
    }

    @Override
    public String remoteAddress() {
        return connection.remoteAddress();
    }

    @Override
    public boolean isOpen() {
        return connection.isOpen();
    }

    @Override
    public boolean hasMergedQueues() {
        return connection.mergedShardCount() > 0;
    }

    @Override
    public void membersChanged(String group) {
        connection.membersChanged(group);
    }

    @Override
    public void close() {
        connection.close();
    }

    @Override
    public boolean isWritable() {
        return connection.hasOutboundCapacity();
    }

    @Override
    public void sendCheck(long position, long offset, byte[] message, Runnable onWritten) {
        connection.callOneway(
                new ClientCall(
                        RequestCode.CHECK_TRANSACTION_STATE, checkFields(position, offset, message), narrow(message)),
                onWritten);
    }

    /** The server starts these calls, so no request tells whether the client decodes wide records. */
    private static byte[] narrow(byte[] message) {
        MessageRecord record = new MessageRecord().wrap(new UnsafeBuffer(message), 0, message.length);
        return record.isWide() ? WideRecords.narrow(record).byteArray() : message;
    }

    private Map<String, String> checkFields(long position, long offset, byte[] message) {
        MessageRecord record = new MessageRecord().wrap(new UnsafeBuffer(message), 0, message.length);
        Map<String, String> fields = new LinkedHashMap<>();
        fields.put("topic", record.topic());
        fields.put("commitLogOffset", Long.toString(position));
        fields.put("tranStateTableOffset", Long.toString(offset));
        fields.put("offsetMsgId", new OffsetMessageId(record.storeHost(), position).encode());
        fields.put("bname", brokerName);
        String uniqueKey = record.property(PropertyNames.UNIQUE_KEY);
        if (uniqueKey != null) {
            fields.put("msgId", uniqueKey);
            fields.put("transactionId", uniqueKey);
        }
        return fields;
    }

    @Override
    public void describe(
            String group, Member member, boolean withThreads, Consumer<@Nullable ConsumerReport> callback) {
        Map<String, String> fields = fields(group, member);
        fields.put("jstackEnable", Boolean.toString(withThreads));
        call(
                group,
                member,
                RequestCode.GET_CONSUMER_RUNNING_INFO,
                fields,
                new byte[0],
                ConsumerReportBody::report,
                callback);
    }

    @Override
    public void consume(String group, Member member, byte[] record, Consumer<@Nullable ConsumerTrial> callback) {
        MessageRecord message = new MessageRecord().wrap(new UnsafeBuffer(record), 0, record.length);
        Map<String, String> fields = fields(group, member);
        fields.put("brokerName", brokerName);
        fields.put("topic", message.topic());
        fields.put("msgId", new OffsetMessageId(message.storeHost(), message.position()).encode());
        call(
                group,
                member,
                RequestCode.CONSUME_MESSAGE_DIRECTLY,
                fields,
                narrow(record),
                ConsumerReportBody::consumeResult,
                callback);
    }

    private static Map<String, String> fields(String group, Member member) {
        Map<String, String> fields = new LinkedHashMap<>();
        fields.put("consumerGroup", group);
        fields.put("clientId", member.clientId());
        return fields;
    }

    private <T> void call(
            String group,
            Member member,
            int code,
            Map<String, String> fields,
            byte[] body,
            Function<ByteBuf, T> reader,
            Consumer<@Nullable T> callback) {
        connection.call(
                new ClientCall(code, fields, body), response -> callback.accept(read(group, member, response, reader)));
    }

    private static <T> @Nullable T read(
            String group, Member member, @Nullable RemotingFrame response, Function<ByteBuf, T> reader) {
        if (response == null || response.code() != ResponseCode.SUCCESS) {
            return null;
        }
        try {
            return reader.apply(response.body());
        } catch (BodyFormatException e) {
            LOG.warn("Malformed response from consumer {} of group {}: {}", member.clientId(), group, e.getMessage());
            return null;
        }
    }

    @Override
    public void resetOffsets(String group, Member member, String topic, Map<Integer, Long> offsets) {
        Map<String, String> fields = Map.of("topic", topic, "group", group, "timestamp", "0", "isForce", "true");
        boolean readsObjectsAsKeys = !member.language().equals(LanguageCode.name(LanguageCode.CPP));
        byte[] body = JsonObjectBody.of(
                        "offsetTable", readsObjectsAsKeys ? table(topic, offsets) : list(topic, offsets))
                .toBytes();
        connection.callOneway(new ClientCall(RequestCode.RESET_CONSUMER_CLIENT_OFFSET, fields, body));
    }

    private Map<QueueName, Long> table(String topic, Map<Integer, Long> offsets) {
        Map<QueueName, Long> table = new LinkedHashMap<>();
        offsets.forEach((partition, offset) -> table.put(new QueueName(topic, brokerName, partition), offset));
        return table;
    }

    private List<JsonBody> list(String topic, Map<Integer, Long> offsets) {
        List<JsonBody> rows = new ArrayList<>();
        offsets.forEach((partition, offset) -> rows.add(JsonObjectBody.of("brokerName", brokerName)
                .with("offset", offset)
                .with("queueId", partition)
                .with("topic", topic)));
        return rows;
    }
}
