package io.ternmq.client.send;

import io.ternmq.OutcomeUnknownException;
import io.ternmq.SendReceipt;
import io.ternmq.TernMQException;
import io.ternmq.protocol.message.MalformedMessageException;
import io.ternmq.protocol.message.OffsetMessageId;
import io.ternmq.protocol.message.SysFlag;
import io.ternmq.protocol.remoting.BadFieldException;
import io.ternmq.protocol.remoting.RemotingFrame;
import java.util.concurrent.CompletableFuture;

/** Sends a half message. */
final class HalfSend extends PendingSend {

    private final CompletableFuture<PreparedMessage> result = new CompletableFuture<>();

    HalfSend(SendContext context, WireMessage encoded) {
        super(context, encoded.withSysFlag(SysFlag.TRANSACTION_PREPARED));
    }

    CompletableFuture<PreparedMessage> result() {
        return result;
    }

    @Override
    void onStored(SendReceipt receipt, RemotingFrame response) {
        try {
            long position =
                    OffsetMessageId.decode(response.getRequired("msgId")).position();
            String transactionId = response.get("transactionId");
            result.complete(new PreparedMessage(
                    receipt, context().producerGroup(), position, transactionId == null ? "" : transactionId));
        } catch (MalformedMessageException | BadFieldException unreadable) {
            fail(new OutcomeUnknownException("cannot " + description() + ": malformed response", unreadable));
        }
    }

    @Override
    void onFailure(TernMQException failure) {
        result.completeExceptionally(failure);
    }
}
