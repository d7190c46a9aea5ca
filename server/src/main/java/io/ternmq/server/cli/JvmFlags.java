package io.ternmq.server.cli;

import java.io.File;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The flags that a user's JVM options set, of which the last one wins. Invalid options are not reported here, because
 * the JVM that gets them does that.
 */
final class JvmFlags {
    private static final Pattern OPTION = Pattern.compile("#.*|(?:[^\\s\"']++|\"[^\"]*\"|'[^']*')++");
    private static final Pattern FILE = Pattern.compile("(?:@|-XX:VMOptionsFile=)(.+)");
    private static final Pattern SWITCH = Pattern.compile("-XX:([+-])(\\w+)");
    private static final Pattern ASSIGNMENT = Pattern.compile("-XX:(\\w+)=(.*)");
    private static final Pattern SIZE = Pattern.compile("(-Xm[xsn])(.*)");
    private static final Map<String, List<String>> SIZE_FLAGS = Map.of(
            "-Xmx", List.of("MaxHeapSize"),
            "-Xms", List.of("InitialHeapSize", "MinHeapSize"),
            "-Xmn", List.of("NewSize", "MaxNewSize"));
    private static final Pattern NUMBER = Pattern.compile("(\\d+(?:\\.\\d+)?)([kmgt]?)");
    /** An argument file may name an options file, which may name no other. */
    private static final int FILE_DEPTH_MAX = 2;

    private final Map<String, String> values = new HashMap<>();

    JvmFlags(String options) throws IOException {
        parse(options, 0);
    }

    private void parse(String options, int depth) throws IOException {
        Matcher next = OPTION.matcher(options);
        while (next.find()) {
            String option = next.group().replaceAll("[\"']", "");
            Matcher parts = SWITCH.matcher(option);
            if (parts.matches()) {
                values.put(parts.group(2), parts.group(1));
            } else if (parts.usePattern(SIZE).matches()) {
                SIZE_FLAGS.getOrDefault(parts.group(1), List.of()).forEach(flag -> values.put(flag, parts.group(2)));
            } else if (parts.usePattern(FILE).matches()) {
                parseFile(new File(parts.group(1)), depth + 1);
            } else if (parts.usePattern(ASSIGNMENT).matches()) {
                values.put(parts.group(1), parts.group(2));
            }
        }
    }

    private void parseFile(File file, int depth) throws IOException {
        if (depth <= FILE_DEPTH_MAX && file.isFile() && file.canRead()) {
            parse(new String(Files.readAllBytes(file.toPath()), Charset.defaultCharset()), depth);
        }
    }

    boolean isSet(String flag) {
        return values.containsKey(flag);
    }

    String text(String flag) {
        return values.getOrDefault(flag, "");
    }

    boolean isOn(String flag) {
        return "+".equals(values.get(flag));
    }

    /** Returns a count or a size in bytes, or 0 if the value is not a decimal number. */
    long number(String flag, long defaultValue) {
        String value = values.get(flag);
        if (value == null) {
            return defaultValue;
        }
        Matcher number = NUMBER.matcher(value.toLowerCase(Locale.ROOT));
        return number.matches()
                ? (long) Math.scalb(Double.parseDouble(number.group(1)), 10 * " kmgt".indexOf(number.group(2)))
                : 0;
    }
}
