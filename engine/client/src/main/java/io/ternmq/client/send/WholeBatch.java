package io.ternmq.client.send;

import io.ternmq.OutcomeUnknownException;
import io.ternmq.Partition;
import io.ternmq.SendReceipt;
import io.ternmq.TernMQException;
import io.ternmq.client.wire.Request;
import io.ternmq.client.wire.RequestWriter;
import io.ternmq.protocol.remoting.BadFieldException;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.StoredPlace;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A batch sent explicitly by the application, which is stored atomically. */
final class WholeBatch extends Request {

    private final SendTerms terms;
    private final List<Draft> drafts;
    private final Draft first;
    private final int bytes;
    private final CompletableFuture<List<SendReceipt>> result = new CompletableFuture<>();

    WholeBatch(SendTerms terms, List<Draft> drafts) {
        this.terms = terms;
        this.drafts = drafts;
        this.first = drafts.get(0);
        this.bytes = drafts.stream().mapToInt(Draft::batchedBytes).sum();
    }

    CompletableFuture<List<SendReceipt>> result() {
        return result;
    }

    int bytes() {
        return bytes;
    }

    @Override
    protected String what() {
        return "send a batch of " + drafts.size() + " to " + first.partition();
    }

    @Override
    protected int heldBytes() {
        return bytes;
    }

    @Override
    protected long timeoutMs() {
        return terms.timeoutMs();
    }

    @Override
    protected boolean isRepeatable() {
        return false;
    }

    @Override
    protected Object comesBehind() {
        return first.partition();
    }

    @Override
    protected void write(RequestWriter out) {
        SendFields.writeBatch(out, RequestCode.SEND_BATCH_MESSAGE, terms, first)
                .end(new BatchBodyWriter<>(drafts, draft -> draft, bytes));
    }

    @Override
    protected void answered(@Nullable RemotingFrame answer) {
        if (answer == null) {
            return;
        }
        TernMQException refusal = Send.refusal(what(), answer, terms, first);
        if (refusal == null) {
            try {
                result.complete(receipts(StoredPlace.of(answer, drafts.size())));
            } catch (BadFieldException unreadable) {
                failed(new OutcomeUnknownException("cannot " + what() + ": malformed response", unreadable));
            }
        } else {
            failed(refusal);
        }
    }

    private List<SendReceipt> receipts(List<StoredPlace> places) {
        List<SendReceipt> receipts = new ArrayList<>(drafts.size());
        for (int i = 0; i < drafts.size(); i++) {
            StoredPlace place = places.get(i);
            Partition asked = first.partition();
            Partition partition = new Partition(asked.topic(), asked.broker(), place.queueId());
            receipts.add(new SendReceipt(drafts.get(i).id(), partition, place.offset(), Optional.empty()));
        }
        return receipts;
    }

    @Override
    protected void failed(TernMQException failure) {
        terms.doubtRoute(first.partition(), failure);
        result.completeExceptionally(failure);
    }
}
