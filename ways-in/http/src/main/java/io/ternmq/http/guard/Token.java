package io.ternmq.http.guard;

import io.ternmq.log.storage.OwnerOnly;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Set;

/** The secret that callers from other machines must show. Kept in a file that only the server's user can read. Thread-safe. */
public final class Token {
    private static final int RANDOM_BYTES = 24;
    private static final int CHARS_MIN = 16;

    private final byte[] secret;

    private Token(String secret) {
        this.secret = secret.getBytes(StandardCharsets.UTF_8);
    }

    /** @return the token of the file, which is made with a random one when it is not there */
    public static Token keptIn(Path file) throws IOException {
        if (Files.exists(file)) {
            byte[] bytes = Files.readAllBytes(file);
            boolean isUtf16 = bytes.length > 0 && Byte.toUnsignedInt(bytes[0]) >= 0xFE; // its byte order mark
            String kept = new String(bytes, isUtf16 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8)
                    .replace("\uFEFF", "")
                    .strip();
            if (kept.length() < CHARS_MIN) {
                throw new IOException(
                        file + ": " + kept.length() + " characters (expected: a secret of at least " + CHARS_MIN + ")");
            }
            return new Token(kept);
        }
        String made = Base64.getUrlEncoder().withoutPadding().encodeToString(random());
        OwnerOnly.open(file, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE))
                .close();
        Files.writeString(file, made + System.lineSeparator(), StandardOpenOption.WRITE);
        return new Token(made);
    }

    /** @return bytes that nobody can guess */
    public static byte[] random() {
        byte[] random = new byte[RANDOM_BYTES];
        new SecureRandom().nextBytes(random);
        return random;
    }

    /** @return whether that is the token; takes as long for any text of a length */
    public boolean is(String text) {
        return MessageDigest.isEqual(secret, text.getBytes(StandardCharsets.UTF_8));
    }

    /** @return a copy of it */
    public byte[] secret() {
        return secret.clone();
    }
}
