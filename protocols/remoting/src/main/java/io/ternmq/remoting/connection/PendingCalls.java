package io.ternmq.remoting.connection;

import io.ternmq.protocol.remoting.RemotingFrame;
import java.util.List;
import org.agrona.collections.Int2ObjectHashMap;

/** The server-to-client requests of one connection that await a response. Confined to the event loop. */
final class PendingCalls {
    private static final int COUNT_MAX = 256;

    /** Limits the request id (opaque) to 26 bits, so that a gateway can add the shard number. */
    private static final int OPAQUE_MASK = (1 << 26) - 1;

    private final Int2ObjectHashMap<ClientCall.ResponseListener> listeners = new Int2ObjectHashMap<>();
    private int lastOpaque;

    int nextOpaque() {
        return ++lastOpaque & OPAQUE_MASK;
    }

    /** Registers a call. Returns false if too many are pending. */
    boolean register(int opaque, ClientCall.ResponseListener listener) {
        if (listeners.size() >= COUNT_MAX) {
            return false;
        }
        listeners.put(opaque, listener);
        return true;
    }

    /** Completes a call. A response to an unknown or timed-out call is ignored. */
    void onResponse(RemotingFrame response) {
        ClientCall.ResponseListener listener = listeners.remove(response.opaque());
        if (listener != null) {
            listener.onComplete(response);
        }
    }

    void fail(int opaque) {
        ClientCall.ResponseListener listener = listeners.remove(opaque);
        if (listener != null) {
            listener.onComplete(null);
        }
    }

    void failAll() {
        for (Integer opaque : List.copyOf(listeners.keySet())) {
            fail(opaque);
        }
    }
}
