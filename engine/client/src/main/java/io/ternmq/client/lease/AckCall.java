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
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The request that acknowledges messages of one group at one broker. The connection holds it back while an earlier such
 * request is in flight. Until it is written, any thread may add acknowledgements with {@link #join}.
 */
final class AckCall extends Request implements RequestBatcher {
    private static final int HELD_BYTES = 256;

    /** The maximum number of acknowledgements per request, which is half of what a TernMQ server accepts. */
    static final int COUNT_MAX = 4_096;

    private final PopContext context;
    private final ServerConnection serverConnection;
    private final boolean mayBatch;
    private final String firstTopic;

    private final AtomicBoolean submitted = new AtomicBoolean();

    /**
     * The acknowledgements to send. Replaced when the request finishes, so that a finished request references no
     * messages.
     */
    private PendingAcks acks = new PendingAcks();

    private boolean sealed;

    AckCall(
            PopContext context,
            ServerConnection serverConnection,
            PopHandle handle,
            long offset,
            AckListener listener,
            boolean mayBatch) {
        this.context = context;
        this.serverConnection = serverConnection;
        this.mayBatch = mayBatch;
        this.firstTopic = handle.topic();
        acks.add(handle, offset, listener);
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

    boolean isFor(ServerConnection target) {
        return target == serverConnection;
    }

    /** Adds an acknowledgement. Returns false if it needs another request. */
    synchronized boolean join(PopHandle handle, long offset, AckListener listener) {
        if (sealed || acks.count() == COUNT_MAX) {
            return false;
        }
        acks.add(handle, offset, listener);
        return true;
    }

    /** Closes the request to further acknowledgements. */
    private synchronized PendingAcks seal() {
        sealed = true;
        return acks;
    }

    /** Removes and returns the acknowledgements. */
    private synchronized PendingAcks finish() {
        PendingAcks all = seal();
        acks = new PendingAcks();
        return all;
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
    protected boolean isChange() {
        return true;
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
        PendingAcks all = seal();
        if (all.count() > 1) {
            out.begin(RequestCode.BATCH_ACK_MESSAGE).end(BatchAckBody.encode(context.group(), all));
            return;
        }
        ReceiptHandle handle = all.handle(0).receiptAt(all.offset(0));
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
            PendingAcks all = finish();
            for (int i = 0; i < all.count(); i++) {
                all.listener(i).onAcknowledged();
            }
        } else if (seal().count() == 1) {
            fail(toException(description(), response));
        } else {
            // The batch failed, but some of its leases may still be valid. Send each acknowledgement separately.
            PendingAcks all = finish();
            for (int i = 0; i < all.count(); i++) {
                new AckCall(context, serverConnection, all.handle(i), all.offset(i), all.listener(i), false).submit();
            }
        }
    }

    static TernMQException toException(String what, RemotingFrame response) {
        return response.code() == ResponseCode.NO_MESSAGE
                ? new LeaseLostException("cannot " + what + ": " + response.remark())
                : WireErrors.changeFailed(what, response);
    }

    @Override
    protected void fail(TernMQException failure) {
        PendingAcks all = finish();
        for (int i = 0; i < all.count(); i++) {
            all.listener(i).onAckFailed(failure);
        }
    }
}
