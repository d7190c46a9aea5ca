package io.ternmq.server.oidc;

import io.ternmq.client.oauth.OAuthClient;
import io.ternmq.protocol.access.IdentityProvider;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * The settings {@code oidc.*}.
 *
 * @param clientSecret empty for a public client
 * @param trusted the CA certificates of the provider; empty for those of the JVM
 * @param keyFile keeps the provider's public keys, so that tokens work after a start while the provider is down
 */
public record OidcSettings(
        IdentityProvider.ProviderClient client,
        String clientSecret,
        String userClaim,
        String groupsClaim,
        Duration sessionTime,
        Optional<Path> trusted,
        Path keyFile) {
    /** @throws IllegalArgumentException unless the address is safe to take keys from */
    public static void checkIssuer(String issuer) {
        var unused = OAuthClient.secure(issuer);
    }

    /** Omits the secret. */
    @Override
    public String toString() {
        return client.toString();
    }
}
