package io.ternmq.client.send;

import io.ternmq.OutcomeUnknownException;
import io.ternmq.SendReceipt;
import io.ternmq.TernMQException;
import io.ternmq.UnsupportedException;
import io.ternmq.client.wire.Request;
import io.ternmq.client.wire.RequestWriter;
import io.ternmq.client.wire.WireErrors;
import io.ternmq.engine.OutgoingMessage;
import io.ternmq.engine.StaleRouteException;
import io.ternmq.protocol.message.MalformedMessageException;
import io.ternmq.protocol.remoting.BadFieldException;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.protocol.remoting.StoredOffset;
import io.ternmq.protocol.send.JobOutcome;
import io.ternmq.protocol.send.JobRequest;
import io.ternmq.protocol.send.SendOptions;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The request that sends one message of any kind. Any broker of a topic passes a keyed job on to the one of its key. */
final class PendingSend<T> extends Request {
    private static final Logger LOG = LoggerFactory.getLogger(PendingSend.class);

    final CompletableFuture<T> result = new CompletableFuture<>();
    private final SendContext context;
    private final WireMessage encoded;
    private final SendOptions options;
    private final BiFunction<SendReceipt, RemotingFrame, T> toResult;
    private boolean isOneWay;

    PendingSend(
            SendContext context,
            WireMessage encoded,
            SendOptions options,
            BiFunction<SendReceipt, RemotingFrame, T> toResult) {
        this.context = context;
        this.encoded = encoded;
        this.options = options;
        this.toResult = toResult;
    }

    /** Returns a send without a response. */
    static PendingSend<SendReceipt> oneWay(SendContext context, WireMessage encoded) {
        var send = new PendingSend<SendReceipt>(context, encoded, SendOptions.NONE, (receipt, response) -> receipt);
        send.isOneWay = true;
        var _ = send.result.whenComplete((none, failure) -> LOG.debug("Dropped a one-way message", failure));
        return send;
    }

    @Override
    protected boolean isOneWay() {
        return isOneWay;
    }

    @Override
    protected String description() {
        JobRequest job = options.job();
        return job == null
                ? "send to " + encoded.partition()
                : (job.isCancel() ? "cancel" : "send") + " the job '" + job.key() + "' of "
                        + encoded.partition().topic();
    }

    @Override
    protected int heldBytes() {
        return encoded.heldBytes();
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
        return encoded.partition();
    }

    @Override
    protected void write(RequestWriter out) {
        SendFields.writeSingle(out, context, encoded, options);
    }

    @Override
    protected void onResponse(@Nullable RemotingFrame response) {
        if (response != null) {
            if (response.code() == ResponseCode.SUCCESS) {
                accepted(response);
            } else {
                fail(toException(description(), response, context, encoded));
            }
        }
    }

    private SendReceipt receipt(RemotingFrame response) {
        if (options.job() == null) {
            return encoded.receipt(
                    StoredOffset.of(response, 1).get(0), Optional.ofNullable(response.get("recallHandle")));
        }
        String name = response.getRequired("outcome");
        JobOutcome outcome = Stream.of(JobOutcome.values())
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new BadFieldException("outcome", name, "the outcome of a keyed job"));
        return OutgoingMessage.jobReceipt(encoded.id(), encoded.partition().topic(), outcome);
    }

    private void accepted(RemotingFrame response) {
        try {
            result.complete(toResult.apply(receipt(response), response));
        } catch (BadFieldException | MalformedMessageException unreadable) {
            fail(new OutcomeUnknownException("cannot " + description() + ": malformed response", unreadable));
        }
    }

    @Override
    protected void fail(TernMQException failure) {
        context.invalidateIfUnreachable(encoded.partition(), failure);
        result.completeExceptionally(
                options.job() != null && failure instanceof UnsupportedException
                        ? new UnsupportedException(
                                "cannot " + description()
                                        + ": the server has no keyed jobs (expected: TernMQ 0.4 or newer)",
                                failure)
                        : failure);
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
