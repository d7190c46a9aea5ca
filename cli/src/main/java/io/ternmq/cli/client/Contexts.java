package io.ternmq.cli.client;

import io.ternmq.admin.text.TextFile;
import io.ternmq.cli.terminal.UsageException;
import io.ternmq.cli.text.PropertiesFile;
import io.ternmq.protocol.file.AtomicFile;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The user's named connection settings. Each is a file {@code NAME.context} with options as properties, and the file
 * {@code current} names the one in use. Only their owner can read the files, since an address may hold a password.
 */
public record Contexts(Path directory) {
    private static final String SUFFIX = ".context";
    private static final String LOGIN_SUFFIX = ".login";
    private static final String CURRENT = "current";

    public static Contexts ofUser() {
        String chosen = System.getenv().getOrDefault("TERN_CONTEXT_DIR", "");
        return new Contexts(
                chosen.isEmpty() ? Path.of(System.getProperty("user.home"), ".config", "tern") : Path.of(chosen));
    }

    public List<String> names() {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(file -> file.endsWith(SUFFIX))
                    .map(file -> file.substring(0, file.length() - SUFFIX.length()))
                    .sorted()
                    .toList();
        } catch (IOException unreadable) {
            throw failure("read", directory, unreadable);
        }
    }

    public Optional<String> current() {
        return text(directory.resolve(CURRENT)).map(String::strip).filter(name -> !name.isEmpty());
    }

    /** Returns a context's options by name, without the dashes. Throws if there is no such context. */
    public Map<String, String> options(String name) {
        return properties(file(name, SUFFIX))
                .orElseThrow(() -> new UsageException(
                        "context: '" + name + "' (expected: one of " + names() + "; 'tern context add' creates one)"));
    }

    /** Creates or replaces a context. Its tokens are deleted, since they may be for another server. */
    public void put(String name, Map<String, String> options) {
        deleteLogin(name);
        write(file(name, SUFFIX), options);
    }

    public void use(String name) {
        var _ = options(name);
        write(directory.resolve(CURRENT), name + "\n");
    }

    /** Makes commands use no context unless they name one. */
    public void useNone() {
        remove(directory.resolve(CURRENT));
    }

    public void delete(String name) {
        var _ = options(name);
        if (current().equals(Optional.of(name))) {
            useNone();
        }
        deleteLogin(name);
        remove(file(name, SUFFIX));
    }

    /** Returns the tokens that {@code tern login} has saved for a context. */
    public Optional<Map<String, String>> login(String name) {
        return properties(file(name, LOGIN_SUFFIX));
    }

    void putLogin(String name, Map<String, String> login) {
        write(file(name, LOGIN_SUFFIX), login);
    }

    public void deleteLogin(String name) {
        remove(file(name, LOGIN_SUFFIX));
    }

    /** Runs the work while no other command renews a token, because a refresh token may work only once. */
    <T> T locked(Supplier<T> work) {
        Path lock = directory.resolve("lock");
        synchronized (Contexts.class) {
            try (var channel = FileChannel.open(lock, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
                var _ = channel.lock(); // closing the channel releases it
                return work.get();
            } catch (IOException unwritable) {
                throw failure("lock", lock, unwritable);
            }
        }
    }

    private Path file(String name, String suffix) {
        if (!name.matches("\\w[\\w.-]{0,63}")) {
            throw new UsageException("context: '" + name + "' (expected: 1 to 64 letters, digits and ._-)");
        }
        return directory.resolve(name + suffix);
    }

    private static Optional<String> text(Path file) {
        try {
            return Files.exists(file) ? Optional.of(TextFile.read(file)) : Optional.empty();
        } catch (IOException unreadable) {
            throw failure("read", file, unreadable);
        }
    }

    private static Optional<Map<String, String>> properties(Path file) {
        return text(file).map(text -> {
            try {
                Map<String, String> values = new TreeMap<>();
                PropertiesFile.parse(text).forEach((key, value) -> values.put((String) key, (String) value));
                return values;
            } catch (IOException malformed) {
                throw failure("read", file, malformed);
            }
        });
    }

    private void write(Path file, Map<String, String> values) {
        var properties = new Properties();
        properties.putAll(values);
        var text = new StringWriter();
        try {
            properties.store(text, null);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        write(file, text.toString());
    }

    /** Replaces the file in one step, because other commands may be reading it. */
    private void write(Path file, String text) {
        try {
            Files.createDirectories(directory);
            AtomicFile.replace(file, AtomicFile.uniqueTemporary(file), text.getBytes(StandardCharsets.UTF_8));
        } catch (IOException unwritable) {
            throw failure("write", file, unwritable);
        }
    }

    private static void remove(Path file) {
        try {
            var _ = Files.deleteIfExists(file);
        } catch (IOException unwritable) {
            throw failure("delete", file, unwritable);
        }
    }

    private static UsageException failure(String action, Path file, IOException cause) {
        return new UsageException("context: cannot " + action + " " + file + ": " + cause.getMessage());
    }
}
