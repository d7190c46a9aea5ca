package io.ternmq.server.oidc;

import io.ternmq.client.oauth.OAuthClient;
import io.ternmq.protocol.access.Issuer;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Which tokens of an issuer are accepted, and what they mean.
 *
 * @param aliases further values of the claim {@code iss}
 * @param userClaims the first one that a token has names its user
 */
public record IssuerSettings(
        Issuer kind,
        String url,
        List<String> aliases,
        List<String> audiences,
        List<String> userClaims,
        List<String> groupsClaims,
        Map<String, String> requiredClaims,
        KeySource keys) {
    /**
     * @param url empty to find it in the issuer's metadata
     * @param trusted the CA certificates of the issuer; empty for those of the JVM
     * @param tokenFile empty if anyone may read the keys
     * @param savedIn keeps the keys, so that tokens work after a start while the issuer is down
     */
    public record KeySource(Optional<URI> url, Optional<Path> trusted, Optional<Path> tokenFile, Path savedIn) {}

    /** Returns whether a value of the claim {@code iss} names this issuer. */
    public boolean isNamed(String claim) {
        return OAuthClient.isSameIssuer(url, claim)
                || aliases.stream().anyMatch(alias -> OAuthClient.isSameIssuer(alias, claim));
    }

    /** @throws IOException unless the file holds a token */
    public static void checkTokenFile(Path file) throws IOException {
        var _ = ProviderKeys.readToken(file);
    }
}
