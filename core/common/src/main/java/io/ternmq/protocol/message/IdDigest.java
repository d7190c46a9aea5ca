package io.ternmq.protocol.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.regex.Pattern;

/** The SHA-256 that stands for a long message id in a database's columns, and so in its recall handles. */
public final class IdDigest {
    private static final int ID_BYTES_MAX = 64;
    private static final Pattern FORM = Pattern.compile("[A-Za-z0-9+/]{43}=");

    private IdDigest() {}

    /** Returns the id itself if it is short enough, and otherwise its digest in Base64. */
    public static String shorten(String id) {
        return id.getBytes(UTF_8).length <= ID_BYTES_MAX
                ? id
                : Base64.getEncoder().encodeToString(of(id));
    }

    /** Returns whether {@link #shorten} can have made this text of a long id. */
    public static boolean hasForm(String text) {
        return FORM.matcher(text).matches();
    }

    public static byte[] of(String text) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is not available", e);
        }
    }
}
