package io.ternmq.protocol.send;

import io.ternmq.protocol.message.MalformedMessageException;
import io.ternmq.protocol.message.MessageFields;
import io.ternmq.protocol.message.MessageProperties;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import java.util.Map;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * One message, which may be sent repeatedly.
 *
 * @param properties in record format, and never modified
 */
public record SingleMessage(DirectBuffer body, DirectBuffer properties, int flag, int sysFlag, long bornMs)
        implements MessageSource {

    /** @throws RejectedException if a record cannot hold the properties */
    public static SingleMessage of(byte[] body, Map<String, String> properties, int flag, int sysFlag, long bornMs) {
        try {
            var encoded = new UnsafeBuffer(MessageProperties.format(properties));
            return new SingleMessage(new UnsafeBuffer(body), encoded, flag, sysFlag, bornMs);
        } catch (MalformedMessageException e) {
            throw new RejectedException(ErrorCode.BAD_MESSAGE, String.valueOf(e.getMessage()));
        }
    }

    @Override
    public int count() {
        return 1;
    }

    @Override
    public long contentBytes() {
        return (long) body.capacity() + properties.capacity();
    }

    @Override
    public void next(MessageFields message) {
        message.flag(flag)
                .sysFlag(sysFlag)
                .bornTimestamp(bornMs)
                .body(body, 0, body.capacity())
                .properties(properties, 0, properties.capacity());
    }

    @Override
    public MessageSource retain() {
        byte[] copy = new byte[body.capacity()];
        body.getBytes(0, copy);
        return new SingleMessage(new UnsafeBuffer(copy), properties, flag, sysFlag, bornMs);
    }
}
