package io.ternmq.bench.engine;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.SplittableRandom;

/** The baseline: the same bytes written sequentially to one file, with an fsync at the end. */
final class PlainFile {
    private static final int WRITE_BYTES = 256 << 10;

    private final Path file;

    PlainFile(Path file) {
        this.file = file;
    }

    /** Writes in large chunks and returns the elapsed seconds. */
    double write(long bytes) throws IOException {
        return write(bytes, WRITE_BYTES);
    }

    /** Writes in chunks of the given size and returns the elapsed seconds. */
    double write(long bytes, int writeBytes) throws IOException {
        byte[] content = new byte[writeBytes];
        new SplittableRandom(writeBytes).nextBytes(content);
        ByteBuffer buffer = ByteBuffer.allocateDirect(writeBytes).put(content);
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            Stopwatch stopwatch = new Stopwatch();
            for (long written = 0; written < bytes; written += writeBytes) {
                buffer.clear();
                while (buffer.hasRemaining()) {
                    channel.write(buffer);
                }
            }
            channel.force(false);
            return stopwatch.seconds();
        } finally {
            Files.deleteIfExists(file);
        }
    }

    /** Returns the rate of sequential write-and-fsync cycles of the given size. */
    double fsyncsPerSecond(int bytes, int count) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocateDirect(bytes);
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            long end = (long) bytes * count;
            // Fills the file with zeros before measuring, because log segments are preallocated in the same way.
            for (long at = 0; at < end; at += bytes) {
                channel.write(buffer.clear(), at);
            }
            channel.force(true);
            Stopwatch stopwatch = new Stopwatch();
            for (long at = 0; at < end; at += bytes) {
                channel.write(buffer.clear(), at);
                channel.force(false);
            }
            return count / stopwatch.seconds();
        } finally {
            Files.deleteIfExists(file);
        }
    }
}
