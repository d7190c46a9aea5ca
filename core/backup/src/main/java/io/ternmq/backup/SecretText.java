package io.ternmq.backup;

import io.ternmq.admin.text.TextFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads a small file with keys. */
public final class SecretText {
    private static final int BYTES_MAX = 1024 * 1024;

    private SecretText() {}

    /** @param name the parameter or variable that names the file, for errors */
    public static String read(String name, Path file) throws IOException {
        byte[] bytes;
        try (InputStream in = Files.newInputStream(file)) {
            bytes = in.readNBytes(BYTES_MAX + 1);
        } catch (IOException e) {
            throw new IOException(name + ": " + file + " (expected: a readable file)", e);
        }
        if (bytes.length > BYTES_MAX) {
            throw new IOException(name + ": " + file + " (expected: at most " + BYTES_MAX + " bytes)");
        }
        return TextFile.decodeLeniently(bytes);
    }
}
