package io.ternmq.pem;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The latest usable content of TLS files. Renewals are usually automated, so a faulty one would cut off all peers at
 * once. It therefore never replaces content that works. Thread-safe.
 */
public final class Reloading<T> {

    /** Reads and judges the content of some files. */
    public interface Source<T> {
        List<Path> files();

        T read() throws IOException, GeneralSecurityException;

        /** Throws if this process cannot use the content at all. May be slow; called once for each content. */
        default void tryOut(T content) throws GeneralSecurityException {}

        /** Throws if the renewed content lacks something that the current one shows to be needed. */
        default void compare(T current, T renewed) throws GeneralSecurityException {}

        /** Returns why peers would reject the content now. Called again and again, because validity depends on time. */
        Optional<String> fault(T content);
    }

    /** Receives one line for each renewal. This module has no logging library. */
    public record Log(Consumer<String> info, Consumer<String> warning) {}

    private final Source<T> source;
    private final Log log;
    private final AtomicBoolean isReloadingInBackground = new AtomicBoolean();
    private volatile T current;

    /** The bytes are compared, because a copy may keep a file's size and modification time. */
    private List<ByteBuffer> seenBytes;

    /** The files' content, if it can be used but is not in use yet. */
    private @Nullable T pending;

    private @Nullable String rejection;
    private boolean isTried;
    private @Nullable String trialFailure;

    /** Takes the files' content even if it has a fault, because there is nothing better. */
    public Reloading(Source<T> source, Log log) throws IOException, GeneralSecurityException {
        this.source = source;
        this.log = log;
        seenBytes = readBytes();
        current = source.read();
    }

    /** Returns the content in use, without reading the files. Does not block. */
    public T current() {
        return current;
    }

    /** Starts a {@link #reload} on another thread, unless one runs. For event loops, which must not wait for a disk. */
    public void reloadInBackground() {
        if (isReloadingInBackground.compareAndSet(false, true)) {
            var thread = new Thread(
                    () -> {
                        try {
                            var _ = reload();
                        } finally {
                            isReloadingInBackground.set(false);
                        }
                    },
                    "tern-tls-reload");
            thread.setDaemon(true);
            thread.start();
        }
    }

    /** Returns why the content in use does not work. */
    public synchronized Optional<String> fault() {
        if (!isTried) { // not at the start, which it would delay
            isTried = true;
            try {
                source.tryOut(current);
            } catch (GeneralSecurityException unusable) {
                trialFailure = unusable.getMessage();
            }
        }
        return Optional.ofNullable(trialFailure).or(() -> source.fault(current));
    }

    /** Returns why the last reload did not take what is in the files. */
    public synchronized Optional<String> rejection() {
        return Optional.ofNullable(rejection);
    }

    /** Reads the files, and returns the content in use: the same object as before, unless it has been renewed. */
    public synchronized T reload() {
        try {
            readIfChanged();
        } catch (IOException | GeneralSecurityException unusable) {
            pending = null;
            reject(String.valueOf(unusable.getMessage()));
        }
        T renewed = pending;
        if (renewed != null) {
            Optional<String> fault = source.fault(renewed);
            if (fault.isPresent() && fault().isEmpty()) {
                reject(fault.get());
            } else {
                current = renewed;
                isTried = true;
                trialFailure = null;
                pending = null;
                rejection = null;
                log.info()
                        .accept("Loaded the new TLS certificate from "
                                + source.files().get(0));
            }
        }
        return current;
    }

    private void readIfChanged() throws IOException, GeneralSecurityException {
        List<ByteBuffer> before = seenBytes;
        seenBytes = List.of(); // so that files that were missing count as changed
        seenBytes = readBytes();
        if (!seenBytes.equals(before)) {
            T read = source.read();
            if (read.equals(current)) {
                pending = null;
                rejection = null;
            } else {
                source.compare(current, read);
                source.tryOut(read);
                pending = read;
            }
        }
    }

    private List<ByteBuffer> readBytes() throws IOException {
        List<ByteBuffer> bytes = new ArrayList<>();
        for (Path file : source.files()) {
            bytes.add(ByteBuffer.wrap(PemFile.read(file)));
        }
        return bytes;
    }

    private void reject(String cause) {
        if (!cause.equals(rejection)) {
            rejection = cause;
            log.warning()
                    .accept("Failed to reload the TLS certificate from "
                            + source.files().get(0) + ", keeping the current one: " + cause);
        }
    }
}
