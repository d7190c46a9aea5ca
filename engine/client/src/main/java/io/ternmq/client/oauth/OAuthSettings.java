package io.ternmq.client.oauth;

import io.ternmq.Credentials;
import io.ternmq.InvalidRequestException;
import io.ternmq.admin.text.TextFile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The Java client's settings {@code oauth.*}. */
public final class OAuthSettings {
    public static final String PREFIX = "oauth.";

    private static final String ISSUER = PREFIX + "issuer";
    private static final String SCOPE = PREFIX + "scope";
    private static final String PARAMETERS = PREFIX + "parameters";
    private static final String TRUST = PREFIX + "trust";
    private static final String TOKEN_FILE = PREFIX + "token-file";

    /** A file is read again after half of this time. */
    private static final Duration FILE_LIFETIME = Duration.ofSeconds(10);

    private OAuthSettings() {}

    /**
     * @param credentials the client's id and secret at the provider
     * @return empty without such settings
     * @throws IllegalArgumentException if a setting is unknown or invalid
     */
    public static Optional<BearerToken.Source> source(Map<String, String> settings, Optional<Credentials> credentials) {
        String file = settings.get(TOKEN_FILE);
        String issuer = settings.get(ISSUER);
        if (settings.isEmpty()) {
            return Optional.empty();
        } else if (file != null && settings.size() == 1 && credentials.isEmpty()) {
            return Optional.of(() -> read(Path.of(file)));
        } else if (issuer == null
                || credentials.isEmpty()
                || !Set.of(ISSUER, SCOPE, PARAMETERS, TRUST).containsAll(settings.keySet())) {
            throw new IllegalArgumentException("settings: " + new TreeSet<>(settings.keySet())
                    + (credentials.isEmpty() ? " without" : " with") + " credentials (expected: " + TOKEN_FILE
                    + " alone, or credentials and " + ISSUER + ", optionally with " + SCOPE + ", " + PARAMETERS
                    + " and " + TRUST + ")");
        }
        OAuthClient provider;
        try {
            provider = new OAuthClient(
                    issuer, Optional.ofNullable(settings.get(TRUST)).map(Path::of));
        } catch (IllegalArgumentException invalid) {
            throw new IllegalArgumentException(ISSUER + ", " + TRUST + ": " + invalid.getMessage(), invalid);
        }
        var client = new OAuthClient.Client(
                credentials.get().accessKey(), credentials.get().secretKey());
        Map<String, String> grant;
        try {
            grant = OAuthParameters.parse(settings.getOrDefault(PARAMETERS, ""));
        } catch (IllegalArgumentException invalid) {
            throw new IllegalArgumentException(PARAMETERS + ": " + invalid.getMessage(), invalid);
        }
        grant.put("grant_type", "client_credentials");
        grant.put("scope", settings.getOrDefault(SCOPE, ""));
        return Optional.of(() -> {
            try {
                return BearerToken.of(provider.post(OAuthClient.TOKEN_ENDPOINT, client, grant), "");
            } catch (OAuthClient.GrantException rejected) {
                throw new InvalidRequestException(
                        "cannot get a token for " + client + ": " + rejected.getMessage(), rejected);
            }
        });
    }

    private static BearerToken read(Path file) {
        try {
            String token = TextFile.read(file).strip();
            if (token.isEmpty()) {
                throw new InvalidRequestException(TOKEN_FILE + ": " + file + " is empty (expected: a token)");
            }
            return new BearerToken(token, FILE_LIFETIME);
        } catch (IOException unreadable) {
            throw new InvalidRequestException(
                    TOKEN_FILE + ": cannot read " + file + ": " + unreadable.getMessage(), unreadable);
        }
    }
}
