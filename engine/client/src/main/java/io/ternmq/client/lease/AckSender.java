package io.ternmq.client.lease;

import io.ternmq.ClosedException;
import io.ternmq.TernMQException;
import io.ternmq.client.wire.ServerConnection;
import io.ternmq.engine.GroupMember.AckListener;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Sends one member's acknowledgements, as many as possible in each request. While the member's handlers are fast,
 * acknowledgements wait briefly so that they are written to the socket together with the member's next receive request.
 * Thread-safe.
 */
final class AckSender {
    /** The longest time that acknowledgements wait for the member's next receive request. */
    private static final Duration DELAY_MAX = Duration.ofMillis(10);

    private final PopContext context;

    /** The latest request for each broker. Further acknowledgements are added to that request until it is written. */
    private final Map<String, AckCall> latest = new ConcurrentHashMap<>();

    private volatile boolean delays;

    AckSender(PopContext context) {
        this.context = context;
    }

    void ack(PopHandle handle, long offset, AckListener listener) {
        AckCall call = handle.ackCall();
        if (call == null || !BatchAckBody.fits(handle, offset) || !call.join(handle, offset, listener)) {
            route(handle, offset, listener);
        }
    }

    /** Looks up the broker's connection, which changes after a leader election. */
    private void route(PopHandle handle, long offset, AckListener listener) {
        String broker = handle.receipt().broker();
        ServerConnection serverConnection;
        try {
            serverConnection = context.routes().connection(broker);
        } catch (TernMQException unreachable) {
            listener.onAckFailed(unreachable);
            return;
        }
        boolean mayBatch = BatchAckBody.fits(handle, offset);
        AckCall call = mayBatch ? latest.get(broker) : null;
        if (call == null || !call.isFor(serverConnection) || !call.join(handle, offset, listener)) {
            call = new AckCall(context, serverConnection, handle, offset, listener, mayBatch);
            start(broker, call);
        }
        if (mayBatch) {
            handle.ackCall(call);
        }
    }

    private void start(String broker, AckCall call) {
        AckCall earlier = call.mayBatch() ? latest.put(broker, call) : null;
        if (earlier != null) {
            earlier.submit();
        }
        // Read 'delays' only after the put. A concurrent flush then either finds this call in the map, or has already
        // updated 'delays'.
        if (!delays || !call.mayBatch()) {
            call.submit();
            return;
        }
        try {
            Runnable _ = context.connections().schedule(DELAY_MAX, call::submit);
        } catch (ClosedException closed) {
            call.submit(); // fails the call, because the client is closed
        }
    }

    /**
     * Submits the waiting acknowledgements.
     *
     * @param delaysNext whether later ones wait for the next flush
     */
    void flush(boolean delaysNext) {
        delays = delaysNext;
        for (AckCall call : latest.values()) {
            call.submit();
        }
    }
}
