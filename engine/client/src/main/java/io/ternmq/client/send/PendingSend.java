package io.ternmq.client.send;

import io.ternmq.OutcomeUnknownException;
import io.ternmq.SendReceipt;
import io.ternmq.TernMQException;
import io.ternmq.client.wire.Request;
import io.ternmq.client.wire.RequestWriter;
import io.ternmq.client.wire.WireErrors;
import io.ternmq.engine.StaleRouteException;
import io.ternmq.protocol.remoting.BadFieldException;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.protocol.remoting.StoredOffset;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The request that sends one message. */
abstract class PendingSend extends Request {

    private final SendContext context;
    private final WireMessage encoded;

    PendingSend(SendContext context, WireMessage encoded) {
        this.context = context;
        this.encoded = encoded;
    }

    /** Called when the server has stored the message. */
    abstract void onStored(SendReceipt receipt, RemotingFrame response);

    /** Called when the send has failed or its outcome is unknown. */
    abstract void onFailure(TernMQException failure);

    final SendContext context() {
        return context;
    }

    @Override
    protected String description() {
        return "send to " + encoded.partition();
    }

    @Override
    protected final int heldBytes() {
        return encoded.heldBytes();
    }

    @Override
    protected final long timeoutMs() {
        return context.timeoutMs();
    }

    @Override
    protected final boolean isIdempotent() {
        return false;
    }

    @Override
    protected final Object orderedAfterKey() {
        return encoded.partition();
    }

    @Override
    protected void write(RequestWriter out) {
        SendFields.writeSingle(out, RequestCode.SEND_MESSAGE_V2, context, encoded);
    }

    @Override
    protected final void onResponse(@Nullable RemotingFrame response) {
        if (response != null) {
            if (response.code() == ResponseCode.SUCCESS) {
                accepted(response);
            } else {
                fail(toException(description(), response, context, encoded));
            }
        }
    }

    /** @throws BadFieldException if the response is malformed */
    SendReceipt receipt(RemotingFrame response) {
        return encoded.receipt(StoredOffset.of(response, 1).get(0), Optional.ofNullable(response.get("recallHandle")));
    }

    private void accepted(RemotingFrame response) {
        SendReceipt receipt;
        try {
            receipt = receipt(response);
        } catch (BadFieldException unreadable) {
            fail(new OutcomeUnknownException("cannot " + description() + ": malformed response", unreadable));
            return;
        }
        onStored(receipt, response);
    }

    @Override
    protected final void fail(TernMQException failure) {
        context.invalidateIfUnreachable(encoded.partition(), failure);
        onFailure(failure);
    }

    /** Maps an error response to an exception. Invalidates the route if the error suggests that it is stale. */
    static TernMQException toException(String what, RemotingFrame response, SendContext context, WireMessage encoded) {
        return switch (response.code()) {
            case ResponseCode.TOPIC_NOT_EXIST,
                    ResponseCode.NO_PERMISSION,
                    ResponseCode.INVALID_PARAMETER,
                    ResponseCode.SYSTEM_ERROR,
                    ResponseCode.SERVICE_NOT_AVAILABLE -> {
                context.routes().invalidate(encoded.partition().topic());
                yield WireErrors.changeFailed(what, response);
            }
            case ResponseCode.STALE_ROUTE -> {
                context.routes().invalidate(encoded.partition().topic());
                yield new StaleRouteException("cannot " + what + ": " + response.remark());
            }
            default -> WireErrors.rejected(what, response);
        };
    }
}
