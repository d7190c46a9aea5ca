package io.ternmq.shard.timer;

import io.ternmq.log.LogReader;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.key.KeyIndex;
import io.ternmq.protocol.message.KeyHash;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.RecordSink;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.send.SendIdentity;
import io.ternmq.shard.copy.MessageCopier;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.agrona.collections.LongArrayList;

/**
 * One attempt of RocketMQ's clients to send a delayed message. They do not mark their retries, and an application may reuse
 * an id. So an attempt counts as an earlier one of the same send only if all its content is equal too.
 *
 * @param content a hash of the body and the sender's properties
 * @param bornMs when the attempt began, by the sender's clock
 */
public record SendAttempt(String topic, String uniqueKey, long dueMs, long content, long bornMs) {
    private static final int CANDIDATES_MAX = 256;

    /** The server adds these, and their values can differ between attempts. */
    private static final Set<String> ADDED_PROPERTIES = Set.of(
            PropertyNames.TIMER_OUT_MS, PropertyNames.REAL_TOPIC, PropertyNames.REAL_QUEUE_ID, PropertyNames.PAYER);

    static SendAttempt of(String topic, MessageRecord record) {
        Map<String, String> properties = new TreeMap<>(MessageCopier.properties(record));
        properties.keySet().removeAll(ADDED_PROPERTIES);
        TimerKey key = TimerKey.of(record);
        long content = KeyHash.of(Integer.toString(record.bodyCrc()), properties.toString());
        return new SendAttempt(topic, key.uniqueKey(), key.dueMs(), content, record.bornTimestamp());
    }

    /** Returns the hash by which the key index must have the timer of such an attempt. */
    public static long indexHash(String topic, String uniqueKey) {
        return KeyHash.of(Names.TIMER_TOPIC, "ATTEMPT\n" + topic + "\n" + uniqueKey);
    }

    /** Returns the latest attempts with an id, whatever has become of their timers. May block on the disk. */
    public static List<SendAttempt> find(TimerKey id, KeyIndex keys, LogReader reader, ReadScratch scratch) {
        var positions = new LongArrayList();
        try {
            keys.find(indexHash(id.topic(), id.uniqueKey()), 0, Long.MAX_VALUE, CANDIDATES_MAX, positions);
        } catch (IOException e) {
            throw new UncheckedIOException("key index: query failed", e);
        }
        List<SendAttempt> found = new ArrayList<>();
        RecordSink sink = (buffer, index, length, offset) -> {
            MessageRecord timer = new MessageRecord().wrap(buffer, index, length);
            if (timer.topic().equals(Names.TIMER_TOPIC)
                    && TimerKey.of(timer).due(id.dueMs()).equals(id)) {
                found.add(of(id.topic(), timer));
            }
            return true;
        };
        for (int i = 0; i < positions.size(); i++) {
            if (reader.tryReadEvenIfRemoved(positions.getLong(i), sink, scratch) == LogReader.ReadStatus.UNREADABLE) {
                throw new IllegalStateException("position " + positions.getLong(i) + ": unreadable");
            }
        }
        return found;
    }

    public boolean hasContentOf(MessageRecord timer) {
        return of(topic, timer).content == content;
    }

    public TimerKey key() {
        return new TimerKey(topic, uniqueKey, dueMs);
    }

    /** Returns whether this is the given attempt, or an earlier one of its send. */
    public boolean leadsTo(SendAttempt last) {
        return content == last.content && bornMs <= last.bornMs && last.bornMs - bornMs < SendIdentity.KEPT_MS_MIN;
    }
}
