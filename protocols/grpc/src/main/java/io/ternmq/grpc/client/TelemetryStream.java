package io.ternmq.grpc.client;

import apache.rocketmq.v2.TelemetryCommand;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.ternmq.grpc.call.GrpcConnection;

/** The outbound side of a client's telemetry stream. Confined to the event loop, except for {@link #isOpen}. */
final class TelemetryStream {
    private final ServerCall<TelemetryCommand, TelemetryCommand> call;
    private final GrpcConnection connection;
    private long unreadBytes;
    private boolean wantsNext;
    private volatile boolean hasEnded;

    TelemetryStream(ServerCall<TelemetryCommand, TelemetryCommand> call, GrpcConnection connection) {
        this.call = call;
        this.connection = connection;
    }

    GrpcConnection connection() {
        return connection;
    }

    /** Callable from any thread. */
    boolean isOpen() {
        return !hasEnded && !call.isCancelled();
    }

    void begin() {
        call.sendHeaders(new Metadata());
        call.request(1);
    }

    /** Requests the client's next command once the stream is writable, because each command gets a response. */
    void requestNext() {
        if (call.isReady()) {
            call.request(1);
        } else {
            wantsNext = true;
        }
    }

    void onReady() {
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
            if (!call.isReady() && unreadBytes == 0) {
                unreadBytes = Math.max(1, command.getSerializedSize());
                connection.hold(unreadBytes);
            }
        }
    }

    void end(Status status) {
        if (isOpen()) {
            hasEnded = true;
            call.close(status, new Metadata());
        }
    }

    void onEnded() {
        hasEnded = true;
        release();
    }

    private void release() {
        if (unreadBytes > 0) {
            connection.release(unreadBytes);
            unreadBytes = 0;
        }
    }
}
