package io.ternmq.cli.text;

import io.ternmq.Credentials;
import io.ternmq.admin.text.TextFile;
import io.ternmq.protocol.access.UserNames;
import io.ternmq.protocol.file.AtomicFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Properties;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes a file with a user's name and secret, in the lines {@code user=NAME} and {@code secret=SECRET}. It
 * can also read RocketMQ's {@code tools.yml}, which has the lines {@code accessKey: NAME} and
 * {@code secretKey: SECRET}.
 */
public final class CredentialsFile {

    /** A YAML scalar: quoted (group 2) or plain (group 3), and an optional comment. */
    private static final Pattern SCALAR =
            Pattern.compile("^(?:([\"'])(.*?)\\1|(.*?))(?:\\s+#.*|\\s*)$", Pattern.DOTALL);

    private static final Pattern QUOTE_OR_SPACE = Pattern.compile("[\"'\\h]");

    private CredentialsFile() {}

    /** @throws IOException if it cannot be read */
    public static Credentials read(Path file) throws IOException {
        Properties lines = PropertiesFile.parse(TextFile.read(file));
        String user = value(lines, "user", "accessKey");
        String secret = value(lines, "secret", "secretKey");
        if (user == null || secret == null) {
            throw new IllegalArgumentException(file + ": no " + (user == null ? "user" : "secret")
                    + " (expected: the lines user=NAME and secret=SECRET)");
        }
        if (QUOTE_OR_SPACE.matcher(user).find() && !UserNames.isValid(user)) {
            throw new IllegalArgumentException(
                    file + ": user '" + user + "' (expected: a name without quotes or a comment)");
        }
        return new Credentials(user, secret);
    }

    private static @Nullable String value(Properties lines, String name, String rocketMqName) {
        String value = lines.getProperty(name, unquoted(lines.getProperty(rocketMqName, "")))
                .strip();
        return value.isEmpty() ? null : value;
    }

    private static String unquoted(String yamlValue) {
        return SCALAR.matcher(yamlValue).replaceFirst("$2$3");
    }

    /**
     * Creates a credentials file that only its owner can read.
     *
     * @throws IOException if it exists or cannot be written
     */
    public static void write(Path file, Credentials credentials) throws IOException {
        String text = "user=" + credentials.accessKey() + "\nsecret=" + credentials.secretKey() + "\n";
        AtomicFile.create(file, text.replace("\\", "\\\\"));
    }
}
