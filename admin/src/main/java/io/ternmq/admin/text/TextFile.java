package io.ternmq.admin.text;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * Reads text that users write, such as settings and secrets: UTF-8 with or without a byte order mark, or UTF-16 with
 * one, as Notepad and PowerShell save it. It uses only the JDK, because the client and the embedded queue need it too.
 */
public final class TextFile {
    private static final int BYTES_MAX = 4 * 1024 * 1024;
    private static final String MARK = "\uFEFF";
    private static final byte[] UTF_8_MARK = MARK.getBytes(UTF_8);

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
        Charset charset = charset(bytes);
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
        return withoutMark(text);
    }

    /**
     * Like {@link #read}, but replaces malformed bytes, and also drops the marks of files that were appended. This is
     * for files with passwords or keys, which must keep working if a comment or an unused line has another encoding.
     */
    public static String decodeLeniently(byte[] bytes) {
        return new String(bytes, charset(bytes)).replace(MARK, "");
    }

    /**
     * Decodes a format that is ASCII by definition, such as PEM or Base64, by dropping the marks and the NUL bytes. The
     * parts of the file may therefore differ in their encoding, as they do after {@code cat} or PowerShell's
     * {@code >>}.
     */
    public static String decodeAscii(byte[] bytes) {
        return new String(bytes, ISO_8859_1).replaceAll("\\xEF\\xBB\\xBF|\\xFF\\xFE|\\xFE\\xFF|\\x00", "");
    }

    /** Returns UTF-8 without a mark, for a parser of bytes. Bytes without a mark are neither copied nor checked. */
    public static byte[] toUtf8(byte[] bytes) {
        if (isUtf16(bytes)) {
            return new String(bytes, UTF_16).getBytes(UTF_8);
        }
        int length = UTF_8_MARK.length;
        boolean hasMark = bytes.length >= length && Arrays.equals(bytes, 0, length, UTF_8_MARK, 0, length);
        return hasMark ? Arrays.copyOfRange(bytes, length, bytes.length) : bytes;
    }

    public static String withoutMark(String text) {
        return text.startsWith(MARK) ? text.substring(1) : text;
    }

    /** Returns whether the bytes start with a UTF-16 byte order mark, in either byte order. */
    public static boolean isUtf16(byte[] bytes) {
        int mark = bytes.length < 2 ? 0 : ByteBuffer.wrap(bytes).getChar();
        return mark == 0xFEFF || mark == 0xFFFE;
    }

    private static Charset charset(byte[] bytes) {
        return isUtf16(bytes) ? UTF_16 : UTF_8;
    }
}
