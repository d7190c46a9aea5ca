package io.ternmq.server.oidc;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.crypto.factories.DefaultJWSVerifierFactory;
import com.nimbusds.jose.jwk.AsymmetricJWK;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.ternmq.broker.account.Secrets;
import io.ternmq.protocol.access.IdentityProvider;
import io.ternmq.protocol.access.IdentityProvider.Claims;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import java.text.ParseException;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;

/** Checks a JSON Web Token, and names the check that fails. Thread-safe, and does not block. */
final class TokenVerifier {
    /** The provider's clock may be this far ahead, which makes a new token seem to be from the future. */
    private static final long CLOCK_SKEW_MS = 60_000;

    private static final long LIFETIME_MS_MAX = Duration.ofDays(36_500).toMillis();
    private static final int SUBJECT_CHARS_MAX = 255;
    private static final int QUOTED_CHARS_MAX = 200;
    private static final int CACHED_MAX = 1_024;

    private final OidcSettings settings;
    private final Predicate<String> isIssuer;
    private final ProviderKeys keys;
    private final EpochClock clock;

    /** By the token's digest. HTTP clients repeat their token with every request. */
    private final Map<String, Verified> verified = new ConcurrentHashMap<>();

    private record Verified(Claims claims, JWKSet keys) {}

    TokenVerifier(OidcSettings settings, Predicate<String> isIssuer, ProviderKeys keys, EpochClock clock) {
        this.settings = settings;
        this.isIssuer = isIssuer;
        this.keys = keys;
        this.clock = clock;
    }

    /** See {@link IdentityProvider#verify}. */
    Claims verify(String token) {
        if (token.length() > IdentityProvider.TOKEN_CHARS_MAX) {
            throw rejected(token.length() + " characters", "at most " + IdentityProvider.TOKEN_CHARS_MAX);
        }
        String digest = Secrets.digest(token);
        JWKSet current = keys.current();
        Verified known = verified.get(digest);
        if (known != null && known.keys.equals(current) && clock.time() < known.claims.expiresMs()) {
            return known.claims;
        }
        Claims claims = check(token);
        if (verified.size() >= CACHED_MAX) {
            verified.clear();
        }
        verified.put(digest, new Verified(claims, current));
        return claims;
    }

    /** The signature comes after the cheap checks, so that only a token for this server can start a fetch of keys. */
    private Claims check(String token) {
        SignedJWT jwt;
        JWTClaimsSet claims;
        try {
            jwt = SignedJWT.parse(token);
            claims = jwt.getJWTClaimsSet();
        } catch (ParseException | RuntimeException malformed) {
            throw rejected("malformed or unsigned", "a signed JSON Web Token, or a token from 'tern token create'");
        }
        JWSAlgorithm algorithm = jwt.getHeader().getAlgorithm();
        if (!JWSAlgorithm.Family.RSA.contains(algorithm) && !JWSAlgorithm.Family.EC.contains(algorithm)) {
            throw rejected("algorithm " + quoted(algorithm), "an RSA or ECDSA signature, such as RS256");
        }
        if (claims.getIssuer() == null || !isIssuer.test(claims.getIssuer())) {
            throw rejected(
                    "issuer " + quoted(claims.getIssuer()), settings.client().issuer());
        }
        if (!claims.getAudience().contains(settings.client().audience())) {
            throw rejected(
                    "audience " + quoted(claims.getAudience()),
                    settings.client().audience() + "; in Keycloak, add an audience mapper to the client");
        }
        long expiresMs = expiry(claims);
        if (keys.matching(jwt.getHeader()).stream().noneMatch(key -> hasSigned(key, jwt))) {
            throw rejected("wrong signature", "one by " + settings.client().issuer());
        }
        return new Claims(subject(claims), groups(claims), expiresMs);
    }

    @SuppressWarnings("JavaUtilDate") // the library's type
    private long expiry(JWTClaimsSet claims) {
        long nowMs = clock.time();
        Date expiry = claims.getExpirationTime();
        Date begin = claims.getNotBeforeTime();
        if (expiry == null) {
            throw rejected("no expiry", "the claim exp");
        } else if (expiry.getTime() <= nowMs) {
            throw rejected(
                    "expired at " + expiry.toInstant(),
                    "a new one; the server's time is " + Instant.ofEpochMilli(nowMs));
        } else if (begin != null && begin.getTime() > nowMs + CLOCK_SKEW_MS) {
            throw rejected(
                    "not valid before " + begin.toInstant(), "the server's time, " + Instant.ofEpochMilli(nowMs));
        }
        return Math.min(expiry.getTime(), nowMs + LIFETIME_MS_MAX);
    }

    private static boolean hasSigned(JWK key, SignedJWT jwt) {
        try {
            return key instanceof AsymmetricJWK asymmetric
                    && jwt.verify(new DefaultJWSVerifierFactory()
                            .createJWSVerifier(jwt.getHeader(), asymmetric.toPublicKey()));
        } catch (JOSEException unsuitable) {
            return false;
        }
    }

    private String subject(JWTClaimsSet claims) {
        Object value = claim(claims, settings.userClaim());
        if (value instanceof String subject
                && !subject.isEmpty()
                && subject.length() <= SUBJECT_CHARS_MAX
                && subject.chars().noneMatch(Character::isISOControl)) {
            return subject;
        }
        throw rejected(
                "claim " + settings.userClaim() + " is " + quoted(value),
                "one line of 1 to " + SUBJECT_CHARS_MAX + " characters; see oidc.user-claim");
    }

    private List<String> groups(JWTClaimsSet claims) {
        Object value = claim(claims, settings.groupsClaim());
        if (value == null
                && claims.getClaim("_claim_names") instanceof Map<?, ?> elsewhere
                && elsewhere.containsKey(settings.groupsClaim())) {
            throw rejected(
                    "the provider has left out the claim " + settings.groupsClaim()
                            + ", as it does for a user with many groups",
                    "a token that holds them; have it send only the groups of this application");
        }
        // Keycloak can send a group as a path, and a scope is a text with spaces.
        Stream<?> values = value instanceof List<?> several ? several.stream() : Stream.ofNullable(value);
        return values.filter(String.class::isInstance)
                .map(String.class::cast)
                .flatMap(text ->
                        settings.groupsClaim().matches("scope|scp") ? Stream.of(text.split(" ", -1)) : Stream.of(text))
                .map(group -> group.startsWith("/") ? group.substring(1) : group)
                .toList();
    }

    /** Looks a name up as it is, since it may be a URL, and then as a path such as {@code realm_access.roles}. */
    private static @Nullable Object claim(JWTClaimsSet claims, String name) {
        Object value = claims.getClaim(name);
        if (value == null) {
            value = claims.getClaims();
            for (String step : name.split("\\.", -1)) {
                value = value instanceof Map<?, ?> nested ? nested.get(step) : null;
            }
        }
        return value;
    }

    /** Anyone can write these values, and they end up in the log. */
    static String quoted(@Nullable Object value) {
        String text = String.valueOf(value).replaceAll("\\p{Cc}", "?");
        return value == null ? "missing" : "'" + text.substring(0, Math.min(text.length(), QUOTED_CHARS_MAX)) + "'";
    }

    private static RejectedException rejected(String found, String expected) {
        return new RejectedException(ErrorCode.UNAUTHENTICATED, "token: " + found + " (expected: " + expected + ")");
    }
}
