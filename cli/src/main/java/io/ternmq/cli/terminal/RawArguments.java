package io.ternmq.cli.terminal;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.nio.charset.UnsupportedCharsetException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Recovers this process's arguments byte for byte. Before {@code main} runs, the JVM replaces the bytes that are invalid
 * in the locale's charset, so even a UTF-8 locale would alter a binary message body.
 *
 * <p>An argument is decoded as UTF-8. If that fails, it is decoded in the locale's charset, and if that fails too, it
 * is rejected. Only a message body may contain arbitrary bytes. In a body, each byte that is not valid UTF-8 is
 * represented as a lone surrogate, U+DC80 to U+DCFF, which {@link #bytes} converts back to the byte.
 */
public final class RawArguments {

    /** Linux only. On macOS, the JVM always decodes arguments as UTF-8. */
    private static final Path COMMAND_LINE = Path.of("/proc/self/cmdline");

    private static final String BODY = "--body";
    private static final int LONE_SURROGATE = 0xDC00;
    private static final int BYTE_MASK = 0xFF;

    private RawArguments() {}

    /** Returns whether Windows has cut the arguments in the middle of a URL, as it does those from PowerShell. */
    public static boolean areCut() {
        return WindowsConsole.IS_WINDOWS
                && WindowsCommandLine.isCut(
                        System.getenv().getOrDefault(WindowsCommandLine.VARIABLE, ""),
                        System.getenv().getOrDefault(WindowsCommandLine.SHELL_VARIABLE, ""));
    }

    /** @throws UsageException if an argument that must be text cannot be decoded */
    public static List<String> read(String[] decoded) {
        String windowsLine = WindowsConsole.IS_WINDOWS ? System.getenv(WindowsCommandLine.VARIABLE) : null;
        if (windowsLine != null) {
            return WindowsCommandLine.split(windowsLine);
        }
        if (Arrays.stream(decoded).allMatch(RawArguments::isIntact)) {
            return List.of(decoded);
        }
        List<byte[]> words;
        try {
            words = split(Files.readAllBytes(COMMAND_LINE));
        } catch (IOException | SecurityException notLinux) {
            return List.of(decoded);
        }
        return words.size() < decoded.length
                ? List.of(decoded)
                : texts(words.subList(words.size() - decoded.length, words.size()), localeCharset());
    }

    /**
     * Returns whether the JVM certainly decoded the argument without loss. A question mark is suspect, because the JVM
     * substitutes it for bytes that it cannot decode.
     */
    private static boolean isIntact(String word) {
        return word.chars().allMatch(c -> c < 128 && c != '?');
    }

    private static List<byte[]> split(byte[] commandLine) {
        List<byte[]> words = new ArrayList<>();
        int start = 0;
        for (int i = 0; i < commandLine.length; i++) {
            if (commandLine[i] == 0) {
                words.add(Arrays.copyOfRange(commandLine, start, i));
                start = i + 1;
            }
        }
        return words;
    }

    private static Charset localeCharset() {
        try {
            return Charset.forName(System.getProperty("native.encoding", "UTF-8"));
        } catch (UnsupportedCharsetException unknown) {
            return StandardCharsets.US_ASCII;
        }
    }

    /** @throws UsageException if an argument that must be text cannot be decoded as UTF-8 or in the locale's charset */
    public static List<String> texts(List<byte[]> words, Charset locale) {
        List<String> texts = new ArrayList<>();
        String option = "";
        for (byte[] word : words) {
            String text = decode(word);
            boolean isBody = option.equals(BODY) || text.startsWith(BODY + "=");
            texts.add(isBody || isText(text) ? text : inLocale(option, word, locale));
            option = text;
        }
        return texts;
    }

    private static String inLocale(String option, byte[] word, Charset locale) {
        try {
            return locale.newDecoder().decode(ByteBuffer.wrap(word)).toString();
        } catch (CharacterCodingException noText) {
            String name = option.startsWith("--") ? option + ": " : "";
            throw new UsageException(name + "'" + escape(word) + "' (expected: text in UTF-8)");
        }
    }

    /** Formats non-ASCII bytes as hex, since their encoding is unknown. */
    private static String escape(byte[] word) {
        var text = new StringBuilder();
        for (byte one : word) {
            text.append(one >= ' ' ? Character.toString(one) : String.format("\\x%02x", one & BYTE_MASK));
        }
        return text.toString();
    }

    private static boolean isText(String text) {
        return text.codePoints().noneMatch(RawArguments::isByte);
    }

    private static boolean isByte(int codePoint) {
        return codePoint >= LONE_SURROGATE && codePoint <= LONE_SURROGATE + BYTE_MASK;
    }

    /** Decodes UTF-8, with a lone surrogate for each invalid byte. */
    public static String decode(byte[] bytes) {
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        ByteBuffer in = ByteBuffer.wrap(bytes);
        CharBuffer out = CharBuffer.allocate(bytes.length);
        CoderResult result = decoder.decode(in, out, true);
        while (result.isError()) {
            for (int i = 0; i < result.length(); i++) {
                out.put((char) (LONE_SURROGATE + (in.get() & BYTE_MASK)));
            }
            result = decoder.decode(in, out, true);
        }
        return out.flip().toString();
    }

    /** The inverse of {@link #decode}. */
    public static byte[] bytes(String text) {
        var out = new ByteArrayOutputStream(text.length());
        text.codePoints().forEach(c -> {
            if (isByte(c)) {
                out.write(c - LONE_SURROGATE);
            } else {
                out.writeBytes(Character.toString(c).getBytes(StandardCharsets.UTF_8));
            }
        });
        return out.toByteArray();
    }
}
