package io.ternmq.server.settings;

import io.ternmq.server.schema.SchemaRegistrySettings;
import io.ternmq.web.Bcrypt;
import io.ternmq.web.database.DatabaseBackend;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a server for a queue in a database.
 *
 * @param url the database's JDBC URL, which may hold a password
 * @param definitionsFile empty for none
 * @param schemas null without a schema registry
 */
public record StorePlan(
        String url,
        Map<String, String> engineSettings,
        DatabaseBackend.Options backend,
        Path dataDirectory,
        String definitionsFile,
        HttpPlan http,
        AccessPlan logins,
        @Nullable SchemaRegistrySettings schemas) {

    /** @throws SettingException if a setting is unusable, or does not apply to a database */
    public static StorePlan of(ServerConfig config) {
        rejectInapplicable(config);
        Path directory = Path.of(config.get(ServerSetting.DATA_DIR));
        return new StorePlan(
                config.get(ServerSetting.STORE_URL),
                engineSettings(config),
                new DatabaseBackend.Options(
                        config.get(ServerSetting.BROKER_NAME),
                        config.get(ServerSetting.ACCESS),
                        EngineSettings.secretKeys(config, false),
                        new Bcrypt(),
                        EngineSettings.memory(config),
                        directory,
                        true,
                        EngineSettings.audit(config)),
                directory,
                config.get(ServerSetting.DEFINITIONS),
                HttpPlan.of(config, EngineSettings.remoting(config).tls()),
                AccessPlan.of(config),
                SchemaRegistryPlan.of(config));
    }

    /**
     * Rejects settings that do not apply to a database. Ports of other protocols are allowed, because {@code --port}
     * sets them.
     */
    static void rejectInapplicable(ServerConfig config) {
        for (Setting<?> setting : ServerSetting.all()) {
            String text = config.rawValue(setting).text();
            boolean applies = setting.key()
                    .matches(
                            "(store|data|access|audit|oidc|tls|memory|logging)\\b.*|.*\\.(port|name)|server\\.(host|advertise)|http\\.(?!enabled).*"
                                    + "|registry\\.(credentials|tls).*|schema-registry\\..*");
            boolean isOffAnyway = setting.key().matches("(grpc|mqtt)\\.enabled");
            if (!applies
                    && !isOffAnyway
                    && !config.get(setting).equals(setting.parse(setting.defaultText(), "the defaults"))) {
                throw new SettingException(
                        setting.key() + ": '" + text
                                + "' (expected: the default, since it does not apply to a queue in a database; see store.settings)");
            }
        }
    }

    /** Returns the settings for the database engine, such as {@code prefix}. */
    public static Map<String, String> engineSettings(ServerConfig config) {
        return Stream.of(config.get(ServerSetting.STORE_SETTINGS).split(","))
                .filter(pair -> !pair.isEmpty())
                .map(pair -> pair.split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0].strip(), pair -> pair[1].strip(), (first, last) -> {
                    if (!first.equals(last)) {
                        throw new SettingException(ServerSetting.STORE_SETTINGS.key() + ": one name with the values '"
                                + first + "' and '" + last + "' (expected: each name once)");
                    }
                    return last;
                }));
    }

    /** Leaves out the URL. */
    @Override
    public String toString() {
        return "StorePlan[" + dataDirectory + "]";
    }
}
