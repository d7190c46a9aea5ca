package io.ternmq.broker.account;

import io.ternmq.protocol.message.MessageProperties;
import io.ternmq.protocol.naming.SettingKey;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A bearer token that authenticates a program as a user. Only its digest is stored in the log.
 *
 * @param createdMs the creation time in epoch milliseconds
 * @param expiresMs the expiry time in epoch milliseconds; {@link Long#MAX_VALUE} for never
 */
public record AccessToken(String digest, String user, String label, long createdMs, long expiresMs) {
    /** The prefix of every token, which makes a leaked token recognisable. */
    public static final String PREFIX = "tern_";

    private static final int ID_CHARS = 12;
    private static final int LABEL_CHARS_MAX = 200;

    /** Throws {@link IllegalArgumentException} if the label is too long or not a single line. */
    public AccessToken {
        if (label.length() > LABEL_CHARS_MAX || label.chars().anyMatch(Character::isISOControl)) {
            throw new IllegalArgumentException("label: " + label.length()
                    + " characters (expected: one line, of at most " + LABEL_CHARS_MAX + ")");
        }
    }

    /** Returns a short public id that does not reveal the token. */
    public String id() {
        return digest.substring(0, ID_CHARS);
    }

    public static SettingKey key(String digest) {
        return new SettingKey(SettingKey.ACCOUNT_TOKENS, digest);
    }

    public String format() {
        Map<String, String> fields = new LinkedHashMap<>();
        fields.put("user", user);
        if (!label.isEmpty()) {
            fields.put("label", label);
        }
        fields.put("created", Long.toString(createdMs));
        fields.put("expires", Long.toString(expiresMs));
        return new String(MessageProperties.format(fields), StandardCharsets.UTF_8);
    }

    public static AccessToken parse(String digest, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        Map<String, String> fields = MessageProperties.parse(new UnsafeBuffer(bytes), 0, bytes.length);
        return new AccessToken(
                digest,
                Objects.requireNonNull(fields.get("user")),
                fields.getOrDefault("label", ""),
                Long.parseLong(fields.getOrDefault("created", "0")),
                Long.parseLong(fields.getOrDefault("expires", Long.toString(Long.MAX_VALUE))));
    }
}
