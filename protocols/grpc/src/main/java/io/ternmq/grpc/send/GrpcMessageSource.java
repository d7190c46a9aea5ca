package io.ternmq.grpc.send;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Encoding;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessageType;
import apache.rocketmq.v2.SystemProperties;
import io.ternmq.grpc.call.CallRejectedException;
import io.ternmq.grpc.convert.PropertyConverter;
import io.ternmq.grpc.convert.Times;
import io.ternmq.protocol.message.MessageFields;
import io.ternmq.protocol.message.MessageProperties;
import io.ternmq.protocol.message.MessageRecordLayout;
import io.ternmq.protocol.message.SysFlag;
import io.ternmq.protocol.send.MessageSource;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;

/** The messages of a gRPC send request. Each message is validated as it is read. */
final class GrpcMessageSource implements MessageSource {
    private final List<Message> messages;
    private final long contentBytes;
    private final long nowMs;
    private int next;

    /** @param nowMs the shard's time */
    GrpcMessageSource(List<Message> messages, long contentBytes, long nowMs) {
        this.messages = messages;
        this.contentBytes = contentBytes;
        this.nowMs = nowMs;
    }

    @Override
    public int count() {
        return messages.size();
    }

    @Override
    public long contentBytes() {
        return contentBytes;
    }

    @Override
    public MessageSource retain() {
        return new GrpcMessageSource(messages, contentBytes, nowMs);
    }

    @Override
    public void next(MessageFields fields) {
        Message message = messages.get(next++);
        SystemProperties system = message.getSystemProperties();
        check(message, system);
        UnsafeBuffer body = new UnsafeBuffer(message.getBody().asReadOnlyByteBuffer());
        fields.sysFlag(system.getBodyEncoding() == Encoding.GZIP ? SysFlag.COMPRESSED : 0)
                .bornTimestamp(Times.ms(system.getBornTimestamp()))
                .body(body, 0, body.capacity())
                .properties(MessageProperties.format(PropertyConverter.of(message, nowMs)));
    }

    private void check(Message message, SystemProperties system) {
        if (message.getBody().isEmpty()) {
            throw new CallRejectedException(Code.MESSAGE_BODY_EMPTY, "message body cannot be empty");
        }
        if (message.getBody().size() > MessageRecordLayout.BODY_BYTES_MAX) {
            throw new CallRejectedException(
                    Code.MESSAGE_BODY_TOO_LARGE,
                    "message body cannot exceed the max " + MessageRecordLayout.BODY_BYTES_MAX);
        }
        if (!system.getMessageGroup()
                .equals(messages.get(0).getSystemProperties().getMessageGroup())) {
            throw new CallRejectedException(
                    Code.ILLEGAL_MESSAGE_GROUP, "message group of messages sent together is not same");
        }
        if (system.getMessageType() == MessageType.LITE || system.hasLiteTopic()) {
            throw new CallRejectedException(
                    Code.MESSAGE_PROPERTY_CONFLICT_WITH_TYPE, "a LITE message is not supported by this server");
        }
    }
}
