package io.ternmq.mqtt.session;

import io.ternmq.protocol.state.StateKey;
import io.ternmq.pubsub.HomeRows;
import io.ternmq.pubsub.LoggingCallback;
import io.ternmq.pubsub.Publisher;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The packet ids of stored QoS 2 messages that await PUBREL. For a persistent session, each id is stored as a row
 * in the shard that stores the message. The name of a session's queue is never reused, so a
 * leftover key of an ended session does no harm. Event loop only.
 */
final class Receipts {

    private static final int KEYS_PER_REMOVAL = 1_024;

    private final Publisher publisher;

    Receipts(Publisher publisher) {
        this.publisher = publisher;
    }

    static String key(SessionQueue queue, int packetId) {
        return HomeRows.receiptId(HomeRows.RECEIPTS.key(Integer.toString(packetId), queue.topic()));
    }

    /** Replaces the packet ids that the sessions hold for one shard with the ids in that shard's stored keys. */
    void load(HomeRows rows, Collection<MqttSession> sessions) {
        int shard = rows.shard();
        Map<String, MqttSession> byQueue = new HashMap<>();
        for (MqttSession session : sessions) {
            SessionQueue queue = session.queue();
            if (queue != null) {
                byQueue.put(queue.topic(), session);
                session.removeReceivedIn(shard);
            }
        }
        List<String> orphans = new ArrayList<>();
        for (StateKey<Boolean> key : rows.receipts()) {
            MqttSession session = byQueue.get(key.name(1));
            if (session == null) {
                orphans.add(HomeRows.receiptId(key));
            } else {
                session.addReceived(Integer.parseInt(key.name(0)), shard);
            }
        }
        discard(shard, orphans);
    }

    /** Removes the stored packet ids of an ended session. */
    void discard(SessionQueue queue, Map<Integer, Integer> shardsById) {
        Map<Integer, List<String>> keys = new HashMap<>();
        shardsById.forEach((packetId, shard) ->
                keys.computeIfAbsent(shard, missing -> new ArrayList<>()).add(key(queue, packetId)));
        keys.forEach(this::discard);
    }

    private void discard(int shard, List<String> keys) {
        for (int from = 0; from < keys.size(); from += KEYS_PER_REMOVAL) {
            publisher.removeReceipts(
                    shard,
                    List.copyOf(keys.subList(from, Math.min(keys.size(), from + KEYS_PER_REMOVAL))),
                    new LoggingCallback<>("the cleanup of an ended session"));
        }
    }
}
