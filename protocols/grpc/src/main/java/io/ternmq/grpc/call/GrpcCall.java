package io.ternmq.grpc.call;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Status;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.node.Caller;
import io.ternmq.node.CallerLoop;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.limit.ClientThrottles;
import io.ternmq.protocol.limit.MemoryLimit;
import io.ternmq.protocol.member.DuplexConnection;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One gRPC call and its response of one or more messages. Confined to the event loop; other threads submit tasks to
 * that loop through {@link #callerLoop}.
 */
public final class GrpcCall<R> implements Caller {
    private final ServerCall<?, R> call;
    private final GrpcConnection connection;
    private final ClientHeaders headers;
    private final Function<Status, R> ofStatus;
    private final @Nullable Deadline deadline = Context.current().getDeadline();
    private @Nullable Runnable whenReady;
    private @Nullable Runnable whenCancelled;
    private long unreadBytes;
    private @Nullable DuplexConnection member;
    private Principal principal = Principal.UNAUTHENTICATED;
    private boolean headersSent;
    private volatile boolean completed;

    GrpcCall(ServerCall<?, R> call, GrpcConnection connection, ClientHeaders headers, Function<Status, R> ofStatus) {
        this.call = call;
        this.connection = connection;
        this.headers = headers;
        this.ofStatus = ofStatus;
    }

    public GrpcConnection connection() {
        return connection;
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
        return !call.isCancelled() && !completed;
    }

    @Override
    public CallerLoop callerLoop() {
        return connection.loop();
    }

    @Override
    public String id() {
        return headers.clientId();
    }

    @Override
    public Principal principal() {
        return principal;
    }

    /** @throws RejectedException if authentication fails */
    void authenticate() {
        principal = connection.authenticate(headers);
    }

    @Override
    public HostAddress address() {
        return connection.peer();
    }

    @Override
    public @Nullable DuplexConnection member() {
        return member;
    }

    /** @param newMember the client's telemetry session; null if it has none */
    public void setMember(@Nullable DuplexConnection newMember) {
        member = newMember;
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
    public void onSent(int messages, long bytes, long nowMs) {
        throttles().chargeSend(messages, bytes, nowMs);
        if (throttles().sendWaitMs(nowMs) > 0) {
            hit(LimitKind.CONNECTION_SEND_RATE);
        }
    }

    /** Reports that a limit has rejected or paused this client. */
    public void hit(LimitKind limit) {
        connection.hit(limit, id());
    }

    public void respond(R response) {
        if (isOpen()) {
            write(response);
            end();
        }
    }

    public void succeed() {
        respond(ofStatus.apply(Statuses.OK));
    }

    /**
     * Returns a callback for this call. On success it runs {@code done}, which must respond. On failure it sends an
     * error response.
     */
    public <T> Callback<T> then(Consumer<T> done) {
        return Callback.of(done, failure -> {
            if (failure.errorCode() == ErrorCode.OUTCOME_UNKNOWN) {
                fail();
            } else {
                reject(failure);
            }
        });
    }

    public void reject(Code code, String reason) {
        respond(ofStatus.apply(Statuses.of(code, reason)));
    }

    public void reject(CallRejectedException rejection) {
        if (rejection.code() == Code.MESSAGE_BODY_TOO_LARGE || rejection.code() == Code.MESSAGE_PROPERTIES_TOO_LARGE) {
            hit(LimitKind.MESSAGE_SIZE);
        }
        reject(rejection.code(), rejection.reason());
    }

    public void reject(RejectedException rejection) {
        reject(Statuses.code(rejection.errorCode()), rejection.detail());
    }

    /** Responds with an internal error. The cause must have been logged. */
    public void fail() {
        reject(Code.INTERNAL_SERVER_ERROR, "internal error");
    }

    /** Writes one message of a streaming response. Does nothing if the call has ended. */
    public void write(R response) {
        if (!isOpen()) {
            return;
        }
        if (!headersSent) {
            headersSent = true;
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
            completed = true;
            call.close(status, new Metadata());
        }
    }

    @Override
    public boolean isReady() {
        return call.isReady();
    }

    /** Runs the work as soon as the call is writable; never after the call has ended. */
    @Override
    public void whenReady(Runnable work) {
        if (call.isReady()) {
            work.run();
        } else {
            whenReady = work;
        }
    }

    /** Runs the work if the call is cancelled before the client has read the response. */
    public void whenCancelled(Runnable work) {
        whenCancelled = work;
    }

    /** Charges the response's bytes to the connection until the client has read them. */
    public void chargeResponse(long bytes) {
        if (isOpen() && unreadBytes == 0) {
            unreadBytes = Math.max(1, bytes);
            connection.hold(unreadBytes);
        }
    }

    void onReady() {
        Runnable work = whenReady;
        if (work != null) {
            whenReady = null;
            work.run();
        }
    }

    /** Called if the client cancels or disconnects before it has the whole response. */
    void onCancelled() {
        onEnded();
        if (whenCancelled != null) {
            whenCancelled.run();
            whenCancelled = null;
        }
    }

    void onEnded() {
        completed = true;
        whenReady = null;
        if (unreadBytes > 0) {
            connection.release(unreadBytes);
            unreadBytes = 0;
        }
    }
}
