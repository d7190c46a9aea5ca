package io.ternmq.bench.compare;

import io.ternmq.bench.load.SteadyProducer;
import java.io.IOException;
import java.nio.file.ClosedWatchServiceException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchEvent;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Observes the files that arrive in a backup's directory, and which of a producer's messages they hold. Thread-safe.
 */
final class WatchedStore implements AutoCloseable {
    private static final long WAIT_NS_MAX = TimeUnit.MINUTES.toNanos(5);

    private final Path directory;
    private final SteadyProducer producer;
    private final WatchService watcher;

    private long roundBytes;
    private long otherBytes;
    private int logPieceCount;
    private int manifestCount;
    private long storedCount;
    private double exposureSeconds;
    private @Nullable Exception failure;

    private WatchedStore(Path directory, SteadyProducer producer) throws IOException {
        this.directory = directory;
        this.producer = producer;
        this.watcher = directory.getFileSystem().newWatchService();
    }

    static WatchedStore start(Path directory, SteadyProducer producer) throws IOException {
        var store = new WatchedStore(directory, producer);
        var _ = directory.register(store.watcher, StandardWatchEventKinds.ENTRY_CREATE);
        new Thread(store::watch, "watched-store").start();
        return store;
    }

    private void watch() {
        try {
            while (true) {
                WatchKey key = watcher.take();
                for (WatchEvent<?> event : key.pollEvents()) {
                    if (!(event.context() instanceof Path name)) {
                        throw new IOException(directory + ": some new files were not reported");
                    }
                    onCreated(name.toString(), System.nanoTime());
                }
                var _ = key.reset();
            }
        } catch (ClosedWatchServiceException closed) {
            // The run has ended.
        } catch (IOException | InterruptedException e) {
            fail(e);
        }
    }

    private synchronized void fail(Exception cause) {
        failure = cause;
        notifyAll();
    }

    /** A file gets its final name once it is complete. */
    private synchronized void onCreated(String name, long nowNs) throws IOException {
        if (name.endsWith(".tmp")) {
            return;
        }
        if (name.startsWith("round-")) {
            exposureSeconds = exposureSeconds(nowNs);
            byte[] round = Files.readAllBytes(directory.resolve(name));
            storedCount = Math.max(storedCount, producer.lastSequenceIn(round) + 1);
            roundBytes += round.length;
            return;
        }
        otherBytes += Files.size(directory.resolve(name));
        if (name.endsWith(".manifest")) {
            manifestCount++;
        } else if (name.contains("-log-")) {
            logPieceCount++;
            notifyAll();
        }
    }

    private double exposureSeconds(long nowNs) {
        return Math.max(exposureSeconds, producer.acknowledgements().ageSeconds(storedCount, nowNs));
    }

    /**
     * Returns the longest time, since the last call, that an acknowledged message was in no round. A site that is lost
     * at the worst moment loses the sends of that time.
     */
    synchronized double takeExposureSeconds() throws IOException {
        check();
        double seconds = exposureSeconds(System.nanoTime());
        exposureSeconds = 0;
        return seconds;
    }

    synchronized long roundBytes() {
        return roundBytes;
    }

    synchronized long otherBytes() {
        return otherBytes;
    }

    synchronized int manifestCount() {
        return manifestCount;
    }

    /** Waits until an ordinary backup adds a further piece of the log. */
    synchronized void awaitLogPiece() throws IOException, InterruptedException {
        long deadlineNs = System.nanoTime() + WAIT_NS_MAX;
        for (int before = logPieceCount; logPieceCount == before; ) {
            check();
            if (deadlineNs - System.nanoTime() <= 0) {
                throw new IOException("no backup copies the log; see logs/ternmq.out in the work directory");
            }
            TimeUnit.NANOSECONDS.timedWait(this, deadlineNs - System.nanoTime());
        }
    }

    private void check() throws IOException {
        if (failure != null) {
            throw new IOException("cannot watch " + directory, failure);
        }
    }

    @Override
    public void close() throws IOException {
        watcher.close();
    }
}
