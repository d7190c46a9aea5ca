package io.ternmq.server.settings;

import io.ternmq.Credentials;
import io.ternmq.broker.account.CertificateNames;
import io.ternmq.broker.account.Secrets;
import io.ternmq.cli.text.CredentialsFile;
import io.ternmq.cli.text.TextFile;
import io.ternmq.pem.Pem;
import io.ternmq.protocol.access.IdentityProvider;
import io.ternmq.protocol.access.UserNames;
import io.ternmq.server.oidc.OidcSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * How clients log in, beyond the stored users.
 *
 * @param recovery the administrator to restore at the start; null for none
 * @param certificates names the users of client certificates
 * @param oidc null without an identity provider
 */
public record AccessPlan(
        @Nullable Credentials recovery,
        CertificateNames certificates,
        @Nullable OidcSettings oidc) {
    /** @throws SettingException if a file is unusable */
    static AccessPlan of(ServerConfig config) {
        return new AccessPlan(
                recovery(config.get(ServerSetting.ACCESS_RECOVERY_FILE)), certificates(config), oidc(config));
    }

    private static CertificateNames certificates(ServerConfig config) {
        try {
            return CertificateNames.parse(config.get(ServerSetting.TLS_PRINCIPAL_MAPPING_RULES));
        } catch (IllegalArgumentException malformed) {
            throw new SettingException(ServerSetting.TLS_PRINCIPAL_MAPPING_RULES.key() + ": " + malformed.getMessage());
        }
    }

    private static @Nullable OidcSettings oidc(ServerConfig config) {
        String issuer = config.get(ServerSetting.OIDC_ISSUER);
        String audience = config.get(ServerSetting.OIDC_AUDIENCE);
        if (issuer.isEmpty() != audience.isEmpty()) {
            throw new SettingException("oidc.issuer and oidc.audience: one of them alone (expected: both or neither)");
        } else if (issuer.isEmpty()) {
            return null;
        }
        Optional<Path> trusted = Optional.of(config.get(ServerSetting.OIDC_TRUST))
                .filter(file -> !file.isEmpty())
                .map(Path::of);
        String secretFile = config.get(ServerSetting.OIDC_CLIENT_SECRET_FILE);
        String clientId = config.get(ServerSetting.OIDC_CLIENT_ID);
        Setting<String> checked = ServerSetting.OIDC_ISSUER;
        try {
            OidcSettings.checkIssuer(issuer);
            checked = ServerSetting.OIDC_TRUST;
            if (trusted.isPresent()) {
                var unused = Pem.certificates(trusted.get());
            }
            checked = ServerSetting.OIDC_CLIENT_SECRET_FILE;
            return new OidcSettings(
                    new IdentityProvider.ProviderClient(
                            issuer,
                            audience,
                            clientId.isEmpty() ? audience : clientId,
                            config.get(ServerSetting.OIDC_SCOPE)),
                    secretFile.isEmpty()
                            ? ""
                            : TextFile.read(Path.of(secretFile)).strip(),
                    config.get(ServerSetting.OIDC_USER_CLAIM),
                    config.get(ServerSetting.OIDC_GROUPS_CLAIM),
                    Duration.ofMillis(config.get(ServerSetting.OIDC_SESSION_TIME)),
                    trusted,
                    Path.of(config.get(ServerSetting.DATA_DIR), "oidc-keys"));
        } catch (IOException | GeneralSecurityException | IllegalArgumentException unusable) {
            throw new SettingException(checked.key() + ": " + unusable.getMessage());
        }
    }

    private static @Nullable Credentials recovery(String file) {
        if (file.isEmpty()) {
            return null;
        }
        try {
            Credentials user = CredentialsFile.read(Path.of(file));
            UserNames.check(user.accessKey());
            var unused = Secrets.checked("secret", user.secretKey());
            return user;
        } catch (IOException | IllegalArgumentException unusable) {
            throw new SettingException(ServerSetting.ACCESS_RECOVERY_FILE.key() + ": " + unusable.getMessage());
        }
    }
}
