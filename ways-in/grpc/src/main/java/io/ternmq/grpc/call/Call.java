package io.ternmq.grpc.call;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Status;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.ternmq.broker.account.Principal;
import io.ternmq.broker.claim.Connection;
import io.ternmq.broker.command.Command;
import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.request.Client;
import io.ternmq.broker.request.Completion;
import io.ternmq.broker.request.LoopReplies;
import io.ternmq.broker.request.MemoryLimit;
import io.ternmq.broker.traffic.ClientThrottles;
import io.ternmq.protocol.message.HostAddress;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One gRPC call and its response of one or more messages. Confined to the event loop; other threads get there through
 * {@link CallLoop#replies}.
 *
 * @param <R> the response type
 */
public final class Call<R> implements Client {
    private final ServerCall<?, R> call;
    private final CallConnection connection;
    private final ClientHeaders headers;
    private final Function<Status, R> ofStatus;
    private final @Nullable Deadline deadline = Context.current().getDeadline();
    private @Nullable Completion whenReady;
    private @Nullable Runnable whenLost;
    private @Nullable OutboundShare share;
    private @Nullable Connection member;
    private Principal principal = Principal.STRANGER;
    private boolean begun;
    private volatile boolean answered;

    Call(ServerCall<?, R> call, CallConnection connection, ClientHeaders headers, Function<Status, R> ofStatus) {
        this.call = call;
        this.connection = connection;
        this.headers = headers;
        this.ofStatus = ofStatus;
    }

    public CallConnection connection() {
        return connection;
    }

    public CallLoop loop() {
        return connection.loop();
    }

    public ClientHeaders headers() {
        return headers;
    }

    /** Returns the milliseconds until the call's deadline, or {@link Long#MAX_VALUE} if it has none. */
    public long remainingMs() {
        return deadline == null ? Long.MAX_VALUE : deadline.timeRemaining(TimeUnit.MILLISECONDS);
    }

    @Override
    public boolean isOpen() {
        return !call.isCancelled() && !answered;
    }

    @Override
    public boolean submit(Command command) {
        return loop().submit(command);
    }

    @Override
    public String id() {
        return headers.clientId();
    }

    @Override
    public Principal principal() {
        return principal;
    }

    /**
     * Authenticates the caller.
     *
     * @throws RefusedException if authentication fails
     */
    void identify() {
        principal = connection.principal(headers);
    }

    @Override
    public HostAddress address() {
        return connection.peer();
    }

    @Override
    public @Nullable Connection member() {
        return member;
    }

    /**
     * Sets the caller's group membership.
     *
     * @param newMember the client's telemetry session; null if it has none
     */
    public void isOf(@Nullable Connection newMember) {
        member = newMember;
    }

    @Override
    public void later(long delayMs, Completion step) {
        loop().later(delayMs, step::finish);
    }

    @Override
    public LoopReplies replies() {
        return loop().replies();
    }

    @Override
    public ClientThrottles throttles() {
        return connection.throttles();
    }

    @Override
    public MemoryLimit.Share memory() {
        return connection.memory();
    }

    @Override
    public void sent(int messages, long bytes, long nowMs) {
        throttles().sending().took(messages, bytes, nowMs);
    }

    /** Responds with a single message and ends the call. */
    public void answer(R response) {
        if (isOpen()) {
            write(response);
            end();
        }
    }

    /** Responds with only an OK status. */
    public void succeed() {
        answer(ofStatus.apply(Statuses.OK));
    }

    public void refuse(Code code, String reason) {
        answer(ofStatus.apply(Statuses.of(code, reason)));
    }

    public void refuse(CallRefused refused) {
        refuse(refused.code(), refused.reason());
    }

    public void refuse(RefusedException refused) {
        refuse(Statuses.code(refused.refusal()), refused.detail());
    }

    /** Responds with an internal error. The cause must have been logged. */
    public void fail() {
        refuse(Code.INTERNAL_SERVER_ERROR, "internal error");
    }

    /** Writes one message of a streaming response. Does nothing if the call has ended. */
    public void write(R response) {
        if (!isOpen()) {
            return;
        }
        if (!begun) {
            begun = true;
            call.sendHeaders(new Metadata());
        }
        call.sendMessage(response);
    }

    public void end() {
        end(io.grpc.Status.OK);
    }

    /** Ends the call with a transport-level gRPC status. */
    public void end(io.grpc.Status status) {
        if (isOpen()) {
            answered = true;
            call.close(status, new Metadata());
        }
    }

    @Override
    public boolean isReady() {
        return call.isReady();
    }

    /** Runs the work as soon as the call is writable; never after the call has ended. */
    @Override
    public void whenReady(Completion work) {
        if (call.isReady()) {
            work.finish();
        } else {
            whenReady = work;
        }
    }

    /** Runs the work if the call is cancelled before the client has read the response. */
    public void whenLost(Runnable work) {
        whenLost = work;
    }

    /** Charges the response's bytes to the connection until the client has read them. */
    public void holds(long bytes) {
        if (isOpen() && share == null) {
            share = new OutboundShare(connection, bytes);
        }
    }

    void ready() {
        Completion work = whenReady;
        if (work != null) {
            whenReady = null;
            work.finish();
        }
    }

    /** Called if the client cancels or disconnects before it has the whole response. */
    void lost() {
        ended();
        if (whenLost != null) {
            whenLost.run();
            whenLost = null;
        }
    }

    void ended() {
        answered = true;
        whenReady = null;
        if (share != null) {
            share.release();
            share = null;
        }
    }
}
