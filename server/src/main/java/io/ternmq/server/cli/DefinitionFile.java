package io.ternmq.server.cli;

import io.ternmq.admin.text.TextFile;
import io.ternmq.cli.text.YamlText;
import io.ternmq.http.api.DefinitionDocument;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads a definitions document from a user's file, in YAML or JSON, and fills in its secrets. */
final class DefinitionFile {
    private static final Pattern REFERENCE = Pattern.compile("\\$\\{(env|file):(.+)}");

    /** A mapping in YAML's flow style begins with a brace too, but not with a quoted key. */
    private static final Pattern JSON_START = Pattern.compile("\\s*\\{\\s*[\"}]");

    private final Path directory;
    private final Function<String, @Nullable String> variables;

    /** @param directory where the relative paths of secrets begin */
    DefinitionFile(Path directory, Function<String, @Nullable String> variables) {
        this.directory = directory;
        this.variables = variables;
    }

    /** @throws IllegalArgumentException if the text is no such document, or a secret is missing */
    DefinitionDocument parse(String text) {
        String json = JSON_START.matcher(text).lookingAt() ? text : YamlText.toJson(text, "body");
        return DefinitionDocument.parse(json).withSecrets(this::resolve);
    }

    private String resolve(String field, String value) {
        Matcher reference = REFERENCE.matcher(value);
        if (!reference.matches()) {
            if (value.startsWith("${") || (field.startsWith("user ") && !value.isEmpty())) {
                throw new IllegalArgumentException(field + ": not shown (expected: ${env:NAME} or ${file:PATH})");
            }
            return value;
        }
        String name = reference.group(2).strip();
        String secret = reference.group(1).equals("env") ? variables.apply(name) : read(field, name);
        // An empty value would remove the secret.
        if (secret == null || secret.isBlank()) {
            throw new IllegalArgumentException(field + ": " + value + " is not set, or empty (expected: the secret)");
        }
        return secret.replaceFirst("[\\r\\n]+\\z", "");
    }

    private String read(String field, String file) {
        try {
            return TextFile.read(directory.resolve(file));
        } catch (IOException unreadable) {
            throw new IllegalArgumentException(
                    field + ": " + directory.resolve(file) + ": " + unreadable.getMessage(), unreadable);
        }
    }
}
