package io.ternmq.http.auth;

import io.ternmq.admin.text.TextFile;
import io.ternmq.node.account.SecretFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * The secret that remote callers must present. Stored in a file that only the server's OS user can read. Thread-safe.
 */
public final class ServerToken {
    private static final int RANDOM_BYTES = 24;
    private static final int CHARS_MIN = 16;

    private final byte[] secret;
    private final @Nullable Instant createdAt;

    private ServerToken(String secret, @Nullable Instant createdAt) {
        this.createdAt = createdAt;
        this.secret = secret.getBytes(StandardCharsets.UTF_8);
    }

    public static ServerToken of(String secret) {
        if (secret.length() < CHARS_MIN) {
            throw new IllegalArgumentException(
                    "token: " + secret.length() + " characters (expected: a secret of at least " + CHARS_MIN + ")");
        }
        return new ServerToken(secret, null);
    }

    /** Loads the token from the file, creating the file with a random token if it does not exist. */
    public static ServerToken loadOrCreate(Path file) throws IOException {
        if (SecretFiles.exists(file)) {
            String stored = TextFile.decodeLeniently(Files.readAllBytes(file)).strip();
            if (stored.length() < CHARS_MIN) {
                throw new IOException(file + ": " + stored.length() + " characters (expected: a secret of at least "
                        + CHARS_MIN + ")");
            }
            return new ServerToken(
                    stored, Instant.ofEpochMilli(Files.getLastModifiedTime(file).toMillis()));
        }
        String generated = randomText();
        SecretFiles.create(file, generated + System.lineSeparator());
        return loadOrCreate(file);
    }

    public static byte[] random() {
        byte[] random = new byte[RANDOM_BYTES];
        new SecureRandom().nextBytes(random);
        return random;
    }

    public static String randomText() {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(random());
    }

    /** Compares the text with the token in constant time. */
    public boolean matches(String text) {
        return MessageDigest.isEqual(secret, text.getBytes(StandardCharsets.UTF_8));
    }

    public byte[] secret() {
        return secret.clone();
    }

    /** Returns null unless the token is from a file. */
    public @Nullable Instant createdAt() {
        return createdAt;
    }
}
