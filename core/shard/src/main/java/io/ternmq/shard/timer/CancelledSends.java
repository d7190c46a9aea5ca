package io.ternmq.shard.timer;

import io.ternmq.protocol.message.MessageRecord;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Shuts out the earlier {@linkplain SendAttempt attempts} of a cancelled send that are still on their way. It need not be
 * durable, because their connections end with the leader. Thread-safe.
 */
public final class CancelledSends {
    private static final int COUNT_MAX = 8_192;

    private final Map<Long, SendAttempt> byId = new LinkedHashMap<>();

    public synchronized void add(SendAttempt cancelled) {
        long id = SendAttempt.indexHash(cancelled.topic(), cancelled.uniqueKey());
        byId.remove(id);
        byId.put(id, new SendAttempt("", "", 0, cancelled.content(), cancelled.bornMs())); // names can be long
        if (byId.size() > COUNT_MAX) {
            byId.remove(byId.keySet().iterator().next());
        }
    }

    /** @param id the message's {@link SendAttempt#indexHash} */
    public boolean shutsOut(long id, String topic, MessageRecord message) {
        SendAttempt cancelled = get(id);
        return cancelled != null
                && message.bornTimestamp() < cancelled.bornMs()
                && SendAttempt.of(topic, message).leadsTo(cancelled);
    }

    private synchronized @Nullable SendAttempt get(long id) {
        return byId.get(id);
    }
}
