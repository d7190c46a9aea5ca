package io.ternmq.server.settings;

import io.ternmq.Credentials;
import io.ternmq.broker.account.CertificateNames;
import io.ternmq.broker.account.Secrets;
import io.ternmq.cli.text.CredentialsFile;
import io.ternmq.protocol.access.UserNames;
import io.ternmq.server.oidc.OidcSettings;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * How clients log in, beyond the stored users.
 *
 * @param firstAdministrator the first user of a server that requires logins; null to generate its secret
 * @param recovery the administrator to restore at the start; null for none
 * @param certificates names the users of client certificates
 * @param oidc null without an identity provider
 */
public record AccessPlan(
        @Nullable Credentials firstAdministrator,
        @Nullable Credentials recovery,
        CertificateNames certificates,
        @Nullable OidcSettings oidc) {
    /** @throws SettingException if a file is unusable, or settings conflict */
    static AccessPlan of(ServerConfig config) {
        return new AccessPlan(
                credentials(config, ServerSetting.ACCESS_FIRST_ADMIN_FILE),
                credentials(config, ServerSetting.ACCESS_RECOVERY_FILE),
                certificates(config),
                OidcPlan.of(config));
    }

    private static CertificateNames certificates(ServerConfig config) {
        try {
            return CertificateNames.parse(config.get(ServerSetting.TLS_PRINCIPAL_MAPPING_RULES));
        } catch (IllegalArgumentException malformed) {
            throw new SettingException(ServerSetting.TLS_PRINCIPAL_MAPPING_RULES.key() + ": " + malformed.getMessage());
        }
    }

    private static @Nullable Credentials credentials(ServerConfig config, Setting<String> setting) {
        String file = config.get(setting);
        if (file.isEmpty()) {
            return null;
        }
        try {
            Credentials user = CredentialsFile.read(Path.of(file));
            UserNames.check(user.accessKey());
            var _ = Secrets.checked("secret", user.secretKey());
            return user;
        } catch (IOException | IllegalArgumentException unusable) {
            throw new SettingException(setting.key() + ": " + unusable.getMessage());
        }
    }
}
