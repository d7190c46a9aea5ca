package io.ternmq.protocol.access;

import java.util.regex.Pattern;

/** The forms of a user's name. */
public final class UserNames {
    /** Kafka's {@code User:*}. Its grants and DENY rules apply to every user, and nobody can log in as it. */
    public static final String EVERYONE = "*";

    private static final int PLAIN_CHARS_MAX = 128;
    private static final int ISSUED_CHARS_MAX = 512;

    private static final Pattern PLAIN =
            Pattern.compile("(?! )[\\p{L}\\p{M}\\p{Nd} ._@:+-]{1," + PLAIN_CHARS_MAX + "}(?<! )");
    private static final Pattern DISTINGUISHED = Pattern.compile("[A-Za-z0-9.]+=\\P{Cc}*");
    private static final Pattern SUBJECT = Pattern.compile("[^/\\p{Cc}]*");

    /** A token's group loses its first slash, so a name that begins with one would match nobody. */
    private static final Pattern GROUP = Pattern.compile("(?!/)\\P{Cc}*");

    private UserNames() {}

    /** Returns whether every version accepts the name. The other forms need the feature {@code ACL_RULES}. */
    public static boolean isPlain(String name) {
        return PLAIN.matcher(name).matches();
    }

    /** Returns whether the name is a certificate's subject, such as {@code CN=shop,O=Acme}. */
    public static boolean isDistinguished(String name) {
        return name.indexOf('=') > 0 && DISTINGUISHED.matcher(name).matches();
    }

    public static boolean isOfProvider(String name) {
        Issuer ofUser = Issuer.ofUser(name);
        Issuer ofGroup = Issuer.ofGroup(name);
        return (ofUser != null
                        && SUBJECT.matcher(name.substring(ofUser.userPrefix().length()))
                                .matches())
                || (ofGroup != null
                        && GROUP.matcher(name.substring(ofGroup.groupPrefix().length()))
                                .matches());
    }

    public static boolean isValid(String name) {
        return isPlain(name)
                || name.equals(EVERYONE)
                || (name.length() <= ISSUED_CHARS_MAX && (isDistinguished(name) || isOfProvider(name)));
    }

    /** Throws {@link IllegalArgumentException} if the name is invalid. */
    public static void check(String name) {
        if (!isValid(name)) {
            throw new IllegalArgumentException("user: '" + name + "' (expected: " + expectation(name) + ")");
        }
    }

    private static String expectation(String name) {
        String oneLine = "one line of up to " + ISSUED_CHARS_MAX + " characters, ";
        if (Issuer.ofUser(name) != null) {
            return oneLine + "with %2F for each slash of the subject";
        } else if (Issuer.ofGroup(name) != null) {
            return oneLine + "without the first slash of the group's path";
        }
        return "1 to " + PLAIN_CHARS_MAX
                + " letters, digits, inner spaces and ._@:+-, or a distinguished name of up to " + ISSUED_CHARS_MAX
                + " characters";
    }
}
