package io.ternmq;

import java.nio.file.Path;
import java.time.Instant;

/** Configures a {@link Reader}. Not thread-safe. */
public interface ReaderBuilder {

    /**
     * Sets a message filter.
     *
     * @param filter selects the messages
     * @return this builder
     */
    ReaderBuilder filter(Filter filter);

    /**
     * Stores committed offsets in TernMQ under a group name.
     *
     * @param group the group name; no other reader or consumer may use it
     * @return this builder
     */
    ReaderBuilder group(String group);

    /**
     * Stores committed offsets in a local file. Readers and broadcast consumers of other topics may use the same file.
     *
     * @param file the file; created if missing
     * @return this builder
     */
    ReaderBuilder offsetsIn(Path file);

    /**
     * Sets where to start if there is no committed offset.
     *
     * @param start {@link StartAt#EARLIEST} by default
     * @return this builder
     */
    ReaderBuilder startAt(StartAt start);

    /**
     * Sets the time to start from if there is no committed offset.
     *
     * @param time reading starts with the first message stored at or after this time
     * @return this builder
     */
    ReaderBuilder startAt(Instant time);

    /**
     * Opens the reader.
     *
     * @return the reader
     */
    Reader open();
}
