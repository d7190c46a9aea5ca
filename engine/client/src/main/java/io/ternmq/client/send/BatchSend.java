package io.ternmq.client.send;

import io.ternmq.OutcomeUnknownException;
import io.ternmq.TernMQException;
import io.ternmq.client.wire.Request;
import io.ternmq.client.wire.RequestWriter;
import io.ternmq.protocol.remoting.BadFieldException;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.StoredOffset;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Several sends to one partition, merged into one request. Each gets its own receipt; a failure applies to all. */
final class BatchSend extends Request {

    private final List<SingleSend> all;
    private final SingleSend first;
    private final int bytes;

    BatchSend(List<SingleSend> all, int bytes) {
        this.all = all;
        this.first = all.get(0);
        this.bytes = bytes;
    }

    @Override
    protected String description() {
        return "send " + all.size() + " messages to " + first.encoded().partition();
    }

    @Override
    protected int heldBytes() {
        int sum = 0;
        for (int i = 0; i < all.size(); i++) {
            sum += all.get(i).heldBytes();
        }
        return sum;
    }

    @Override
    protected int count() {
        return all.size();
    }

    @Override
    protected long timeoutMs() {
        return first.timeoutMs();
    }

    @Override
    protected boolean isIdempotent() {
        return false;
    }

    @Override
    protected void write(RequestWriter out) {
        SendFields.writeBatch(out, RequestCode.SEND_BATCH_MESSAGE, first.context(), first.encoded())
                .end(new BatchBodyWriter<>(all, SingleSend::encoded, bytes));
    }

    @Override
    protected void onResponse(@Nullable RemotingFrame response) {
        if (response == null) {
            return;
        }
        TernMQException rejection = PendingSend.toException(description(), response, first.context(), first.encoded());
        if (rejection != null) {
            fail(rejection);
            return;
        }
        List<StoredOffset> places;
        try {
            places = StoredOffset.of(response, all.size());
        } catch (BadFieldException unreadable) {
            fail(new OutcomeUnknownException("cannot " + description() + ": malformed response", unreadable));
            return;
        }
        for (int i = 0; i < all.size(); i++) {
            all.get(i).stored(places.get(i));
        }
    }

    @Override
    protected void fail(TernMQException failure) {
        for (int i = 0; i < all.size(); i++) {
            all.get(i).fail(failure);
        }
    }
}
