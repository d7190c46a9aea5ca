package io.ternmq.web;

import io.ternmq.admin.text.TextFile;
import io.ternmq.node.account.SecretFiles;
import io.ternmq.protocol.access.SecretKeys;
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
public final class SecretKeyFile implements SecretKeys {
    private static final Logger LOG = LoggerFactory.getLogger(SecretKeyFile.class);

    private final Path file;
    private final boolean isPolled;
    private volatile byte[] cached = new byte[0];

    public SecretKeyFile(Path file) {
        this(file, false);
    }

    /** @param isPolled whether the caller calls {@link #find} regularly, so that {@link #known} need not */
    public SecretKeyFile(Path file, boolean isPolled) {
        this.file = file;
        this.isPolled = isPolled;
    }

    @Override
    public byte[] find() {
        return cached.length > 0 ? cached : reload();
    }

    @Override
    public byte[] known() {
        return isPolled ? cached : find();
    }

    public Path path() {
        return file;
    }

    /** Rereads the file, which may have been replaced. Returns the last known key if the file is missing. */
    public synchronized byte[] reload() {
        if (!SecretFiles.exists(file)) {
            return cached;
        }
        try {
            // A key that was pasted from a web page may start with an invisible character.
            String text = TextFile.decodeAscii(Files.readAllBytes(file)).replaceFirst("^\\P{ASCII}+", "");
            byte[] key = Base64.getDecoder().decode(text.trim());
            if (key.length == KEY_BYTES) {
                cached = key;
                return key;
            }
        } catch (IllegalArgumentException e) { // omit the cause, which would reveal part of the file
            throw corrupt();
        } catch (IOException e) {
            throw new UncheckedIOException("key file " + file + ": " + e, e);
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
    public synchronized byte[] storeIfAbsent(byte[] key) {
        try {
            SecretFiles.create(file, Base64.getEncoder().encodeToString(key) + "\n");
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
