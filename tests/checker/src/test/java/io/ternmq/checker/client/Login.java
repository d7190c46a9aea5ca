package io.ternmq.checker.client;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** A user's credentials. Only REST needs the token. */
public record Login(String user, String secret, String token) {
    private static final String FILE = "login";

    /** Returns the administrator of the run with this directory, if its servers have users. */
    public static Optional<Login> load(Path directory) throws IOException {
        if (!Files.exists(directory.resolve(FILE))) {
            return Optional.empty();
        }
        List<String> lines = Files.readAllLines(directory.resolve(FILE));
        return Optional.of(new Login(lines.get(0), lines.get(1), lines.get(2)));
    }

    public void save(Path directory) throws IOException {
        Files.write(directory.resolve(FILE), List.of(user, secret, token));
    }
}
