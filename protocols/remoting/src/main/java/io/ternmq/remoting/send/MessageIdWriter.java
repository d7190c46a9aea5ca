package io.ternmq.remoting.send;

import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.message.OffsetMessageId;
import io.ternmq.protocol.send.OtherBroker;
import io.ternmq.protocol.send.StoredMessages;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/** Writes the comma-separated ids of stored messages. Reusable; not thread-safe. */
final class MessageIdWriter {
    private final HostAddress storeHost;
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(OffsetMessageId.TEXT_LENGTH_IPV6);

    MessageIdWriter(HostAddress storeHost) {
        this.storeHost = storeHost;
    }

    /** Returns the number of bytes written to the buffer. */
    int write(StoredMessages stored) {
        int at = 0;
        for (int i = 0; i < stored.count(); i++) {
            if (i > 0) {
                buffer.putByte(at++, (byte) ',');
            }
            OtherBroker other = stored.otherBroker(i);
            at += OffsetMessageId.encode(other == null ? storeHost : other.storeHost(), stored.position(i), buffer, at);
        }
        return at;
    }

    DirectBuffer buffer() {
        return buffer;
    }
}
