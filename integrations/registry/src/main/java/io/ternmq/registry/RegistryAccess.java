package io.ternmq.registry;

import io.ternmq.pem.ClientFiles;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The credentials and TLS settings for a registry. Never prints its secret. */
public final class RegistryAccess {

    public static final String PREFIX = "registry.";

    /** The setting that holds a Consul token, or {@code USER:PASSWORD} for the other registries. */
    public static final String CREDENTIALS = PREFIX + "credentials";

    /**
     * The setting that names the file of trusted certificates, or {@code java} for the JVM's trust store. Without it,
     * TLS is off.
     */
    public static final String TLS_AUTHORITIES = PREFIX + "tls-authorities";

    public static final String TLS_CERTIFICATE = PREFIX + "tls-certificate";

    public static final String TLS_KEY = PREFIX + "tls-key";

    private static final List<String> NAMES = List.of(CREDENTIALS, TLS_AUTHORITIES, TLS_CERTIFICATE, TLS_KEY);

    private final String credentials;
    private final @Nullable ClientFiles<RegistryTls> tls;

    private RegistryAccess(String credentials, @Nullable ClientFiles<RegistryTls> tls) {
        this.credentials = credentials;
        this.tls = tls;
    }

    /**
     * Reads the settings and the files they name. A missing or empty value counts as unset.
     *
     * @throws IllegalArgumentException if a setting is unknown or a file is unusable
     */
    public static RegistryAccess read(Map<String, String> settings) {
        for (String name : settings.keySet()) {
            if (!NAMES.contains(name)) {
                throw new IllegalArgumentException(name + ": unknown (expected: one of " + NAMES + ")");
            }
        }
        return new RegistryAccess(
                settings.getOrDefault(CREDENTIALS, "").strip(),
                RegistryTls.of(
                        settings.getOrDefault(TLS_AUTHORITIES, ""),
                        settings.getOrDefault(TLS_CERTIFICATE, ""),
                        settings.getOrDefault(TLS_KEY, "")));
    }

    String credentials() {
        return credentials;
    }

    String user() {
        return credentials.split(":", 2)[0];
    }

    String password() {
        return credentials.substring(credentials.indexOf(':') + 1);
    }

    @Nullable
    ClientFiles<RegistryTls> tls() {
        return tls;
    }
}
