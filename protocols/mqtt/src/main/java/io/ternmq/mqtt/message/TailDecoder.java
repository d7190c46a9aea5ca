package io.ternmq.mqtt.message;

import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.pubsub.PubSub;
import io.ternmq.pubsub.TailedMessage;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the records that are tailed from the log. Consecutive records of one publisher and topic usually differ only
 * in their unique key and body, so the previous record's parsed properties are reused. Thread-safe.
 */
public final class TailDecoder implements TailedMessage.Decoder<ApplicationMessage> {
    private static final int SUFFIX_BYTES_MAX = 512;

    private final PubSub pubSub;
    private volatile @Nullable Parsed last;

    /** @param suffix the record's bytes after its body: the topic and the properties, each with its length */
    @SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
    private record Parsed(byte[] suffix, int sysFlag, MessageEnvelope envelope) {
        boolean matches(byte[] other) {
            int length = suffix.length;
            int keyBegin = length + envelope.keyBegin;
            int keyEnd = length + envelope.keyEnd;
            if (other.length != length
                    || !Arrays.equals(suffix, 0, keyBegin, other, 0, keyBegin)
                    || !Arrays.equals(suffix, keyEnd, length, other, keyEnd, length)) {
                return false;
            }
            for (int i = keyBegin; i < keyEnd; i++) {
                if (other[i] == MqttRecordProperties.ENTRY_SEPARATOR) {
                    return false; // The other record has a shorter key, followed by another property.
                }
            }
            return true;
        }
    }

    public TailDecoder(PubSub pubSub) {
        this.pubSub = pubSub;
    }

    @Override
    public ApplicationMessage decode(MessageRecord record, long location) {
        int index = record.bodyIndex() + record.bodyLength();
        int length = record.recordIndex() + record.totalSize() - index;
        if (length > SUFFIX_BYTES_MAX) {
            return ApplicationMessage.at(record, location, pubSub);
        }
        byte[] suffix = new byte[length];
        record.buffer().getBytes(index, suffix);
        Parsed parsed = last;
        if (parsed == null
                || parsed.envelope.dependsOnTime
                || parsed.sysFlag != record.sysFlag()
                || !parsed.matches(suffix)) {
            parsed = new Parsed(suffix, record.sysFlag(), new MessageEnvelope(record, pubSub.mapping()));
            last = parsed;
        }
        return new ApplicationMessage(record, location, parsed.envelope, pubSub);
    }
}
