package io.ternmq.shard.lease;

import io.ternmq.protocol.message.DeltaRecord;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.OrderingKey;
import org.agrona.ExpandableArrayBuffer;

/** Tells whether the messages of one read have ordering keys, without expanding a delta's body. Not thread-safe. */
final class KeyDetector {
    private final ExpandableArrayBuffer base = new ExpandableArrayBuffer();
    private final ExpandableArrayBuffer expanded = new ExpandableArrayBuffer();
    private long basePosition = -1;
    private int baseLength;
    private int baseSysFlag;

    boolean hasKey(MessageRecord message) {
        basePosition = message.position();
        baseLength = message.propertiesLength();
        baseSysFlag = message.sysFlag();
        base.putBytes(0, message.buffer(), message.propertiesIndex(), baseLength);
        return !OrderingKey.of(message).isEmpty();
    }

    /** Also returns true unless the delta's base is the last message that {@link #hasKey} has seen. */
    boolean mayHaveKey(DeltaRecord delta, long deltaBasePosition) {
        if (deltaBasePosition != basePosition) {
            return true;
        }
        int ownEnd = delta.prefixLength() + delta.ownLength();
        expanded.putBytes(0, base, 0, delta.prefixLength());
        expanded.putBytes(delta.prefixLength(), delta.buffer(), delta.ownIndex(), delta.ownLength());
        expanded.putBytes(ownEnd, base, baseLength - delta.suffixLength(), delta.suffixLength());
        return !OrderingKey.of(baseSysFlag, expanded, 0, ownEnd + delta.suffixLength())
                .isEmpty();
    }
}
