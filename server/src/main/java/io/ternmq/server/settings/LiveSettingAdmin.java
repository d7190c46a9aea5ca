package io.ternmq.server.settings;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.SettingAdmin;
import io.ternmq.protocol.access.SettingStore;
import java.util.List;

/** Validates setting changes and stores them in the metadata shard's log. Call only on admin threads. */
public record LiveSettingAdmin(LiveSettings settings, SettingStore store) implements SettingAdmin {
    private static final String SOURCE = "the request";
    private static final int VALUE_LENGTH_MAX = 64;

    @Override
    public List<SettingView> list() {
        return settings.views();
    }

    @Override
    public SettingView set(String key, String value) {
        Setting<?> setting = requireLive(key);
        if (value.length() > VALUE_LENGTH_MAX) {
            throw AdminException.invalid(key + ": " + value.length() + " characters (expected: "
                    + setting.type().expectation() + ")");
        }
        try {
            var _ = setting.parse(value.trim(), SOURCE);
        } catch (SettingException invalid) {
            throw AdminException.invalid(String.valueOf(invalid.getMessage()));
        }
        SettingView before = applied(setting);
        store.put(LiveSettings.storedKey(setting), setting.type().portable(value.trim()));
        return applied(setting).after(before);
    }

    @Override
    public SettingView reset(String key) {
        Setting<?> setting = requireLive(key);
        SettingView before = applied(setting);
        store.delete(LiveSettings.storedKey(setting));
        return applied(setting).after(before);
    }

    private SettingView applied(Setting<?> setting) {
        settings.load(store.committed());
        return settings.view(setting);
    }

    private static Setting<?> requireLive(String key) {
        Setting<?> setting;
        try {
            setting = SettingsReader.find(key, SOURCE);
        } catch (SettingException unknown) {
            throw new AdminException(
                    AdminException.Kind.NOT_FOUND, "unknown-name", String.valueOf(unknown.getMessage()));
        }
        if (!ServerSetting.live().contains(setting)) {
            throw AdminException.invalid(key + ": needs a restart (expected: a setting that 'tern settings list --live'"
                    + " shows; change others in the configuration)");
        }
        return setting;
    }
}
