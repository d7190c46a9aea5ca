package io.ternmq.client.lease;

import io.ternmq.LeaseLostException;
import io.ternmq.TernMQException;
import io.ternmq.client.wire.Request;
import io.ternmq.client.wire.RequestBatcher;
import io.ternmq.client.wire.RequestWriter;
import io.ternmq.client.wire.ServerConnection;
import io.ternmq.client.wire.WireErrors;
import io.ternmq.protocol.remoting.ReceiptHandle;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.ResponseCode;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The request that acknowledges one message. */
final class AckCall extends Request {

    private static final int HELD_BYTES = 256;

    private final PopContext context;
    private final String topic;
    private final ReceiptHandle handle;
    private final ServerConnection serverConnection;
    private final CompletableFuture<Void> result;
    private final boolean alone;

    AckCall(PopContext context, String topic, ReceiptHandle handle, ServerConnection serverConnection) {
        this(context, topic, handle, serverConnection, new CompletableFuture<>(), false);
    }

    private AckCall(
            PopContext context,
            String topic,
            ReceiptHandle handle,
            ServerConnection serverConnection,
            CompletableFuture<Void> result,
            boolean alone) {
        this.context = context;
        this.topic = topic;
        this.handle = handle;
        this.serverConnection = serverConnection;
        this.result = result;
        this.alone = alone;
    }

    /** A batch contains acknowledgements of one group and one broker only. */
    private record Key(String group, String broker) {}

    PopContext context() {
        return context;
    }

    String topic() {
        return topic;
    }

    ReceiptHandle handle() {
        return handle;
    }

    CompletableFuture<Void> result() {
        return result;
    }

    /**
     * Resends this acknowledgement on its own after the broker rejected its batch. The lease may still be valid even
     * if other leases in the batch have expired.
     */
    void submitAlone() {
        serverConnection.submit(new AckCall(context, topic, handle, serverConnection, result, true));
    }

    @SuppressWarnings("NullAway") // null is the only value of Void
    void complete() {
        result.complete(null);
    }

    @Override
    protected String description() {
        return "acknowledge a message of " + topic;
    }

    @Override
    protected int heldBytes() {
        return HELD_BYTES;
    }

    @Override
    protected long timeoutMs() {
        return context.timeoutMs();
    }

    @Override
    protected @Nullable Object batchKey() {
        return alone ? null : new Key(context.group(), handle.broker());
    }

    @Override
    protected RequestBatcher newBatch() {
        return new AckBatcher(this);
    }

    @Override
    protected void write(RequestWriter out) {
        out.begin(RequestCode.ACK_MESSAGE)
                .field("consumerGroup", context.group())
                .field("topic", RetryTopics.realTopic(handle.mark(), topic, context.group()))
                .field("queueId", handle.queueId())
                .field("extraInfo", handle.encode())
                .field("offset", handle.offset())
                .field("bname", handle.broker())
                .end();
    }

    @Override
    protected void onResponse(@Nullable RemotingFrame response) {
        if (response == null || response.code() == ResponseCode.SUCCESS) {
            complete();
        } else {
            fail(toException(description(), response));
        }
    }

    static TernMQException toException(String what, RemotingFrame response) {
        return response.code() == ResponseCode.NO_MESSAGE
                ? new LeaseLostException("cannot " + what + ": " + response.remark())
                : WireErrors.rejected(what, response);
    }

    @Override
    protected void fail(TernMQException failure) {
        result.completeExceptionally(failure);
    }
}
