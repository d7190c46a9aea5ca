package io.ternmq.bench.engine;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * Measures the best throughput that group commit can reach. Once all sender threads are waiting, one writer thread
 * writes and fsyncs their bytes and wakes them. No other work is done.
 */
final class GroupCommitBaseline {
    private final Path file;
    private final int threads;
    private final AtomicInteger sent = new AtomicInteger();
    private volatile int flushed;

    GroupCommitBaseline(Path file, int threads) {
        this.file = file;
        this.threads = threads;
    }

    /** Returns the acknowledgements per second over the given number of fsyncs. */
    double acksPerSecond(int bytes, int fsyncs) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocateDirect(bytes);
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            for (int i = 0; i < fsyncs; i++) {
                channel.write(buffer.clear(), (long) bytes * i);
            }
            channel.force(true);
            List<Thread> group = start(fsyncs);
            Stopwatch stopwatch = new Stopwatch();
            for (int i = 0; i < fsyncs; i++) {
                awaitSent((i + 1) * threads);
                channel.write(buffer.clear(), (long) bytes * i);
                channel.force(false);
                flushed = i + 1;
                group.forEach(LockSupport::unpark);
            }
            return threads * fsyncs / stopwatch.seconds();
        } finally {
            Files.deleteIfExists(file);
        }
    }

    private List<Thread> start(int fsyncs) {
        List<Thread> group = new ArrayList<>();
        for (int i = 0; i < threads; i++) {
            Thread thread = new Thread(() -> sendAndWait(fsyncs));
            group.add(thread);
            thread.start();
        }
        return group;
    }

    private void sendAndWait(int times) {
        for (int i = 0; i < times; i++) {
            sent.incrementAndGet();
            while (flushed <= i) {
                LockSupport.park(this);
            }
        }
    }

    @SuppressWarnings("ThreadPriorityCheck") // yields the CPU to the sender threads that it waits for
    private void awaitSent(int count) {
        while (sent.get() < count) {
            Thread.yield();
        }
    }
}
