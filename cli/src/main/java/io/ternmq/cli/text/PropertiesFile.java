package io.ternmq.cli.text;

import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Pattern;

/**
 * Reads the properties format, and rejects what {@link Properties} would silently misread. Errors name lines and never
 * quote them, because they may hold passwords.
 */
public final class PropertiesFile {
    /** Does not match a # that is escaped, a number as in "disk #2", or the MQTT wildcard in "a/# = topic". */
    private static final Pattern COMMENT =
            Pattern.compile("\\h#(?!\\d|\\h*=)|(?<!\\\\)#\\h+[^=\\h]|\\h(?:;|//)(?:\\h|$)");

    /** One key and its value, with the lines that continue it. */
    private record Entry(int line, String text) {}

    private PropertiesFile() {}

    /** @throws IOException if the text is malformed, or gives one key two different values */
    public static Properties parse(String text) throws IOException {
        Properties all = new Properties();
        Map<String, Integer> lineByKey = new HashMap<>();
        for (Entry entry : entries(text)) {
            Properties one = new Properties();
            try {
                one.load(new StringReader(entry.text()));
            } catch (IllegalArgumentException malformed) {
                throw new IOException("line " + entry.line() + ": " + malformed.getMessage(), malformed);
            }
            for (String key : one.stringPropertyNames()) {
                String value = one.getProperty(key, "");
                Integer first = lineByKey.putIfAbsent(key, entry.line());
                if (first != null && !all.getProperty(key, "").strip().equals(value.strip())) {
                    throw new IOException("lines " + first + " and " + entry.line()
                            + " give the same key different values; delete one of them");
                }
                all.setProperty(key, value);
            }
        }
        return all;
    }

    /** @throws IOException if a comment follows a value, of which it would become a part */
    public static void rejectTrailingComments(String text) throws IOException {
        for (Entry entry : entries(text)) {
            if (COMMENT.matcher(entry.text()).find()) {
                throw new IOException("line " + entry.line() + " has a comment after its value; move the comment to a"
                        + " line of its own, or write \\# for a # that belongs to the value");
            }
        }
    }

    private static List<Entry> entries(String text) {
        List<String> lines = text.lines().toList();
        List<Entry> entries = new ArrayList<>();
        int next = 0;
        while (next < lines.size()) {
            int number = next + 1;
            String line = lines.get(next++).stripLeading();
            if (line.isEmpty() || line.startsWith("#") || line.startsWith("!")) {
                continue;
            }
            StringBuilder entry = new StringBuilder(line);
            while (continues(line) && next < lines.size()) {
                line = lines.get(next++);
                entry.append('\n').append(line);
            }
            entries.add(new Entry(number, entry.toString()));
        }
        return entries;
    }

    private static boolean continues(String line) {
        return line.replace("\\\\", "").endsWith("\\");
    }
}
