package io.ternmq.protocol.message;

import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** The tag hash used in subscriptions and the queue index, equal to {@link String#hashCode}. */
public final class TagHash {
    private TagHash() {}

    /** Returns the tag's hash, or 0 if there is no tag. */
    public static int of(@Nullable String tag) {
        return tag == null ? 0 : tag.hashCode();
    }

    /** Like {@link #of(String)}, for UTF-8 in a buffer. Does not allocate for an ASCII tag. */
    public static int of(DirectBuffer buffer, int index, int length) {
        int hash = 0;
        for (int i = index; i < index + length; i++) {
            byte unit = buffer.getByte(i);
            if (unit < 0) {
                return of(Utf8.decode(buffer, index, length));
            }
            hash = 31 * hash + unit;
        }
        return hash;
    }
}
