package io.ternmq.cluster.storage;

import io.ternmq.log.storage.DiskDirectory;
import io.ternmq.log.storage.LogDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.storage.RaftStorageDirectory;
import org.jspecify.annotations.Nullable;

/**
 * Writes Ratis' {@code raft-meta.conf} for a node that skips Raft entries. Ratis learns the members only from that file
 * and from the entries in its log, so it would otherwise count its quorum among the former members. Confined to the
 * replica thread, or to the starting thread before that.
 */
public final class ConfigurationFile {
    static final String NAME = "raft-meta.conf";
    private static final String BOOTSTRAP = "raft-meta.bootstrap";
    private static final String TEMPORARY = NAME + ".copied";

    private final Path clusterDirectory;

    /** What was stored since Ratis last started. */
    private @Nullable LogEntryProto unread;

    public ConfigurationFile(Path clusterDirectory) {
        this.clusterDirectory = clusterDirectory;
    }

    /** Stores the configuration durably, as if the last skipped entry had held it. */
    public void store(RaftGroupId group, AppliedIndex skippedTo, RaftConfigurationProto configuration)
            throws IOException {
        LogEntryProto entry = LogEntryProto.newBuilder()
                .setTerm(skippedTo.term())
                .setIndex(skippedTo.index())
                .setConfigurationEntry(configuration)
                .build();
        write(group, entry);
        unread = entry;
    }

    /** Returns whether Ratis has not started since a configuration was stored for this index. */
    public boolean isUnread(long index) {
        return unread != null && unread.getIndex() == index;
    }

    /**
     * Repeats the last write, which the previous Ratis server may have replaced, and deletes the files that would keep
     * Ratis from starting. Call before Ratis starts.
     */
    public void beforeStart(RaftGroupId group, long appliedIndex) throws IOException {
        // Ratis rejects other members than those of its first start, but ours change while a node joins.
        Files.deleteIfExists(current(group).resolve(BOOTSTRAP));
        Path file = current(group).resolve(NAME);
        if (Files.exists(file) && Files.size(file) == 0) { // Ratis empties it on a full disk, and its log has the entry
            Files.delete(file);
        }
        LogEntryProto entry = unread;
        if (entry != null && entry.getIndex() == appliedIndex) {
            write(group, entry);
        }
        unread = null;
    }

    private Path current(RaftGroupId group) {
        return clusterDirectory
                .resolve(RaftStorageFiles.DIRECTORY)
                .resolve(group.getUuid().toString())
                .resolve(RaftStorageDirectory.CURRENT_DIR_NAME);
    }

    private void write(RaftGroupId group, LogEntryProto entry) throws IOException {
        Path current = current(group);
        LogDirectory directory = DiskDirectory.open(current);
        if (!Files.exists(current.resolve(VoteFile.NAME))) {
            VoteFile.create(directory); // Ratis refuses a directory that has other files, but not this one
        }
        directory.replace(NAME, TEMPORARY, entry.toByteArray());
    }
}
