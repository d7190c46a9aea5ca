package io.ternmq;

import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** Reads a topic's partitions from offsets that the caller controls. Not thread-safe, except for {@link #close}. */
public interface Reader extends AutoCloseable {

    /**
     * Returns the partitions being read.
     *
     * @return the sorted partitions
     */
    List<Partition> partitions();

    /**
     * Reads the next messages.
     *
     * @param countMax the maximum number of messages, 1 to 1,024
     * @param wait how long to wait for the first message; zero to return immediately
     * @return the messages, in order within each partition; empty on timeout
     */
    List<ReceivedMessage> read(int countMax, Duration wait);

    /**
     * Returns the offset of the next message to read.
     *
     * @param partition one of {@link #partitions}
     * @return the offset
     */
    long position(Partition partition);

    /**
     * Seeks to an offset in one partition.
     *
     * @param partition one of {@link #partitions}
     * @param offset the next offset to read; clamped to the partition's range
     */
    void seek(Partition partition, long offset);

    /**
     * Seeks all partitions to a point in time.
     *
     * @param time reading resumes with the first message stored at or after this time
     */
    void seek(Instant time);

    /** Seeks all partitions to their oldest message. */
    void seekToBeginning();

    /** Seeks all partitions to their end. */
    void seekToEnd();

    /**
     * Stops reading from a partition until it is resumed.
     *
     * @param partition one of {@link #partitions}
     */
    void pause(Partition partition);

    /**
     * Resumes reading from a paused partition.
     *
     * @param partition one of {@link #partitions}
     */
    void resume(Partition partition);

    /**
     * Commits the current offsets, so that the next reader resumes from them.
     *
     * @throws IllegalStateException if neither a group nor an offset file is configured
     */
    void commit();

    /**
     * Returns this reader's lag.
     *
     * @return the stored messages not yet read
     */
    Lag lag();

    /** Closes the reader without committing offsets; see {@link #commit}. */
    @Override
    void close();
}
