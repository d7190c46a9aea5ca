package io.ternmq.broker.account;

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
}
