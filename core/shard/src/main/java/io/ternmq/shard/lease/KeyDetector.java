package io.ternmq.shard.lease;

import io.ternmq.protocol.message.DeltaRecord;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.OrderingKey;
import io.ternmq.protocol.message.SysFlag;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/** Tells whether the messages of one read have ordering keys, without expanding a delta's body. Not thread-safe. */
final class KeyDetector {
    private final ExpandableArrayBuffer base = new ExpandableArrayBuffer();
    private final ExpandableArrayBuffer expanded = new ExpandableArrayBuffer();
    private long basePosition = -1;
    private int baseLength;
    private int baseSysFlag;
    private boolean isBaseChecked;
    private boolean isBasePlain;

    boolean hasKey(MessageRecord message) {
        isBaseChecked = false;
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
        if (!isBaseChecked) {
            isBaseChecked = true;
            isBasePlain = (baseSysFlag & SysFlag.ORDERED_BY_KEY) == 0 && isPlain(base, 0, baseLength);
        }
        if (isBasePlain && isPlain(delta.buffer(), delta.ownIndex(), delta.ownLength())) {
            return false;
        }
        int ownEnd = delta.prefixLength() + delta.ownLength();
        expanded.putBytes(0, base, 0, delta.prefixLength());
        expanded.putBytes(delta.prefixLength(), delta.buffer(), delta.ownIndex(), delta.ownLength());
        expanded.putBytes(ownEnd, base, baseLength - delta.suffixLength(), delta.suffixLength());
        return !OrderingKey.of(baseSysFlag, expanded, 0, ownEnd + delta.suffixLength())
                .isEmpty();
    }

    /**
     * The properties that give a message an ordering key have names with two underscores in a row. Returns whether these
     * bytes have none, and cannot form any with their neighbours.
     */
    private static boolean isPlain(DirectBuffer bytes, int index, int length) {
        boolean followsUnderscore = true;
        for (int i = index; i < index + length; i++) {
            boolean isUnderscore = bytes.getByte(i) == '_';
            if (isUnderscore && followsUnderscore) {
                return false;
            }
            followsUnderscore = isUnderscore;
        }
        return !followsUnderscore;
    }
}
