package io.ternmq.protocol.batch;

import io.ternmq.admin.MessageKeys;
import io.ternmq.protocol.message.BinaryFields;
import java.util.Arrays;

/** Recognizes the keys that are stored exactly as they are. */
public final class MessageKeyText {

    private MessageKeyText() {}

    public static boolean isVisibleAscii(byte[] bytes, int index, int length) {
        for (int i = index; i < index + length; i++) {
            if (bytes[i] <= ' ') {
                return false;
            }
        }
        return true;
    }

    /** Returns whether the bytes are one key, which needs no escaping. */
    static boolean isVerbatim(byte[] bytes, int index, int length) {
        if (isVisibleAscii(bytes, index, length)) {
            return length > 0;
        }
        String text = BinaryFields.text(Arrays.copyOfRange(bytes, index, index + length));
        return text != null && text.indexOf(' ') < 0 && MessageKeys.isValid(text);
    }
}
