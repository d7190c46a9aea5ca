package io.ternmq.remoting.connection;

import io.ternmq.protocol.remoting.RemotingFrame;
import java.util.List;
import org.agrona.collections.Int2ObjectHashMap;

/** The server-to-client requests of one connection that await a response. Confined to the event loop. */
final class PendingCalls {
    private static final int COUNT_MAX = 256;

    private final Int2ObjectHashMap<ClientCall.Outcome> outcomes = new Int2ObjectHashMap<>();
    private int lastOpaque;

    int nextOpaque() {
        return ++lastOpaque & Integer.MAX_VALUE;
    }

    /** Registers a call. Returns false if too many are pending. */
    boolean expect(int opaque, ClientCall.Outcome outcome) {
        if (outcomes.size() >= COUNT_MAX) {
            return false;
        }
        outcomes.put(opaque, outcome);
        return true;
    }

    /** Completes a call. A response to an unknown or timed-out call is ignored. */
    void answered(RemotingFrame answer) {
        ClientCall.Outcome outcome = outcomes.remove(answer.opaque());
        if (outcome != null) {
            outcome.ended(answer);
        }
    }

    void giveUp(int opaque) {
        ClientCall.Outcome outcome = outcomes.remove(opaque);
        if (outcome != null) {
            outcome.ended(null);
        }
    }

    void giveUpAll() {
        for (Integer opaque : List.copyOf(outcomes.keySet())) {
            giveUp(opaque);
        }
    }
}
