package io.ternmq.http.shards;

import io.ternmq.broker.account.Authentication;
import io.ternmq.broker.account.Principal;
import io.ternmq.broker.command.Refusal;
import io.ternmq.broker.command.RefusedException;
import io.ternmq.http.call.Problem;
import io.ternmq.http.call.ProblemException;
import io.ternmq.http.call.Visitor;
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
 * Lets a shard of a cluster ask another one in the name of a caller, who has shown the first one who he is: a header that is signed with a
 * secret of the cluster, good for one shard, method and address (URI), and for a minute. What the caller may do, each shard finds out for
 * itself. Thread-safe.
 * <pre>
 *   end, milliseconds since 1970 . "o" for the owner or "u" for a user, and his name . the shard's broker . HMAC-SHA256
 * </pre>
 * All but the end are in Base64.
 */
public final class ShardPass {
    /** The header. */
    public static final String HEADER = "Tern-Shard-Pass";

    /** Longer than a request may take, and clocks may differ. */
    private static final long LIFE_MS = 60_000;

    private static final String ALGORITHM = "HmacSHA256";
    private static final int PARTS = 4;

    /** HTTP's status for a request that came to another shard than it was meant for. That happens while no node leads the right one. */
    public static final int WRONG_SHARD = 421;

    /** Who may do everything, as {@link #who} writes him. */
    static final String OWNER = "o";

    private static final String USER = "u";

    private final Authentication authentication;
    private final LongSupplier clockMs;
    private final String broker;

    /**
     * @param broker of this server's shard
     * @param authentication knows the secret, and who users are
     * @param clockMs the time, in milliseconds since 1970
     */
    public ShardPass(String broker, Authentication authentication, LongSupplier clockMs) {
        this.broker = broker;
        this.authentication = authentication;
        this.clockMs = clockMs;
    }

    /** @return the caller as {@link #sign} wants him */
    static String who(Principal principal) {
        principal.toBeKnown();
        return principal.name().isEmpty() ? OWNER : USER + principal.name();
    }

    /** @return the header for one request; refuses while the cluster has no secret yet */
    String sign(String who, String shard, HttpMethod method, String uri) {
        String text = clockMs.getAsLong() + LIFE_MS + "." + encode(who) + "." + encode(shard);
        String secret = authentication.shardSecret();
        if (secret == null) {
            throw new RefusedException(Refusal.BUSY, "the cluster is being started; try again in a moment");
        }
        return text + "." + encode(mac(secret, text, method, uri));
    }

    /** @return who is behind the request; null when no shard has sent it; refuses what is not signed right */
    public @Nullable Visitor of(HttpServerRequest request) {
        String header = request.getHeader(HEADER);
        if (header == null) {
            return null;
        }
        String[] parts = header.split("\\.", -1);
        String secret = authentication.shardSecret();
        if (parts.length == PARTS && secret != null) {
            try {
                String text = header.substring(0, header.lastIndexOf('.'));
                byte[] right = mac(secret, text, request.method(), request.uri());
                boolean isOurs = MessageDigest.isEqual(Base64.getUrlDecoder().decode(parts[3]), right);
                if (isOurs && Long.parseLong(parts[0]) > clockMs.getAsLong()) {
                    checkShard(decode(parts[2]));
                    return visitor(decode(parts[1]));
                }
            } catch (IllegalArgumentException notOurs) {
                throw wrong();
            }
        }
        throw wrong();
    }

    private void checkShard(String meant) {
        if (!meant.equals(broker)) {
            throw new ProblemException(Problem.of(
                    WRONG_SHARD, "wrong-shard", "Another shard was asked", broker + " (expected: " + meant + ")"));
        }
    }

    private Visitor visitor(String who) {
        String name = who.substring(1);
        return who.startsWith(USER)
                ? new Visitor(() -> authentication.again(name), name)
                : new Visitor(() -> Principal.OWNER, "");
    }

    private static RefusedException wrong() {
        return new RefusedException(
                Refusal.UNAUTHENTICATED,
                HEADER + ": wrong or over (expected: none, or that of a shard of this cluster whose clock agrees)");
    }

    private static byte[] mac(String secret, String text, HttpMethod method, String uri) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(new SecretKeySpec(secret.getBytes(StandardCharsets.UTF_8), ALGORITHM));
            return mac.doFinal((text + " " + method + " " + uri).getBytes(StandardCharsets.UTF_8));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(ALGORITHM + " is part of every Java", e);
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
