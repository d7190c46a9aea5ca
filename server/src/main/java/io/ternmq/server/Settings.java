package io.ternmq.server;

import java.util.HashMap;
import java.util.Map;

/** The effective server configuration: explicit values plus defaults. Immutable. */
public final class Settings {

    private final Map<String, Object> valueByKey;
    private final Map<String, Written> writtenByKey;

    /** A setting's value as the user wrote it, and where it came from. */
    public record Written(String text, String source) {}

    /** Only {@link SettingsReader} creates instances, which guarantees that each value has its setting's type. */
    Settings(Map<String, Object> valueByKey, Map<String, Written> writtenByKey) {
        this.valueByKey = Map.copyOf(valueByKey);
        this.writtenByKey = Map.copyOf(writtenByKey);
    }

    /** Returns the text and source of a setting's value, even if it is the default. */
    public Written written(Setting<?> setting) {
        return writtenByKey.getOrDefault(setting.key(), new Written(setting.defaultText(), "default"));
    }

    /** Returns a copy with one derived value replaced. */
    <T> Settings with(Setting<T> setting, T value) {
        Map<String, Object> values = new HashMap<>(valueByKey);
        values.put(setting.key(), value);
        return new Settings(values, writtenByKey);
    }

    /** Returns the value that was set last, or the default. */
    @SuppressWarnings("unchecked") // the value was parsed by this setting's own type
    public <T> T get(Setting<T> setting) {
        Object value = valueByKey.get(setting.key());
        return value == null ? setting.parse(setting.defaultText(), "the defaults") : (T) value;
    }
}
