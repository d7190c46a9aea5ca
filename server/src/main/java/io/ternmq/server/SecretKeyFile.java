package io.ternmq.server;

import io.ternmq.broker.account.SecretKeys;
import io.ternmq.cli.text.OwnerOnlyFile;
import io.ternmq.cli.text.TextFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Base64;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The key that encrypts user secrets, in a file readable only by the server's OS user. Thread-safe. */
final class SecretKeyFile implements SecretKeys {
    private static final Logger LOG = LoggerFactory.getLogger(SecretKeyFile.class);

    private final Path file;
    private volatile byte[] cached = new byte[0];

    SecretKeyFile(Path file) {
        this.file = file;
    }

    @Override
    public byte[] find() {
        return cached.length > 0 ? cached : reload();
    }

    Path path() {
        return file;
    }

    /** Rereads the file, which may have been replaced. Returns the last known key if the file is missing. */
    synchronized byte[] reload() {
        if (!Files.exists(file)) {
            return cached;
        }
        try {
            byte[] key = Base64.getDecoder().decode(TextFile.read(file).trim());
            if (key.length == KEY_BYTES) {
                cached = key;
                return key;
            }
        } catch (IllegalArgumentException e) { // omit the cause, which would reveal part of the file
            throw corrupt();
        } catch (IOException e) {
            throw new UncheckedIOException("key file " + file + ": " + e.getMessage(), e);
        }
        throw corrupt();
    }

    private IllegalStateException corrupt() {
        return new IllegalStateException("key file: " + file + " (expected: " + KEY_BYTES + " bytes in Base64)");
    }

    @Override
    public byte[] create() {
        byte[] key = new byte[KEY_BYTES];
        new SecureRandom().nextBytes(key);
        return storeIfAbsent(key);
    }

    /** Stores the key unless the file exists, and returns the key now in the file. */
    synchronized byte[] storeIfAbsent(byte[] key) {
        try {
            OwnerOnlyFile.create(file, Base64.getEncoder().encodeToString(key) + "\n");
            cached = key;
            LOG.info("Wrote the key file {}: keep a copy of it", file);
            return key;
        } catch (FileAlreadyExistsException exists) {
            return find();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
