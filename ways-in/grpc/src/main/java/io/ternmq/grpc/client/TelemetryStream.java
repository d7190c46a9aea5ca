package io.ternmq.grpc.client;

import apache.rocketmq.v2.TelemetryCommand;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.ternmq.grpc.call.CallConnection;
import io.ternmq.grpc.call.OutboundShare;
import org.jspecify.annotations.Nullable;

/** The outbound side of a client's telemetry stream. Confined to the event loop, except for {@link #isOpen}. */
final class TelemetryStream {
    private final ServerCall<TelemetryCommand, TelemetryCommand> call;
    private final CallConnection connection;
    private @Nullable OutboundShare unread;
    private boolean wantsNext;
    private volatile boolean ended;

    TelemetryStream(ServerCall<TelemetryCommand, TelemetryCommand> call, CallConnection connection) {
        this.call = call;
        this.connection = connection;
    }

    CallConnection connection() {
        return connection;
    }

    /** Callable from any thread. */
    boolean isOpen() {
        return !ended && !call.isCancelled();
    }

    void begin() {
        call.sendHeaders(new Metadata());
        call.request(1);
    }

    /** Requests the client's next command once the stream is writable, because each command gets a response. */
    void next() {
        if (call.isReady()) {
            call.request(1);
        } else {
            wantsNext = true;
        }
    }

    /** Called when the stream becomes writable again. */
    void ready() {
        release();
        if (wantsNext) {
            wantsNext = false;
            call.request(1);
        }
    }

    boolean isReady() {
        return call.isReady();
    }

    /** Writes the command, or drops it if the stream has ended. */
    void write(TelemetryCommand command) {
        if (isOpen()) {
            call.sendMessage(command);
            if (!call.isReady() && unread == null) {
                unread = new OutboundShare(connection, command.getSerializedSize());
            }
        }
    }

    void end(Status status) {
        if (isOpen()) {
            ended = true;
            call.close(status, new Metadata());
        }
    }

    void ended() {
        ended = true;
        release();
    }

    private void release() {
        if (unread != null) {
            unread.release();
            unread = null;
        }
    }
}
