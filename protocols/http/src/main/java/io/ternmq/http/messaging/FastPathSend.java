package io.ternmq.http.messaging;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.LastHttpContent;
import io.ternmq.http.call.Json;
import io.ternmq.http.call.Problem;
import io.ternmq.node.messaging.DirectSender;
import io.ternmq.node.messaging.Outgoing;
import io.ternmq.node.messaging.Sent;
import io.ternmq.protocol.message.MessageProperties;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.remoting.FrameBody;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.send.ProduceCallback;
import io.ternmq.protocol.send.ProduceRequest;
import io.ternmq.protocol.send.SingleMessage;
import io.ternmq.protocol.send.StoreOptions;
import io.ternmq.protocol.send.StoredMessages;
import java.nio.charset.StandardCharsets;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** One fast-path send: collects the body and writes the same response as {@link SendResource}. */
final class FastPathSend implements ProduceCallback {
    private static final String HEADERS =
            "\r\nx-content-type-options: nosniff\r\ncache-control: no-store\r\ncontent-type: ";
    private static final byte[] STORED = ("HTTP/1.1 201 Created" + HEADERS + "application/json\r\ncontent-length: ")
            .getBytes(StandardCharsets.US_ASCII);
    private static final int RESPONSE_BYTES_EXPECTED = 512;

    private final FastPathHandler handler;
    private final ChannelHandlerContext ctx;
    private final FastPathContext sends;
    private final DirectSender sender;
    private final FastPathTarget target;
    private final int contentBytes;
    /** Null until the first part arrives. */
    private @Nullable ByteBuf content;

    private @Nullable ByteBuf record;

    FastPathSend(
            FastPathHandler handler,
            ChannelHandlerContext ctx,
            FastPathContext sends,
            DirectSender sender,
            FastPathTarget target,
            int contentBytes) {
        this.handler = handler;
        this.ctx = ctx;
        this.sends = sends;
        this.sender = sender;
        this.target = target;
        this.contentBytes = contentBytes;
    }

    /** Consumes a part of the body and takes ownership of its buffer. */
    void read(HttpContent part) {
        if (content == null && part instanceof LastHttpContent) {
            content = part.content();
            return;
        }
        if (content == null) {
            content = ctx.alloc().buffer(contentBytes);
        }
        content.writeBytes(part.content());
        part.release();
    }

    /** @param body a view that this method may point at the body */
    void send(UnsafeBuffer body) {
        ByteBuf whole = content == null ? Unpooled.EMPTY_BUFFER : content;
        try {
            long nowMs = sends.timeMs();
            DirectBuffer properties = target.properties();
            FrameBody.wrap(body, whole);
            var message = new SingleMessage(body, properties, 0, 0, nowMs);
            if (target.hasKey()
                    || !sender.trySend(new ProduceRequest(message, target.queue(), StoreOptions.STANDARD), this)) {
                var copy = new Outgoing(
                        ByteBufUtil.getBytes(whole),
                        MessageProperties.parse(properties, 0, properties.capacity()),
                        0,
                        nowMs);
                sender.forward(target.topic(), copy, new Forwarded());
            }
        } finally {
            release();
        }
    }

    void release() {
        if (content != null) {
            content.release();
            content = null;
        }
    }

    @Override
    public void allocate(UnsafeBuffer view, int bytes) {
        if (record == null) {
            record = ctx.alloc().directBuffer(bytes);
        } else {
            record.capacity(bytes);
        }
        record.writerIndex(bytes);
        FrameBody.wrap(view, record);
    }

    @Override
    public void onSuccess(StoredMessages stored) {
        StringBuilder json = beginReceipt();
        stored.buffer(0).getStringWithoutLengthAscii(stored.uniqueKeyIndex(), stored.uniqueKeyLength(), json);
        endReceipt(json, stored.queueId(0), stored.offset(0), sender.brokerName());
    }

    private static StringBuilder beginReceipt() {
        return new StringBuilder(RESPONSE_BYTES_EXPECTED).append("{\"id\":\"");
    }

    private void endReceipt(StringBuilder json, int partition, long offset, String brokerName) {
        json.append("\",\"topic\":\"")
                .append(target.name())
                .append("\",\"partition\":")
                .append(partition)
                .append(",\"offset\":")
                .append(offset);
        String broker = sends.shards().shown(brokerName);
        if (broker != null) {
            json.append(",\"broker\":\"").append(broker).append('"');
        }
        Integer number = sends.shards().partitionNumber(target.topic(), brokerName, partition);
        if (number != null) {
            json.append(",\"partitionNumber\":").append(number.intValue());
        }
        json.append("}\n");
        ByteBuf response = ctx.alloc().directBuffer(RESPONSE_BYTES_EXPECTED).writeBytes(STORED);
        response.writeCharSequence(Integer.toString(json.length()), StandardCharsets.US_ASCII);
        response.writeCharSequence("\r\n\r\n", StandardCharsets.US_ASCII);
        response.writeCharSequence(json, StandardCharsets.US_ASCII);
        end(response);
    }

    @Override
    public void onRejected(RejectedException rejection) {
        if (record == null) {
            problem(sends.shards().problem(rejection));
        } else {
            sender.afterRejection(view(record), rejection, new Forwarded());
        }
    }

    @Override
    public void onUnknown(String detail) {
        if (record == null) {
            problem(sends.shards().unknownSend(detail));
        } else {
            sender.afterUnknown(view(record), detail, new Forwarded());
        }
    }

    private static MessageRecord view(ByteBuf encoded) {
        return new MessageRecord().wrap(new UnsafeBuffer(ByteBufUtil.getBytes(encoded)), 0, encoded.readableBytes());
    }

    /** Writes the response to a forwarded send. A send is forwarded if no local shard could complete it. */
    private final class Forwarded implements Callback<Sent> {
        @Override
        public void onSuccess(Sent sent) {
            Sent.Receipt receipt = sent.receipts().get(0);
            endReceipt(beginReceipt().append(receipt.id()), receipt.queueId(), receipt.offset(), sent.broker());
        }

        @Override
        public void onRejected(RejectedException rejection) {
            problem(sends.shards().problem(rejection));
        }

        @Override
        public void onUnknown(String detail) {
            problem(sends.shards().unknownSend(detail));
        }
    }

    private void problem(Problem problem) {
        byte[] json = Json.bytes(problem);
        String head = "HTTP/1.1 " + HttpResponseStatus.valueOf(problem.status()) + HEADERS + Problem.MEDIA_TYPE
                + (problem.isRetriable() ? "\r\nretry-after: 1" : "")
                + "\r\ncontent-length: " + (json.length + 1) + "\r\n\r\n";
        ByteBuf response = ctx.alloc().directBuffer(head.length() + json.length + 1);
        response.writeCharSequence(head, StandardCharsets.US_ASCII);
        end(response.writeBytes(json).writeByte('\n'));
    }

    private void end(ByteBuf response) {
        if (record != null) {
            record.release();
            record = null;
        }
        handler.respond(ctx, response);
    }
}
