package io.ternmq.server.settings;

import io.ternmq.admin.text.TextFile;
import io.ternmq.pem.Pem;
import io.ternmq.pem.TlsCredentials;
import io.ternmq.server.schema.SchemaRegistrySettings;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads and checks the settings {@code schema-registry.*}. */
final class SchemaRegistryPlan {
    private SchemaRegistryPlan() {}

    /**
     * Returns null without a schema registry.
     *
     * @throws SettingException if the address or a file is unusable
     */
    static @Nullable SchemaRegistrySettings of(ServerConfig config) {
        String url = config.get(ServerSetting.SCHEMA_REGISTRY_URL);
        if (url.isEmpty()) {
            for (Setting<String> other :
                    List.of(ServerSetting.SCHEMA_REGISTRY_CREDENTIALS_FILE, ServerSetting.SCHEMA_REGISTRY_TRUST)) {
                if (!config.get(other).isEmpty()) {
                    throw new SettingException(
                            other.key() + ": '" + config.get(other) + "' (expected: only with schema-registry.url)");
                }
            }
            return null;
        }
        Setting<String> checked = ServerSetting.SCHEMA_REGISTRY_URL;
        try {
            URI address = address(url);
            checked = ServerSetting.SCHEMA_REGISTRY_CREDENTIALS_FILE;
            String credentials = credentials(config.get(checked));
            checked = ServerSetting.SCHEMA_REGISTRY_TRUST;
            String trusted = config.get(checked);
            return new SchemaRegistrySettings(
                    address,
                    credentials,
                    trusted.isEmpty()
                            ? null
                            : new TlsCredentials(null, Pem.certificates(Path.of(trusted))).newContext());
        } catch (IOException | GeneralSecurityException | IllegalArgumentException unusable) {
            throw new SettingException(checked.key() + ": " + unusable.getMessage());
        }
    }

    private static URI address(String url) {
        if (url.contains("@")) { // not quoted, because it holds a password
            throw new IllegalArgumentException(
                    "an address with a user (expected: USER:PASSWORD in schema-registry.credentials-file)");
        }
        URI address = URI.create(url.replaceAll("/+$", ""));
        if (address.getHost() == null
                || address.getPort() > 0xFFFF
                || address.getQuery() != null
                || address.getFragment() != null) {
            throw new IllegalArgumentException("'" + url + "' (expected: one address, such as http://127.0.0.1:8081)");
        }
        return address;
    }

    private static String credentials(String file) throws IOException {
        String line = file.isEmpty() ? "" : TextFile.read(Path.of(file)).strip();
        if (!file.isEmpty() && !line.matches("[^:\\v]+:\\V*")) {
            throw new IllegalArgumentException(file + " has other content (expected: one line USER:PASSWORD)");
        }
        return line;
    }
}
