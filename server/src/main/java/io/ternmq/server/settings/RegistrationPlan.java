package io.ternmq.server.settings;

import io.ternmq.admin.text.TextFile;
import io.ternmq.registry.RegistryAccess;
import io.ternmq.registry.ServiceAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The settings for registering the server in a service registry. Without one, no registry classes are loaded. */
public record RegistrationPlan(ServiceAddress address, RegistryAccess access, Duration timeToLive) {

    /**
     * Reads the registry settings and the files they name, without connecting.
     *
     * @return null if no registry is configured
     * @throws SettingException if a file cannot be used
     */
    static @Nullable RegistrationPlan of(ServerConfig config) {
        String address = config.get(ServerSetting.REGISTRY_ADDRESS);
        if (address.isEmpty()) {
            return null;
        }
        try {
            ServiceAddress parsed = ServiceAddress.parse(address);
            RegistryAccess access = RegistryAccess.read(accessOptions(config));
            parsed.check(access);
            return new RegistrationPlan(
                    parsed, access, Duration.ofMillis(config.get(ServerSetting.REGISTRY_TIME_TO_LIVE)));
        } catch (IllegalArgumentException invalid) {
            throw new SettingException(String.valueOf(invalid.getMessage()));
        }
    }

    static boolean isAddress(String text) {
        try {
            return !ServiceAddress.parse(text).servers().isEmpty();
        } catch (IllegalArgumentException invalid) {
            return false;
        }
    }

    /**
     * Returns the registry credentials and TLS options that are set, keyed as the client library expects.
     *
     * @throws SettingException if the credentials file cannot be read
     */
    public static Map<String, String> accessOptions(ServerConfig serverConfig) {
        Map<String, String> access = new LinkedHashMap<>();
        access.put(RegistryAccess.CREDENTIALS, credentials(serverConfig.get(ServerSetting.REGISTRY_CREDENTIALS_FILE)));
        access.put(RegistryAccess.TLS_AUTHORITIES, serverConfig.get(ServerSetting.REGISTRY_TLS_AUTHORITIES));
        access.put(RegistryAccess.TLS_CERTIFICATE, serverConfig.get(ServerSetting.REGISTRY_TLS_CERTIFICATE));
        access.put(RegistryAccess.TLS_KEY, serverConfig.get(ServerSetting.REGISTRY_TLS_KEY));
        access.values().removeIf(String::isEmpty);
        return access;
    }

    private static String credentials(String file) {
        try {
            return file.isEmpty() ? "" : TextFile.read(Path.of(file)).strip();
        } catch (IOException unreadable) {
            throw new SettingException(ServerSetting.REGISTRY_CREDENTIALS_FILE.key() + ": '" + file
                    + "' (expected: a file that can be read): " + unreadable.getMessage());
        }
    }
}
