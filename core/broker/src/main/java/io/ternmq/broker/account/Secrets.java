package io.ternmq.broker.account;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.HexFormat;

/** Generates, validates and compares secrets. Thread-safe. */
public final class Secrets {
    private static final int RANDOM_BYTES = 24;
    private static final int CHARS_MIN = 6;
    private static final int CHARS_MAX = 256;

    private Secrets() {}

    /** Returns 32 cryptographically random URL-safe Base64 characters. */
    public static String random() {
        byte[] bytes = new byte[RANDOM_BYTES];
        new SecureRandom().nextBytes(bytes);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    /**
     * Throws {@link IllegalArgumentException} if the secret has an invalid length or control characters. The message
     * omits the value.
     */
    public static String checked(String what, String secret) {
        if (secret.length() < CHARS_MIN || secret.length() > CHARS_MAX) {
            throw new IllegalArgumentException(
                    what + ": " + secret.length() + " characters (expected: " + CHARS_MIN + ".." + CHARS_MAX + ")");
        }
        if (secret.chars().anyMatch(Character::isISOControl)) {
            throw new IllegalArgumentException(what + ": with control characters (expected: none)");
        }
        return secret;
    }

    /** Returns a fast digest, sufficient for random secrets that are only compared for equality. */
    public static String digest(String secret) {
        return HexFormat.of().formatHex(sha256(secret));
    }

    public static byte[] sha256(String text) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256", e);
        }
    }

    static boolean areEqual(byte[] one, byte[] other) {
        return MessageDigest.isEqual(one, other); // constant time
    }
}
