package io.ternmq.server;

import io.ternmq.cli.text.NearestWord;
import io.ternmq.cli.text.TextFile;
import java.io.File;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Collects settings from their sources; later values override earlier ones. Not thread-safe. */
public final class SettingsReader {

    private static final Pattern URL = Pattern.compile("(?i)(jdbc:|[a-z][a-z0-9+]+://).*", Pattern.DOTALL);

    private final Map<String, Object> valueByKey = new HashMap<>();
    private final Map<String, ServerConfig.RawValue> rawValueByKey = new HashMap<>();

    /**
     * Reads a UTF-8 properties file.
     *
     * @throws SettingException if it cannot be read, or a key or value is invalid
     */
    public SettingsReader file(Path file) {
        Properties properties = new Properties();
        try {
            String text = TextFile.read(file);
            if (File.separatorChar == '\\') {
                rejectSingleBackslash(text);
            }
            properties.load(new StringReader(text));
        } catch (IOException | IllegalArgumentException unreadable) {
            throw new SettingException(
                    "--config: '" + file + "' (expected: a properties file in UTF-8): " + unreadable.getMessage());
        }
        for (String key : new TreeSet<>(properties.stringPropertyNames())) {
            String value = properties.getProperty(key, "").trim();
            if (value.length() > 1 && value.startsWith("\"") && value.endsWith("\"")) {
                throw new SettingException(key + ": a quoted value in " + file
                        + " (expected: no quotes; in a properties file they are part of the value)");
            }
            text(key, value, file.toString());
        }
        return this;
    }

    /** The properties format would silently turn the Windows path {@code C:\data\mq} into {@code C:datamq}. */
    private static void rejectSingleBackslash(String text) {
        List<String> lines = text.lines().map(String::strip).toList();
        for (int i = 0; i < lines.size(); i++) {
            String unescaped = lines.get(i).replaceAll("\\\\([\\\\:=]|u\\p{XDigit}{4}|$)", "");
            if (!unescaped.startsWith("#") && !unescaped.startsWith("!") && unescaped.contains("\\")) {
                throw new IllegalArgumentException(
                        "line " + (i + 1) + " has a single backslash; write paths as C:/data or C:\\\\data");
            }
        }
    }

    /**
     * Sets one value from text, ignoring surrounding whitespace.
     *
     * @param source where the value came from, for error messages
     * @throws SettingException if the key is unknown or the value is invalid
     */
    public SettingsReader text(String key, String text, String source) {
        Setting<?> setting = find(key, source);
        if (setting.equals(ServerSetting.DATA_DIR)) {
            rejectUrl(text.trim(), source);
        }
        String shown = setting.equals(ServerSetting.STORE_URL) ? withoutCredentials(text.trim()) : text.trim();
        boolean isValid = setting.type().parse(text.trim()).isPresent();
        valueByKey.put(key, setting.parse(isValid ? text.trim() : shown, source));
        rawValueByKey.put(key, new ServerConfig.RawValue(shown, source));
        return this;
    }

    /** @throws SettingException if the key is unknown */
    static Setting<?> find(String key, String source) {
        return ServerSetting.find(key)
                .orElseThrow(() -> new SettingException("unknown setting '" + key + "' in " + source
                        + NearestWord.of(key, ServerSetting.keys())
                                .map(nearest -> " (did you mean '" + nearest + "'?)")
                                .orElse(" ('tern server --help' lists all)")));
    }

    /** Returns only the scheme of a URL, because each driver has its own ways to put a password into the rest. */
    private static String withoutCredentials(String url) {
        return url.replaceFirst("(?s)^((jdbc:)?\\w+:).+", "$1...");
    }

    /**
     * Rejects a URL given as the data directory, which would otherwise be accepted as a directory name. The error
     * shows only the URL's scheme, because the rest may contain a password.
     */
    private static void rejectUrl(String dataDir, String source) {
        Matcher url = URL.matcher(dataDir);
        if (url.matches()) {
            throw new SettingException(ServerSetting.DATA_DIR.key() + ": '" + url.group(1) + "...' in " + source
                    + " (expected: the path of a directory; --store serves a queue in a database)");
        }
    }

    /**
     * Like {@link #text}, but takes the setting instead of its key. Used for the settings that command-line flags
     * stand for.
     */
    public SettingsReader value(Setting<?> setting, String text, String source) {
        return text(setting.key(), text, source);
    }

    /** Returns the values read so far, with defaults for the rest. */
    public ServerConfig settings() {
        return new ServerConfig(valueByKey, rawValueByKey);
    }
}
