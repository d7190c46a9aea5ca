package io.ternmq.cluster.storage;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ternmq.log.storage.LogDirectory;
import io.ternmq.log.storage.OpenMode;
import io.ternmq.log.storage.StorageFile;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.util.Properties;
import java.util.function.Consumer;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;

/**
 * Writes the current term and vote to {@code raft-meta}, in Ratis' format. Ratis' own writer replaces the file even
 * after a failed write, so a full disk erases the term and the vote. It also does not fsync the directory, so a power
 * cut could let the node vote twice in one term. Thread-safe.
 */
public final class VoteFile implements RaftStorageMetadataFile {
    static final String NAME = "raft-meta";
    private static final String TEMPORARY = NAME + ".tmp";

    private final LogDirectory directory;
    private final Consumer<IOException> onFailure;
    private RaftStorageMetadata stored;

    /** @param onFailure must stop replication, because Ratis would continue in a term that is not on disk */
    public VoteFile(LogDirectory directory, RaftStorageMetadata stored, Consumer<IOException> onFailure) {
        this.directory = directory;
        this.stored = stored;
        this.onFailure = onFailure;
    }

    @Override
    public synchronized RaftStorageMetadata getMetadata() {
        return stored;
    }

    @Override
    public synchronized void persist(RaftStorageMetadata metadata) throws IOException {
        if (metadata.equals(stored)) {
            return;
        }
        try {
            write(metadata);
        } catch (ClosedByInterruptException e) {
            throw e; // not a disk failure: Ratis interrupted this thread to end an election
        } catch (IOException e) {
            onFailure.accept(e);
            throw e;
        }
        stored = metadata;
    }

    private void write(RaftStorageMetadata metadata) throws IOException {
        var properties = new Properties();
        properties.setProperty("term", Long.toString(metadata.getTerm()));
        properties.setProperty("votedFor", metadata.getVotedFor().toString());
        var text = new StringWriter();
        properties.store(text, "");
        try (StorageFile file = directory.open(TEMPORARY, OpenMode.CREATE)) {
            file.write(ByteBuffer.wrap(text.toString().getBytes(UTF_8)), 0);
            file.fsync();
        }
        directory.rename(TEMPORARY, NAME);
        directory.fsync();
    }
}
