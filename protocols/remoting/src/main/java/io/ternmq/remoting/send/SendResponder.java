package io.ternmq.remoting.send;

import io.netty.buffer.ByteBuf;
import io.ternmq.protocol.batch.BatchCompression;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.remoting.FrameBody;
import io.ternmq.protocol.remoting.RemotingFrameEncoder;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.protocol.remoting.StoredOffset;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.send.OtherBroker;
import io.ternmq.protocol.send.ProduceCallback;
import io.ternmq.protocol.send.StoredMessages;
import io.ternmq.remoting.connection.Exchange;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** Responds to a send. Until the response, it holds the send's records in a buffer allocated from the connection. */
final class SendResponder implements ProduceCallback {
    /** Up to this size, an array costs less than a buffer from the pool. */
    private static final int UNPOOLED_BYTES_MAX = 512;

    private final Exchange exchange;
    private final MessageIdWriter ids;
    private final String brokerName;
    private final boolean listsIds;
    private @Nullable ByteBuf records;

    SendResponder(Exchange exchange, MessageIdWriter ids, String brokerName, boolean listsIds) {
        this.listsIds = listsIds;
        this.exchange = exchange;
        this.ids = ids;
        this.brokerName = brokerName;
    }

    @Override
    public void allocate(UnsafeBuffer view, int bytes) {
        if (records == null && bytes <= UNPOOLED_BYTES_MAX) {
            ProduceCallback.super.allocate(view, bytes);
            return;
        }
        if (records == null) {
            records = exchange.connection().allocate(bytes);
            if (view.capacity() > 0) {
                records.writeBytes(view.byteArray());
            }
        } else {
            records.capacity(bytes);
        }
        records.writerIndex(bytes);
        FrameBody.wrap(view, records);
    }

    @Override
    public void onSuccess(StoredMessages stored) {

        RemotingFrameEncoder response = exchange.begin(ResponseCode.SUCCESS, null);
        if (listsIds) {
            int idBytes = ids.write(stored);
            // Without the last two fields, RocketMQ's clients do not send message traces.
            response.field("msgId", ids.buffer(), 0, idBytes)
                    .field(PropertyNames.MSG_REGION, PropertyNames.DEFAULT_REGION)
                    .field(PropertyNames.TRACE_ON, "true");
        } else {
            response.field(BatchCompression.FIELD, BatchCompression.available());
        }
        response.field("queueId", stored.queueId(0))
                .field("queueOffset", stored.offset(0))
                .field("recallHandle", stored.recallHandle(brokerName))
                .field(StoredOffset.FIELD, stored.areContiguous() ? null : places(stored))
                .field(StoredOffset.BROKERS_FIELD, otherBrokers(stored));
        if (stored.count() == 1 && stored.isDuplicate(0)) {
            response.field(StoredOffset.DUPLICATE_FIELD, "true");
        }
        if (stored.uniqueKeyLength() > 0) {
            response.field("transactionId", stored.buffer(0), stored.uniqueKeyIndex(), stored.uniqueKeyLength());
        }
        release();
        exchange.end();
    }

    /**
     * Lists each message's queue and offset. Clients otherwise assume consecutive offsets, which is wrong if part of a
     * batch was deduplicated.
     */
    private static String places(StoredMessages stored) {
        return StoredOffset.format(IntStream.range(0, stored.count())
                .mapToObj(i -> new StoredOffset(stored.queueId(i), stored.offset(i)))
                .toList());
    }

    private static @Nullable String otherBrokers(StoredMessages stored) {
        String[] names = null;
        for (int i = 0; i < stored.count(); i++) {
            OtherBroker other = stored.otherBroker(i);
            if (other != null) {
                if (names == null) {
                    names = new String[stored.count()];
                    Arrays.fill(names, "");
                }
                names[i] = other.name();
            }
        }
        return names == null ? null : StoredOffset.formatBrokers(List.of(names));
    }

    @Override
    public void onRejected(RejectedException rejection) {
        release();
        exchange.reject(rejection);
    }

    @Override
    public void onUnknown(String detail) {
        release();
        exchange.fail();
    }

    private void release() {
        if (records != null) {
            records.release();
            records = null;
        }
    }
}
