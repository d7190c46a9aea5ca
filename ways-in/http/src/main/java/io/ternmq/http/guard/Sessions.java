package io.ternmq.http.guard;

import io.ternmq.http.call.Call;
import io.vertx.core.http.Cookie;
import io.vertx.core.http.CookieSameSite;
import io.vertx.core.http.HttpServerRequest;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Base64;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Remembers in a cookie who has logged in. It is not kept anywhere, and has no secret in it: it is signed with a key that the server's
 * token makes, and with what proves the user, so that another token or password ends its sessions. Thread-safe.
 * <pre>
 *   end, seconds since 1970 . "u" for a user or "t" for who has shown the token, and his name, in Base64 . HMAC-SHA256 of both in Base64
 * </pre>
 */
public final class Sessions {
    /** The name of the cookie. */
    public static final String COOKIE = "tern-session";

    private static final Duration LIFE = Duration.ofDays(30);
    private static final String ALGORITHM = "HmacSHA256";
    private static final int PARTS = 3;
    private static final char USER = 'u';
    private static final char TOKEN = 't';

    private final SecretKeySpec key;
    private final LongSupplier clockMs;
    private final UnaryOperator<String> proofs;

    /**
     * Who has logged in.
     *
     * @param isUser whether he is a user; else he has shown the server's token, or has said his name only
     * @param name as users have it, or as he calls himself, which may be empty
     */
    public record Session(boolean isUser, String name) {}

    /**
     * @param secret makes the key
     * @param clockMs the time, in milliseconds since 1970
     * @param proofs yields for the name of a user what changes with his password
     */
    public Sessions(byte[] secret, LongSupplier clockMs, UnaryOperator<String> proofs) {
        this.key = new SecretKeySpec(secret, ALGORITHM);
        this.clockMs = clockMs;
        this.proofs = proofs;
    }

    /** Sets the cookie of a session that begins. */
    public void begin(Session session, Call call) {
        long endS = (clockMs.getAsLong() + LIFE.toMillis()) / 1_000;
        String who = (session.isUser ? USER : TOKEN) + session.name;
        String text = endS + "." + encode(who.getBytes(StandardCharsets.UTF_8));
        set(text + "." + encode(sign(text, session)), LIFE.toSeconds(), call);
    }

    /** Makes the browser forget its session. */
    public void end(Call call) {
        set("", 0, call);
    }

    /** Over TLS the browser is told never to send it without. */
    private static void set(String value, long ageS, Call call) {
        // The page's own origin shows TLS even behind a proxy that is not trusted.
        boolean isSecure = call.origin().isSecure()
                || Objects.requireNonNullElse(call.request().getHeader("Origin"), "")
                        .startsWith("https://");
        call.response()
                .addCookie(Cookie.cookie(COOKIE, value)
                        .setPath(call.origin().prefix() + "/")
                        .setHttpOnly(true)
                        .setSameSite(CookieSameSite.STRICT)
                        .setSecure(isSecure)
                        .setMaxAge(ageS));
    }

    /** @return whose session the request belongs to; null when there is none, or it has ended */
    public @Nullable Session find(HttpServerRequest request) {
        Cookie cookie = request.headers().contains("Cookie") ? request.getCookie(COOKIE) : null;
        String[] parts = cookie == null ? new String[0] : cookie.getValue().split("\\.", -1);
        if (parts.length != PARTS) {
            return null;
        }
        try {
            String who = new String(Base64.getUrlDecoder().decode(parts[1]), StandardCharsets.UTF_8);
            if (who.isEmpty()) {
                return null;
            }
            Session session = new Session(who.charAt(0) == USER, who.substring(1));
            byte[] signature = Base64.getUrlDecoder().decode(parts[2]);
            boolean isOurs = MessageDigest.isEqual(signature, sign(parts[0] + "." + parts[1], session));
            return isOurs && Long.parseLong(parts[0]) * 1_000 > clockMs.getAsLong() ? session : null;
        } catch (IllegalArgumentException notOurs) {
            return null;
        }
    }

    private byte[] sign(String text, Session session) {
        String signed = session.isUser ? text + "." + proofs.apply(session.name) : text;
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(key);
            return mac.doFinal(signed.getBytes(StandardCharsets.UTF_8));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(ALGORITHM + " is part of every Java", e);
        }
    }

    private static String encode(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}
