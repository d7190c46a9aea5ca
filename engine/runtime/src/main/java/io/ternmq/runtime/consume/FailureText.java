package io.ternmq.runtime.consume;

/** Formats the reason stored with a dead letter: the member, the exception and its message on one short line. */
final class FailureText {

    /** Keeps dead-letter listings readable; the application log has the full exception. */
    static final int CHARS_MAX = 300;

    private FailureText() {}

    static String of(String member, Throwable failure) {
        String text = member + ": " + failure;
        StringBuilder line = new StringBuilder(Math.min(text.length(), CHARS_MAX));
        for (int i = 0; i < text.length() && line.length() < CHARS_MAX; i++) {
            char c = text.charAt(i);
            line.append(Character.isISOControl(c) ? ' ' : c);
        }
        if (Character.isHighSurrogate(line.charAt(line.length() - 1))) {
            line.setLength(line.length() - 1);
        }
        return line.toString();
    }
}
