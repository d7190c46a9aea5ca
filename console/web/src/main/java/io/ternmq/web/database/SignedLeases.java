package io.ternmq.web.database;

import io.ternmq.http.messaging.HttpMessaging;
import io.ternmq.jdbc.consume.DetachedLeases;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Base64;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encodes a lease as text for clients: its fields and their HMAC in URL-safe Base64, joined by a dot. No server keeps
 * the leases, so the signature is what proves that a message was delivered to the group. Thread-safe.
 */
final class SignedLeases {

    private static final String ALGORITHM = "HmacSHA256";
    private static final int SIGNATURE_BYTES = 16;

    private final SecretKeySpec key;

    /** @param secret the same on all servers of a queue */
    SignedLeases(String secret) {
        this.key = new SecretKeySpec(secret.getBytes(StandardCharsets.UTF_8), ALGORITHM);
    }

    String format(DetachedLeases.Id id) {
        String fields = encode(Stream.of(
                        id.group(),
                        id.topic(),
                        id.groupId(),
                        id.part(),
                        id.pos(),
                        id.attempt(),
                        id.takenMs(),
                        id.dueMs(),
                        id.storedMs(),
                        id.offerLease())
                .map(String::valueOf)
                .collect(Collectors.joining(" "))
                .getBytes(StandardCharsets.UTF_8));
        return sign(fields);
    }

    /** Parses a lease; rejects any text that {@link #format} did not produce. */
    DetachedLeases.Id parse(String text) {
        String encoded = text.substring(0, Math.max(0, text.indexOf('.')));
        if (!MessageDigest.isEqual(
                sign(encoded).getBytes(StandardCharsets.UTF_8), text.getBytes(StandardCharsets.UTF_8))) {
            throw HttpMessaging.invalidLease(text);
        }
        String[] fields = new String(Base64.getUrlDecoder().decode(encoded), StandardCharsets.UTF_8).split(" ", -1);
        return new DetachedLeases.Id(
                fields[0],
                fields[1],
                Integer.parseInt(fields[2]),
                Integer.parseInt(fields[3]),
                Long.parseLong(fields[4]),
                Integer.parseInt(fields[5]),
                Long.parseLong(fields[6]),
                Long.parseLong(fields[7]),
                fields.length > 8 ? Long.parseLong(fields[8]) : DetachedLeases.Id.STORED_MS_UNKNOWN,
                fields.length > 9 ? Long.parseLong(fields[9]) : 0);
    }

    private String sign(String encoded) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(key);
            return encoded
                    + '.'
                    + encode(Arrays.copyOf(mac.doFinal(encoded.getBytes(StandardCharsets.UTF_8)), SIGNATURE_BYTES));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(ALGORITHM + " must be available in every JVM", e);
        }
    }

    private static String encode(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}
