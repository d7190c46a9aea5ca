package io.ternmq.protocol.batch;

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
}
