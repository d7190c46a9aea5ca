package io.ternmq.server.settings;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The effective server configuration: explicit values plus defaults. The values are immutable. */
public final class ServerConfig {

    private final Map<String, Object> valueByKey;
    private final Map<String, RawValue> rawValueByKey;
    private final @Nullable RegistrySettings registry;
    private final Certificates certificates;

    /** A setting's value as the user wrote it, and where it came from. */
    public record RawValue(String text, String source) {}

    /** Only {@link SettingsReader} creates instances, which guarantees that each value has its setting's type. */
    ServerConfig(Map<String, Object> valueByKey, Map<String, RawValue> rawValueByKey) {
        this(valueByKey, rawValueByKey, null, new Certificates());
    }

    private ServerConfig(
            Map<String, Object> valueByKey,
            Map<String, RawValue> rawValueByKey,
            @Nullable RegistrySettings registry,
            Certificates certificates) {
        this.certificates = certificates;
        this.registry = registry;
        this.valueByKey = Map.copyOf(valueByKey);
        this.rawValueByKey = Map.copyOf(rawValueByKey);
    }

    /** Returns the text and source of a setting's value, even if it is the default. */
    public RawValue rawValue(Setting<?> setting) {
        RawValue given = rawValueByKey.get(setting.key());
        return given == null ? new RawValue(defaultText(setting), "default") : given;
    }

    /** Asking for client certificates would keep nobody out if plain text were accepted. */
    private String defaultText(Setting<?> setting) {
        return setting.equals(ServerSetting.TLS_REQUIRED)
                        && !get(ServerSetting.TLS_CLIENT_AUTHORITIES).isEmpty()
                ? "true"
                : setting.defaultText();
    }

    /**
     * Returns a copy in which one setting has a value that the server computed. The text and source that the user gave
     * for the setting are kept.
     */
    <T> ServerConfig with(Setting<T> setting, T value) {
        Map<String, Object> values = new HashMap<>(valueByKey);
        values.put(setting.key(), value);
        return new ServerConfig(values, rawValueByKey, null, certificates);
    }

    /** Returns a copy in which these settings have the values, texts and sources of another configuration. */
    ServerConfig withValuesOf(ServerConfig other, List<Setting<?>> settings) {
        Map<String, Object> values = new HashMap<>(valueByKey);
        Map<String, RawValue> rawValues = new HashMap<>(rawValueByKey);
        for (Setting<?> setting : settings) {
            values.compute(setting.key(), (key, old) -> other.valueByKey.get(key));
            rawValues.compute(setting.key(), (key, old) -> other.rawValueByKey.get(key));
        }
        return new ServerConfig(values, rawValues, null, certificates);
    }

    /** Returns a copy that references the registry that its values came from. Further copies drop the reference. */
    ServerConfig withRegistry(RegistrySettings source) {
        return new ServerConfig(valueByKey, rawValueByKey, source, certificates);
    }

    /** Returns the registry that the values came from, or null. */
    @Nullable
    RegistrySettings registry() {
        return registry;
    }

    /**
     * Returns advice on how to recover from a failed start with settings from a registry; empty if there is no registry
     * or the server has started.
     */
    public Optional<String> recovery() {
        return registry == null ? Optional.empty() : registry.recovery();
    }

    /** All copies of a configuration share the certificates that were loaded from its files. */
    Certificates certificates() {
        return certificates;
    }

    public boolean isSet(Setting<?> setting) {
        return rawValueByKey.containsKey(setting.key());
    }

    /** Returns the value that was set last, or the default. */
    @SuppressWarnings("unchecked") // the value was parsed by this setting's own type
    public <T> T get(Setting<T> setting) {
        Object value = valueByKey.get(setting.key());
        return value == null ? setting.parse(defaultText(setting), "the defaults") : (T) value;
    }
}
