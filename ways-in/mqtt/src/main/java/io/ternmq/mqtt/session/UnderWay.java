package io.ternmq.mqtt.session;

import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.request.Answer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One client's QoS 2 messages that are being stored. If the client reconnects and resends one in the meantime, it is
 * stored once and both connections get the result. Confined to the MQTT event loop.
 */
final class UnderWay {
    private final Map<Integer, List<Answer<Boolean>>> waiting = new HashMap<>();

    /**
     * Returns a callback that completes all waiters for this packet id, or null if the message is already being
     * stored.
     */
    @Nullable
    Answer<Boolean> begin(int packetId, Answer<Boolean> answer) {
        List<Answer<Boolean>> known = waiting.get(packetId);
        if (known != null) {
            known.add(answer);
            return null;
        }
        waiting.put(packetId, new ArrayList<>(List.of(answer)));
        return new Answer<>() {
            @Override
            public void done(Boolean result) {
                end(packetId, each -> each.done(result));
            }

            @Override
            public void refused(RefusedException why) {
                end(packetId, each -> each.refused(why));
            }

            @Override
            public void unknown(String detail) {
                end(packetId, each -> each.unknown(detail));
            }
        };
    }

    private void end(int packetId, Consumer<Answer<Boolean>> outcome) {
        List<Answer<Boolean>> all = waiting.remove(packetId);
        if (all != null) {
            all.forEach(outcome);
        }
    }
}
