package io.ternmq.client.send;

import io.ternmq.OutcomeUnknownException;
import io.ternmq.Partition;
import io.ternmq.SendReceipt;
import io.ternmq.TernMQException;
import io.ternmq.client.wire.Request;
import io.ternmq.client.wire.RequestWriter;
import io.ternmq.client.wire.ServerConnection;
import io.ternmq.engine.ListTooLargeException;
import io.ternmq.protocol.remoting.BadFieldException;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.protocol.remoting.SendRequest;
import io.ternmq.protocol.remoting.StoredOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The request for a batch that the application sent explicitly. The server stores the batch atomically. */
final class AtomicBatchSend extends Request {

    private final SendContext context;
    private final BatchRequests requests;
    private final ServerConnection connection;
    private final List<WireMessage> messages;
    private final WireMessage first;
    private final BatchBodyWriter body;
    private final CompletableFuture<List<SendReceipt>> result = new CompletableFuture<>();

    /** @param hasBornTimes whether each message keeps its own timestamp, rather than get that of the first */
    AtomicBatchSend(
            BatchRequests requests, ServerConnection connection, List<WireMessage> messages, boolean hasBornTimes) {
        this.context = requests.context();
        this.requests = requests;
        this.connection = connection;
        this.messages = messages;
        this.first = messages.get(0);
        this.body = new BatchBodyWriter(messages, hasBornTimes);
    }

    /** Has no receipts if the batch spans partitions, and the server has rejected that. */
    CompletableFuture<List<SendReceipt>> result() {
        return result;
    }

    int bytes() {
        return body.length();
    }

    @Override
    protected String description() {
        return "send a batch of " + messages.size() + " to " + first.partition();
    }

    @Override
    protected int heldBytes() {
        return body.length();
    }

    @Override
    protected long timeoutMs() {
        return context.timeoutMs();
    }

    @Override
    protected boolean isIdempotent() {
        return false;
    }

    @Override
    protected Object orderedAfterKey() {
        return first.partition();
    }

    @Override
    protected List<?> alsoOrderedAfter() {
        return spansPartitions() ? partitions() : List.of();
    }

    List<Partition> partitions() {
        return spansPartitions()
                ? messages.stream().map(WireMessage::partition).distinct().toList()
                : List.of(first.partition());
    }

    private boolean spansPartitions() {
        return !first.partition().equals(messages.get(messages.size() - 1).partition());
    }

    @Override
    protected void write(RequestWriter out) {
        if (spansPartitions()) {
            SendFields.writeAcross(out, RequestCode.SEND_BATCH_MESSAGE, context, messages);
        } else {
            requests.write(out, connection, first, body);
        }
    }

    @Override
    protected void onResponse(@Nullable RemotingFrame response) {
        if (response == null) {
            return;
        }
        if (spansPartitions()
                && response.code() != ResponseCode.SUCCESS
                && String.valueOf(response.remark()).contains(Integer.toString(SendRequest.SEVERAL_QUEUES))) {
            result.complete(List.of());
            return;
        }
        BatchRequests.onResponse(connection, response);
        if (response.code() == ResponseCode.SUCCESS) {
            try {
                result.complete(receipts(StoredOffset.of(response, messages.size())));
            } catch (BadFieldException unreadable) {
                fail(new OutcomeUnknownException("cannot " + description() + ": malformed response", unreadable));
            }
        } else if (response.code() == ResponseCode.MESSAGE_ILLEGAL
                && ListTooLargeException.isMeantBy(String.valueOf(response.remark()))) {
            fail(new ListTooLargeException("cannot " + description() + ": " + response.remark()));
        } else {
            fail(PendingSend.toException(description(), response, context, first));
        }
    }

    private List<SendReceipt> receipts(List<StoredOffset> places) {
        List<SendReceipt> receipts = new ArrayList<>(messages.size());
        for (int i = 0; i < messages.size(); i++) {
            StoredOffset place = places.get(i);
            receipts.add(messages.get(i).receipt(place, Optional.empty()));
        }
        return receipts;
    }

    @Override
    protected void fail(TernMQException failure) {
        context.invalidateIfUnreachable(first.partition(), failure);
        result.completeExceptionally(failure);
    }
}
