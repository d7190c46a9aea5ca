package io.ternmq.checker.workload;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The steps of a run. Each is a file, so that a restarted application knows where the run is. */
public enum Phase {
    /** The first application has created the topics and groups. */
    CREATED,
    /** No rollback follows, so an embedded queue finalizes its upgrade. */
    FINALIZING,
    /** Senders stop. Consumers go on. */
    DRAINING,
    /** The first application reads all topics, again and again. */
    READING;

    public void begin(Path directory) {
        try {
            Files.writeString(directory.resolve(name()), "");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public boolean hasBegun(Path directory) {
        return Files.exists(directory.resolve(name()));
    }
}
