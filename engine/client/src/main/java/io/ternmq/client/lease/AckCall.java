package io.ternmq.client.lease;

import io.ternmq.LeaseLostException;
import io.ternmq.TernMQException;
import io.ternmq.client.wire.Request;
import io.ternmq.client.wire.RequestBatcher;
import io.ternmq.client.wire.RequestWriter;
import io.ternmq.client.wire.ServerConnection;
import io.ternmq.client.wire.WireErrors;
import io.ternmq.engine.GroupMember.AckListener;
import io.ternmq.protocol.remoting.ReceiptHandle;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.ResponseCode;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The request that acknowledges messages of one group at one broker. It lingers in the connection while an
 * earlier one is in flight. Until it is written, any thread may {@link #join} it.
 */
final class AckCall extends Request implements RequestBatcher {
    private static final int HELD_BYTES = 256;

    /** Half the limit of a TernMQ server. */
    static final int COUNT_MAX = 4_096;

    private final PopContext context;
    private final ServerConnection serverConnection;
    private final boolean mayBatch;
    private final String firstTopic;

    private final AtomicBoolean submitted = new AtomicBoolean();

    private final AtomicReference<PendingAck> joined;

    /** A sentinel that marks the request as full, so that nothing joins it. */
    private final PendingAck seal;

    private @Nullable PendingAck sealed;

    AckCall(PopContext context, ServerConnection serverConnection, PendingAck first, boolean mayBatch) {
        this.context = context;
        this.serverConnection = serverConnection;
        this.mayBatch = mayBatch;
        this.firstTopic = first.handle().topic();
        this.joined = new AtomicReference<>(first);
        this.seal = new PendingAck(first.handle(), 0, failure -> {}, null, Integer.MAX_VALUE);
    }

    boolean mayBatch() {
        return mayBatch;
    }

    /** Submits the request, unless that has been done. */
    void submit() {
        if (!submitted.getAndSet(true)) {
            serverConnection.submit(this);
        }
    }

    /** Adds an acknowledgement. Returns false if it needs another request. */
    boolean join(ServerConnection target, PopHandle handle, long offset, AckListener listener) {
        if (target != serverConnection) {
            return false;
        }
        while (true) {
            PendingAck last = Objects.requireNonNull(joined.get());
            if (last.count() >= COUNT_MAX) {
                return false;
            }
            if (joined.compareAndSet(last, new PendingAck(handle, offset, listener, last, last.count() + 1))) {
                return true;
            }
        }
    }

    /** Closes the request to further acknowledgements. */
    private @Nullable PendingAck seal() {
        PendingAck last = joined.getAndSet(seal);
        if (last.count() <= COUNT_MAX) {
            sealed = last;
        }
        return sealed;
    }

    /** Removes and returns the acknowledgements, so that a finished request keeps no message on the heap. */
    private @Nullable PendingAck finish() {
        PendingAck last = seal();
        sealed = null;
        return last;
    }

    @Override
    protected String description() {
        return "acknowledge a message of " + firstTopic;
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
        return mayBatch ? this : null;
    }

    @Override
    protected RequestBatcher newBatch() {
        return this;
    }

    @Override
    public boolean add(Request request) {
        return false; // no other request has this batch key
    }

    @Override
    public boolean mayLinger() {
        return true;
    }

    @Override
    public Request close() {
        return this;
    }

    @Override
    protected void write(RequestWriter out) {
        PendingAck acks = Objects.requireNonNull(seal());
        if (acks.count() > 1) {
            out.begin(RequestCode.BATCH_ACK_MESSAGE).end(BatchAckBody.encode(context.group(), acks));
            return;
        }
        ReceiptHandle handle = acks.handle().receiptAt(acks.offset());
        out.begin(RequestCode.ACK_MESSAGE)
                .field("consumerGroup", context.group())
                .field("topic", RetryTopics.realTopic(handle.mark(), firstTopic, context.group()))
                .field("queueId", handle.queueId())
                .field("extraInfo", handle.encode())
                .field("offset", handle.offset())
                .field("bname", handle.broker())
                .end();
    }

    @Override
    protected void onResponse(@Nullable RemotingFrame response) {
        if (response == null || response.code() == ResponseCode.SUCCESS) {
            for (PendingAck ack = finish(); ack != null; ack = ack.previous()) {
                ack.listener().onAcknowledged();
            }
        } else if (sealed == null || sealed.count() == 1) {
            fail(toException(description(), response));
        } else {
            // A lease may still be valid even if others in the batch have expired.
            for (PendingAck ack = finish(); ack != null; ack = ack.previous()) {
                new AckCall(
                                context,
                                serverConnection,
                                new PendingAck(ack.handle(), ack.offset(), ack.listener()),
                                false)
                        .submit();
            }
        }
    }

    static TernMQException toException(String what, RemotingFrame response) {
        return response.code() == ResponseCode.NO_MESSAGE
                ? new LeaseLostException("cannot " + what + ": " + response.remark())
                : WireErrors.rejected(what, response);
    }

    @Override
    protected void fail(TernMQException failure) {
        for (PendingAck ack = finish(); ack != null; ack = ack.previous()) {
            ack.listener().onAckFailed(failure);
        }
    }
}
