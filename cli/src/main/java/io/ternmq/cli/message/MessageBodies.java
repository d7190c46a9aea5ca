package io.ternmq.cli.message;

import io.ternmq.InvalidRequestException;
import io.ternmq.admin.text.TextFile;
import io.ternmq.cli.text.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A source of message bodies to send. Not thread-safe. */
interface MessageBodies extends AutoCloseable {

    /** Returns the next body, or null at the end. */
    byte @Nullable [] next() throws IOException;

    /** Returns the number of the line that {@link #next} returned last; 0 if the bodies are not lines. */
    default long lineNumber() {
        return 0;
    }

    /** Returns whether {@link #next} has returned an {@link ExportedMessage} instead of a body. */
    default boolean isExport() {
        return false;
    }

    @Override
    void close() throws IOException;

    static MessageBodies repeated(byte[] body, long count) {
        return new MessageBodies() {
            private long left = count;

            @Override
            public byte @Nullable [] next() {
                return left-- > 0 ? body : null;
            }

            @Override
            public void close() {}
        };
    }

    /**
     * Returns a source of the non-empty lines, byte for byte, terminated by LF or CR LF. A leading UTF-8 byte order
     * mark is dropped.
     */
    static Lines lines(InputStream in, int bytesMax) {
        return new Lines(in, bytesMax);
    }

    final class Lines implements MessageBodies {

        /**
         * Detects a line of UTF-16 that has no byte order mark: two or more ASCII characters, each paired with a NUL
         * byte. A big-endian line ends with an extra NUL, because its line feed is the bytes NUL LF and lines are split
         * at LF.
         */
        private static final Pattern UNMARKED_UTF_16 = Pattern.compile("\\x00?(?:[\\t\\r -~]\\x00){2,}+");

        private static final int BUFFER_BYTES = 64 * 1024;

        private final InputStream in;
        private final int bytesMax;
        private final byte[] buffer = new byte[BUFFER_BYTES];
        private int at;
        private int end;
        private long lineCount;

        private Lines(InputStream in, int bytesMax) {
            this.in = in;
            this.bytesMax = bytesMax;
        }

        /** @throws InvalidRequestException when a line is longer than a body may be */
        @Override
        public byte @Nullable [] next() throws IOException {
            while (true) {
                lineCount++;
                byte[] line = upToLineFeed();
                boolean isLast = at == end;
                at += isLast ? 0 : 1;
                byte[] body = checked(withoutMark(isLast ? line : withoutReturn(line)));
                if (body.length > 0 || isLast) {
                    return body.length > 0 ? body : null;
                }
            }
        }

        /** Reads until the next byte is a line feed, or the input has ended and the buffer is empty. */
        private byte[] upToLineFeed() throws IOException {
            byte[] part = bufferedPart();
            if (at < end) {
                return part;
            }
            var line = new ByteArrayOutputStream();
            line.writeBytes(part);
            while (at == end && fill()) {
                line.writeBytes(bufferedPart());
                if (line.size() - 1 > bytesMax) { // allows one extra byte for a CR after the longest line
                    throw tooLong();
                }
            }
            return line.toByteArray();
        }

        private byte[] bufferedPart() {
            int from = at;
            at = Bytes.indexOf(buffer, (byte) '\n', from, end);
            return Arrays.copyOfRange(buffer, from, at);
        }

        private boolean fill() throws IOException {
            at = 0;
            end = Math.max(0, in.read(buffer));
            return end > 0;
        }

        @Override
        public long lineNumber() {
            return lineCount;
        }

        /**
         * Removes a UTF-8 byte order mark from the first line, and rejects UTF-16 input. Splitting UTF-16 into lines
         * at single LF bytes would send garbage, and converting it to UTF-8 would alter the bodies.
         */
        private byte[] withoutMark(byte[] line) {
            if (lineCount > 1) {
                return line;
            }
            if (TextFile.isUtf16(line)
                    || UNMARKED_UTF_16
                            .matcher(new String(line, StandardCharsets.ISO_8859_1))
                            .matches()) {
                throw new InvalidRequestException("input: UTF-16 (expected: UTF-8; convert it with 'iconv -f UTF-16"
                        + " -t UTF-8', or send it as one message with 'tern pub --file')");
            }
            return TextFile.toUtf8(line);
        }

        private byte[] checked(byte[] line) {
            if (line.length > bytesMax) {
                throw tooLong();
            }
            return line;
        }

        private InvalidRequestException tooLong() {
            return new InvalidRequestException(
                    "line " + lineCount + ": too long for a message (expected: at most " + bytesMax + " bytes)");
        }

        private static byte[] withoutReturn(byte[] line) {
            boolean returns = line.length > 0 && line[line.length - 1] == '\r';
            return returns ? Arrays.copyOf(line, line.length - 1) : line;
        }

        /** Returns whether {@link #next} may block because no input is available. */
        boolean isIdle() throws IOException {
            return at == end && in.available() == 0;
        }

        @Override
        public void close() throws IOException {
            in.close();
        }
    }
}
