package io.ternmq.remoting.admin;

import io.netty.buffer.ByteBuf;
import io.ternmq.admin.ConsumerReport;
import io.ternmq.admin.ConsumerTrial;
import io.ternmq.broker.core.ConsumerRequestSender;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.OffsetMessageId;
import io.ternmq.protocol.remoting.LanguageCode;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.remoting.body.BodyFormatException;
import io.ternmq.remoting.body.ConsumerReportBody;
import io.ternmq.remoting.body.JsonBody;
import io.ternmq.remoting.body.JsonObjectBody;
import io.ternmq.remoting.body.QueueName;
import io.ternmq.remoting.connection.ClientCall;
import io.ternmq.remoting.connection.RemotingConnection;
import io.ternmq.shard.claim.Connection;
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

/** Sends admin requests to remoting consumers, regardless of the protocol that the operator used. */
public final class RemotingConsumerSender implements ConsumerRequestSender {
    private static final Logger LOG = LoggerFactory.getLogger(RemotingConsumerSender.class);

    private final String brokerName;

    public RemotingConsumerSender(String brokerName) {
        this.brokerName = brokerName;
    }

    @Override
    public boolean supports(Connection consumer) {
        return consumer instanceof RemotingConnection;
    }

    @Override
    public void describe(Target consumer, boolean withThreads, Consumer<@Nullable ConsumerReport> callback) {
        Map<String, String> fields = fields(consumer);
        fields.put("jstackEnable", Boolean.toString(withThreads));
        call(
                consumer,
                RequestCode.GET_CONSUMER_RUNNING_INFO,
                fields,
                new byte[0],
                ConsumerReportBody::report,
                callback);
    }

    @Override
    public void consume(Target consumer, byte[] record, Consumer<@Nullable ConsumerTrial> callback) {
        MessageRecord message = new MessageRecord().wrap(new UnsafeBuffer(record), 0, record.length);
        Map<String, String> fields = fields(consumer);
        fields.put("brokerName", brokerName);
        fields.put("topic", message.topic());
        fields.put("msgId", new OffsetMessageId(message.storeHost(), message.position()).encode());
        call(
                consumer,
                RequestCode.CONSUME_MESSAGE_DIRECTLY,
                fields,
                record,
                ConsumerReportBody::consumeResult,
                callback);
    }

    private static Map<String, String> fields(Target consumer) {
        Map<String, String> fields = new LinkedHashMap<>();
        fields.put("consumerGroup", consumer.group());
        fields.put("clientId", consumer.member().clientId());
        return fields;
    }

    private static <T> void call(
            Target consumer,
            int code,
            Map<String, String> fields,
            byte[] body,
            Function<ByteBuf, T> reader,
            Consumer<@Nullable T> callback) {
        ((RemotingConnection) consumer.member().connection())
                .call(
                        new ClientCall(code, fields, body),
                        response -> callback.accept(read(consumer, response, reader)));
    }

    private static <T> @Nullable T read(
            Target consumer, @Nullable RemotingFrame response, Function<ByteBuf, T> reader) {
        if (response == null || response.code() != ResponseCode.SUCCESS) {
            return null;
        }
        try {
            return reader.apply(response.body());
        } catch (BodyFormatException e) {
            LOG.warn(
                    "Malformed response from consumer {} of group {}: {}",
                    consumer.member().clientId(),
                    consumer.group(),
                    e.getMessage());
            return null;
        }
    }

    @Override
    public void resetOffsets(Target consumer, String topic, Map<Integer, Long> offsets) {
        Map<String, String> fields =
                Map.of("topic", topic, "group", consumer.group(), "timestamp", "0", "isForce", "true");
        boolean readsObjectsAsKeys = !consumer.member().language().equals(LanguageCode.name(LanguageCode.CPP));
        byte[] body = JsonObjectBody.of(
                        "offsetTable", readsObjectsAsKeys ? table(topic, offsets) : list(topic, offsets))
                .toBytes();
        ((RemotingConnection) consumer.member().connection())
                .callOneway(new ClientCall(RequestCode.RESET_CONSUMER_CLIENT_OFFSET, fields, body));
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
