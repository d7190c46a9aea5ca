package io.ternmq.http.shards;

import io.ternmq.broker.account.Authentication;
import io.ternmq.broker.account.Principal;
import io.ternmq.http.call.CallerIdentity;
import io.ternmq.http.call.Problem;
import io.ternmq.http.call.ProblemException;
import io.ternmq.shard.command.ErrorCode;
import io.ternmq.shard.command.RejectedException;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.function.LongSupplier;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * The inter-shard token, with which a shard calls another on behalf of a caller that it has authenticated. It is a
 * header signed with a cluster secret, valid for one shard, method and URI, for one minute. Each shard authorizes the
 * caller itself. Thread-safe.
 * <pre>
 *   expiry in epoch ms . "o" for the owner or "u" for a user, then the name . target broker . HMAC-SHA256
 * </pre>
 * All parts but the expiry are in Base64.
 */
public final class ShardToken {
    public static final String HEADER = "Tern-Shard-Pass";

    /** Longer than the request timeout plus clock skew. */
    private static final long LIFETIME_MS = 60_000;

    private static final String ALGORITHM = "HmacSHA256";
    private static final int PARTS = 4;

    /**
     * The HTTP status for a request that reached the wrong shard, which happens while the intended shard has no
     * leader.
     */
    public static final int WRONG_SHARD = 421;

    /** The owner, who has all permissions, as {@link #encodeCaller} encodes it. */
    static final String OWNER = "o";

    private static final String USER = "u";

    private final Authentication authentication;
    private final LongSupplier clockMs;
    private final String broker;

    /**
     * @param broker the local shard's broker name
     * @param authentication provides the cluster secret and the users
     * @param clockMs epoch milliseconds
     */
    public ShardToken(String broker, Authentication authentication, LongSupplier clockMs) {
        this.broker = broker;
        this.authentication = authentication;
        this.clockMs = clockMs;
    }

    /** Encodes the caller for {@link #sign}. */
    static String encodeCaller(Principal principal) {
        principal.requireAuthenticated();
        return principal.name().isEmpty() ? OWNER : USER + principal.name();
    }

    /** Returns the header for one request; rejects the request while the cluster has no secret yet. */
    String sign(String caller, String shard, HttpMethod method, String uri) {
        String text = clockMs.getAsLong() + LIFETIME_MS + "." + encode(caller) + "." + encode(shard);
        String secret = authentication.shardSecret();
        if (secret == null) {
            throw new RejectedException(ErrorCode.BUSY, "the cluster is starting; try again shortly");
        }
        return text + "." + encode(mac(secret, text, method, uri));
    }

    /** Returns the original caller, or null if the request is not from a shard. Rejects an invalid token. */
    public @Nullable CallerIdentity verify(HttpServerRequest request) {
        String header = request.getHeader(HEADER);
        if (header == null) {
            return null;
        }
        String[] parts = header.split("\\.", -1);
        String secret = authentication.shardSecret();
        if (parts.length == PARTS && secret != null) {
            try {
                String text = header.substring(0, header.lastIndexOf('.'));
                byte[] expected = mac(secret, text, request.method(), request.uri());
                boolean isAuthentic =
                        MessageDigest.isEqual(Base64.getUrlDecoder().decode(parts[3]), expected);
                if (isAuthentic && Long.parseLong(parts[0]) > clockMs.getAsLong()) {
                    checkShard(decode(parts[2]));
                    return decodeCaller(decode(parts[1]));
                }
            } catch (IllegalArgumentException malformed) {
                throw invalidToken();
            }
        }
        throw invalidToken();
    }

    private void checkShard(String target) {
        if (!target.equals(broker)) {
            throw new ProblemException(Problem.of(
                    WRONG_SHARD,
                    "wrong-shard",
                    "The request reached the wrong shard",
                    broker + " (expected: " + target + ")"));
        }
    }

    private CallerIdentity decodeCaller(String caller) {
        String name = caller.substring(1);
        return caller.startsWith(USER)
                ? new CallerIdentity(() -> authentication.currentPrincipal(name), name)
                : new CallerIdentity(() -> Principal.OWNER, "");
    }

    private static RejectedException invalidToken() {
        return new RejectedException(
                ErrorCode.UNAUTHENTICATED,
                HEADER + ": invalid or expired (expected: none, or the token of a shard of this cluster with a "
                        + "synchronized clock)");
    }

    private static byte[] mac(String secret, String text, HttpMethod method, String uri) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(new SecretKeySpec(secret.getBytes(StandardCharsets.UTF_8), ALGORITHM));
            return mac.doFinal((text + " " + method + " " + uri).getBytes(StandardCharsets.UTF_8));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(ALGORITHM + " must be available in every JVM", e);
        }
    }

    private static String decode(String text) {
        return new String(Base64.getUrlDecoder().decode(text), StandardCharsets.UTF_8);
    }

    private static String encode(String text) {
        return encode(text.getBytes(StandardCharsets.UTF_8));
    }

    private static String encode(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}
