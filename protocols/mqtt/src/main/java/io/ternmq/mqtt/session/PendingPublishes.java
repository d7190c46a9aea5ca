package io.ternmq.mqtt.session;

import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.RejectedException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One client's QoS 2 messages that are being stored. If the client reconnects and resends a message that is still
 * being stored, the message is stored only once and both connections get the result. Confined to the MQTT event loop.
 */
final class PendingPublishes {
    private final Map<Integer, List<Callback<Boolean>>> waiting = new HashMap<>();

    /**
     * Returns a callback that completes all waiters for this packet id, or null if the message is already being
     * stored.
     */
    @Nullable
    Callback<Boolean> begin(int packetId, Callback<Boolean> callback) {
        List<Callback<Boolean>> known = waiting.get(packetId);
        if (known != null) {
            known.add(callback);
            return null;
        }
        waiting.put(packetId, new ArrayList<>(List.of(callback)));
        return new Callback<>() {
            @Override
            public void onSuccess(Boolean result) {
                end(packetId, each -> each.onSuccess(result));
            }

            @Override
            public void onRejected(RejectedException rejection) {
                end(packetId, each -> each.onRejected(rejection));
            }

            @Override
            public void onUnknown(String detail) {
                end(packetId, each -> each.onUnknown(detail));
            }
        };
    }

    private void end(int packetId, Consumer<Callback<Boolean>> outcome) {
        List<Callback<Boolean>> all = waiting.remove(packetId);
        if (all != null) {
            all.forEach(outcome);
        }
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }
}
