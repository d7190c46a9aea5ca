package io.ternmq.server.settings;

import io.ternmq.admin.text.TextFile;
import io.ternmq.cli.text.NearestWord;
import io.ternmq.cli.text.PropertiesFile;
import io.ternmq.registry.ServiceAddress;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Collects settings from their sources; later values override earlier ones. Not thread-safe. */
public final class SettingsReader {

    private static final Pattern URL = Pattern.compile("(?i)(jdbc:|[a-z][a-z0-9+]+://).*", Pattern.DOTALL);

    private static final Pattern REGISTRY_URL = Pattern.compile("(?i)[a-z][a-z+]+://.*", Pattern.DOTALL);

    private static final Pattern QUOTED = Pattern.compile("[\"'“”„‘’].*[\"'“”‘’]", Pattern.DOTALL);

    private final Map<String, Object> valueByKey = new HashMap<>();
    private final Map<String, ServerConfig.RawValue> rawValueByKey = new HashMap<>();

    /** The registry's URL; empty if there is none. */
    private String registry = "";
    /** The keys that were set after {@code --config} named the registry. They override the registry's values. */
    private final Set<String> setLater = new HashSet<>();

    /**
     * Reads what {@code --config} names: a file, or a key in a registry. The registry is contacted by
     * {@link #settings}, because later sources may supply its credentials.
     *
     * @throws SettingException as {@link #file} does, or for a second registry
     */
    public SettingsReader config(String fileOrUrl) {
        if (!REGISTRY_URL.matcher(fileOrUrl).matches()) {
            return file(Path.of(fileOrUrl));
        }
        if (!registry.isEmpty()) {
            throw new SettingException("--config: two registries (expected: at most one, and any number of files)");
        }
        registry = fileOrUrl;
        setLater.clear();
        return this;
    }

    /** @throws SettingException if it cannot be read, or a key or value is invalid */
    public SettingsReader file(Path file) {
        Properties properties;
        try {
            properties = properties(TextFile.read(file));
        } catch (IOException unreadable) {
            throw new SettingException(
                    "--config: '" + file + "' (expected: a properties file in UTF-8): " + unreadable.getMessage());
        }
        return add(properties, file.toString());
    }

    static Properties properties(String text) throws IOException {
        String lines = TextFile.withoutMark(text); // a registry returns an uploaded file with its mark
        if (File.separatorChar == '\\') {
            rejectSingleBackslash(lines);
        }
        PropertiesFile.rejectTrailingComments(lines);
        return PropertiesFile.parse(lines);
    }

    private SettingsReader add(Properties properties, String source) {
        for (String key : new TreeSet<>(properties.stringPropertyNames())) {
            String value = properties.getProperty(key, "").trim();
            if (QUOTED.matcher(value).matches()) {
                throw new SettingException(key + ": a quoted value in " + source
                        + " (expected: no quotes; in a properties file they are part of the value)");
            }
            text(key, value, source);
        }
        return this;
    }

    /** The properties format would silently turn the Windows path {@code C:\data\mq} into {@code C:datamq}. */
    private static void rejectSingleBackslash(String text) throws IOException {
        List<String> lines = text.lines().map(String::strip).toList();
        for (int i = 0; i < lines.size(); i++) {
            String unescaped = lines.get(i).replaceAll("\\\\([\\\\:=#]|u\\p{XDigit}{4}|$)", "");
            if (!unescaped.startsWith("#") && !unescaped.startsWith("!") && unescaped.contains("\\")) {
                throw new IOException(
                        "line " + (i + 1) + " has a single backslash; write paths as C:/data or C:\\\\data");
            }
        }
    }

    /** Returns the values read so far, together with those of a registry's text. */
    private ServerConfig merge(String text, String source) {
        Properties properties;
        try {
            properties = properties(text);
        } catch (IOException malformed) {
            throw new SettingException(malformed.getMessage() + " (expected: the text of a properties file)");
        }
        for (String key : properties.stringPropertyNames()) {
            // The error omits the key, because a malformed line may be part of a password.
            if (!key.matches("[a-z]+(\\.[a-z.-]{1,60})")
                    && ServerSetting.find(key).isEmpty()) {
                throw new SettingException("a line in " + source + " is no setting (expected: KEY=VALUE)");
            }
        }
        if (properties.containsKey(ServerSetting.DATA_DIR.key())) {
            throw new SettingException(ServerSetting.DATA_DIR.key() + " in " + source
                    + " (expected: in a file or as --data, because the copy of these settings is kept there)");
        }
        ServerConfig stored = new SettingsReader().add(properties, source).settings();
        List<Setting<?>> effective = ServerSetting.all().stream()
                .filter(setting -> stored.isSet(setting) && !setLater.contains(setting.key()))
                .toList();
        return new ServerConfig(valueByKey, rawValueByKey).withValuesOf(stored, effective);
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
        valueByKey.put(key, setting.parse(isValid ? text.trim() : ServiceAddress.withoutSecrets(shown), source));
        setLater.add(key);
        rawValueByKey.put(key, new ServerConfig.RawValue(shown, source));
        return this;
    }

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

    /**
     * Returns the values read so far, with defaults for the rest. If a registry is configured, it is read now, and this
     * reader must not be changed afterwards.
     *
     * @throws SettingException if neither the registry's settings nor their last good copy can be used
     */
    public ServerConfig settings() {
        var local = new ServerConfig(valueByKey, rawValueByKey);
        return registry.isEmpty() ? local : RegistrySettings.load(registry, local, this::merge);
    }
}
