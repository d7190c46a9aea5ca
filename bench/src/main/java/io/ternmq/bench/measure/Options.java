package io.ternmq.bench.measure;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** {@code --key value} pairs of a command line. Not thread-safe. */
public final class Options {
    private final Map<String, String> values = new LinkedHashMap<>();
    private final Set<String> unread = new LinkedHashSet<>();

    /**
     * Parses the arguments. A key without a value is {@code true}.
     *
     * @throws IllegalArgumentException if an argument is neither a key nor a value
     */
    public Options(List<String> arguments) {
        for (int i = 0; i < arguments.size(); i++) {
            String key = arguments.get(i);
            if (!key.startsWith("--")) {
                throw new IllegalArgumentException("argument: '" + key + "' (expected: --key value)");
            }
            boolean hasValue = i + 1 < arguments.size() && !arguments.get(i + 1).startsWith("--");
            values.put(key.substring(2), hasValue ? arguments.get(++i) : "true");
        }
        unread.addAll(values.keySet());
    }

    /**
     * Returns a string option.
     *
     * @param key without its dashes
     */
    public String text(String key, String defaultValue) {
        unread.remove(key);
        return values.getOrDefault(key, defaultValue);
    }

    /**
     * Returns a non-negative integer option.
     *
     * @throws IllegalArgumentException if the value is invalid
     */
    public int count(String key, int defaultValue) {
        String value = text(key, Integer.toString(defaultValue));
        if (!value.matches("[0-9]{1,9}")) {
            throw new IllegalArgumentException("--" + key + ": '" + value + "' (expected: a whole number)");
        }
        return Integer.parseInt(value);
    }

    /** Like {@link #count}, but rejects 0. */
    public int positiveCount(String key, int defaultValue) {
        int count = count(key, defaultValue);
        if (count == 0) {
            throw new IllegalArgumentException("--" + key + ": '0' (expected: at least 1)");
        }
        return count;
    }

    /**
     * Returns one of the choices, by default the first.
     *
     * @throws IllegalArgumentException if the value is none of them
     */
    public String oneOf(String key, String... choices) {
        String value = text(key, choices[0]);
        if (!List.of(choices).contains(value)) {
            throw new IllegalArgumentException(
                    "--" + key + ": '" + value + "' (expected: one of " + String.join(", ", choices) + ")");
        }
        return value;
    }

    /**
     * Returns the distinct values of a comma-separated list.
     *
     * @throws IllegalArgumentException if one is none of the choices
     */
    public List<String> someOf(String key, String defaultValue, List<String> choices) {
        Set<String> chosen = new LinkedHashSet<>(List.of(text(key, defaultValue).split(",", -1)));
        for (String value : chosen) {
            if (!choices.contains(value)) {
                throw new IllegalArgumentException(
                        "--" + key + ": '" + value + "' (expected: any of " + String.join(", ", choices) + ")");
            }
        }
        return List.copyOf(chosen);
    }

    /**
     * Returns comma-separated {@code NAME=VALUE} pairs, by default none.
     *
     * @throws IllegalArgumentException if one is malformed
     */
    public Map<String, String> settings(String key) {
        String pairs = text(key, "");
        Map<String, String> settings = new LinkedHashMap<>();
        for (String pair : pairs.isEmpty() ? new String[0] : pairs.split(",", -1)) {
            int equals = pair.indexOf('=');
            if (equals < 1) {
                throw new IllegalArgumentException("--" + key + ": '" + pair + "' (expected: NAME=VALUE)");
            }
            settings.put(pair.substring(0, equals), pair.substring(equals + 1));
        }
        return settings;
    }

    /**
     * Reads an option whose value is in seconds and returns it in milliseconds.
     *
     * @throws IllegalArgumentException if the value is not a number
     */
    public long secondsAsMs(String key, double defaultSeconds) {
        String value = text(key, Double.toString(defaultSeconds));
        if (!value.matches("[0-9]+(\\.[0-9]+)?")) {
            throw new IllegalArgumentException("--" + key + ": '" + value + "' (expected: seconds)");
        }
        return Math.round(Double.parseDouble(value) * 1_000);
    }

    /**
     * Returns a required directory option as an absolute path, which need not exist.
     *
     * @throws IllegalArgumentException if it is missing
     */
    public Path directory(String key) {
        String directory = text(key, "");
        if (directory.isEmpty()) {
            throw new IllegalArgumentException("--" + key + ": '' (expected: a directory)");
        }
        return Path.of(directory).toAbsolutePath();
    }

    /** Whether {@code --key} or {@code --key true} was given. */
    public boolean flag(String key) {
        return Boolean.parseBoolean(text(key, "false"));
    }

    /**
     * Call after reading all options.
     *
     * @throws IllegalArgumentException if any option was not read
     */
    public void rejectUnknown() {
        if (!unread.isEmpty()) {
            throw new IllegalArgumentException("unknown options: " + unread);
        }
    }
}
