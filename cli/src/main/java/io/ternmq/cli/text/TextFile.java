package io.ternmq.cli.text;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Reads text that users write, such as settings and secrets: UTF-8, or UTF-16 with a byte order mark. The mark is dropped. */
public final class TextFile {
    public static final int BYTES_MAX = 4 * 1024 * 1024;

    private TextFile() {}

    /**
     * @throws IOException if the file cannot be read; the message is meant for the user and states the cause, without
     *     the file's name or content
     */
    public static String read(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return read(in);
        } catch (NoSuchFileException missing) {
            throw new IOException("no such file", missing);
        } catch (AccessDeniedException denied) {
            throw new IOException("permission denied", denied);
        }
    }

    /** Reads a stream to its end without closing it. */
    public static String read(InputStream in) throws IOException {
        byte[] bytes = in.readNBytes(BYTES_MAX + 1);
        if (bytes.length > BYTES_MAX) {
            throw new IOException("larger than " + BYTES_MAX + " bytes");
        }
        Charset charset = hasUtf16Mark(bytes) ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
        CharBuffer chars = CharBuffer.allocate(bytes.length);
        boolean isMalformed =
                charset.newDecoder().decode(ByteBuffer.wrap(bytes), chars, true).isError();
        String text = chars.flip().toString();
        if (text.indexOf('\0') >= 0) {
            throw new IOException("it contains NUL bytes, as UTF-16 without a byte order mark does; save it as UTF-8");
        }
        if (isMalformed) {
            long line = 1 + text.chars().filter(c -> c == '\n').count();
            throw new IOException("line " + line + " is not valid " + charset + "; save it as UTF-8");
        }
        return text.startsWith("\uFEFF") ? text.substring(1) : text;
    }

    /** Returns whether the bytes start with a UTF-16 byte order mark, in either byte order. */
    public static boolean hasUtf16Mark(byte[] bytes) {
        int mark = bytes.length < 2
                ? 0
                : Short.toUnsignedInt(ByteBuffer.wrap(bytes).getShort());
        return mark == 0xFEFF || mark == 0xFFFE;
    }
}
