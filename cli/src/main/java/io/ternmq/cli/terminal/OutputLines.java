package io.ternmq.cli.terminal;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Collects lines in UTF-8 for one write, so that bodies need not be converted to characters and back. Not thread-safe. */
public final class OutputLines {
    private static final byte[] LINE_END = System.lineSeparator().getBytes(StandardCharsets.UTF_8);
    private static final int LONG_CHARS_MAX = 20;

    private byte[] bytes = new byte[256];
    private int length;

    public int length() {
        return length;
    }

    /** @param utf8 valid UTF-8 */
    public OutputLines add(byte[] utf8) {
        reserve(utf8.length);
        System.arraycopy(utf8, 0, bytes, length, utf8.length);
        length += utf8.length;
        return this;
    }

    public OutputLines add(String text) {
        return add(text.getBytes(StandardCharsets.UTF_8));
    }

    public OutputLines addAscii(char character) {
        reserve(1);
        bytes[length++] = (byte) character;
        return this;
    }

    public OutputLines addNumber(long number) {
        if (number < 0 || number > Integer.MAX_VALUE) {
            return add(Long.toString(number));
        }
        reserve(LONG_CHARS_MAX);
        int end = length + 1;
        for (long power = 10; power <= number; power *= 10) {
            end++;
        }
        long rest = number;
        for (int at = end - 1; at >= length; at--) {
            long tenth = (rest * 0xCCCCCCCDL) >>> 35; // the first compiler would divide, which is slow
            bytes[at] = (byte) ('0' + rest - 10 * tenth);
            rest = tenth;
        }
        length = end;
        return this;
    }

    public void endLine() {
        add(LINE_END);
    }

    private void reserve(int more) {
        if (bytes.length - length < more) {
            bytes = Arrays.copyOf(bytes, Math.max(2 * bytes.length, length + more + LINE_END.length));
        }
    }

    public void clear() {
        length = 0;
    }

    /** Writes the lines to standard output, and removes them. */
    public void printTo(Console console) {
        if (console.out() instanceof Utf8Output direct) {
            direct.write(bytes, length);
        } else {
            console.out().print(this);
        }
        clear();
    }

    @Override
    public String toString() {
        return new String(bytes, 0, length, StandardCharsets.UTF_8);
    }
}
