package io.ternmq.cluster.membership;

import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.config.NodeMembership;
import io.ternmq.cluster.config.ShardSpec;
import io.ternmq.cluster.storage.RaftStorageFiles;
import io.ternmq.log.DataFormat;
import io.ternmq.log.storage.DiskDirectory;
import io.ternmq.log.storage.LogDirectory;
import io.ternmq.log.storage.OpenMode;
import io.ternmq.log.storage.StorageFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftGroup;

/**
 * Replaces the addresses of nodes in a stopped node's files. The ids, votes and entries of Raft stay as they are, and
 * Raft's safety rests on those alone. Nodes can therefore be changed in any order, and none loses a message.
 *
 * <p>The change is atomic. All new files are first written beside the old ones. A marker file then commits the change,
 * and keeps the node from starting until the new files have replaced the old ones.
 */
public final class AddressChange {
    private static final String PREFIX = "moved.";

    private final Path data;
    private final List<Path> directories;

    /** @param directories the cluster directory of each shard, indexed by shard number */
    public AddressChange(Path data, List<Path> directories) {
        this.data = data;
        this.directories = directories;
    }

    /** Returns whether a change was committed and then interrupted, so that it needs {@link #finish}. */
    public boolean isUnfinished() {
        return Files.exists(data.resolve(DataFormat.CHANGING_ADDRESSES));
    }

    /**
     * Writes the new files, and commits the change. Call {@link #finish} next.
     *
     * @param moves the new address by the old one, both for the metadata shard
     */
    public void begin(Map<NodeAddress, NodeAddress> moves) throws IOException {
        for (Path abandoned : newFiles()) {
            Files.delete(abandoned);
        }
        for (int number = 0; number < directories.size(); number++) {
            int shard = number;
            prepare(
                    directories.get(number),
                    address -> moves.entrySet().stream()
                            .filter(move ->
                                    ShardSpec.address(move.getKey(), shard).equals(address))
                            .map(move -> ShardSpec.address(move.getValue(), shard))
                            .findFirst()
                            .orElse(address));
        }
        LogDirectory root = DiskDirectory.open(data);
        root.open(DataFormat.CHANGING_ADDRESSES, OpenMode.CREATE).close();
        root.fsync();
    }

    private static void prepare(Path directory, UnaryOperator<NodeAddress> moved) throws IOException {
        StoredShard stored = StoredShard.read(directory);
        if (stored == null) {
            return;
        }
        NodeAddress own = moved.apply(stored.address());
        if (!own.equals(stored.address())) {
            write(directory.resolve(StoredShard.ADDRESS), (own + "\n").getBytes(StandardCharsets.UTF_8));
        }
        for (String name : List.of(NodeMembership.FILE, LocalMembership.JOINING)) {
            NodeMembership known = NodeMembership.read(directory, name);
            if (known != null) {
                RaftGroup group = RaftGroup.valueOf(
                        known.group().getGroupId(),
                        known.group().getPeers().stream()
                                .map(peer -> NodeMembership.peer(
                                        peer.getId().toString(), moved.apply(NodeMembership.address(peer))))
                                .toList());
                write(directory.resolve(name), known.with(group).text().getBytes(StandardCharsets.UTF_8));
            }
        }
        new RaftStorageFiles(directory)
                .replaceAddresses(
                        peer -> moved.apply(NodeAddress.parse(peer).clientAddress())
                                .peerAddress()
                                .toString(),
                        AddressChange::write);
    }

    /** Writes the successor of a file. It keeps the file's time, by which the segments of Raft's log expire. */
    private static void write(Path file, byte[] content) throws IOException {
        LogDirectory directory = DiskDirectory.open(file.resolveSibling(""));
        String name = PREFIX + file.getFileName();
        try (StorageFile next = directory.open(name, OpenMode.CREATE)) {
            next.write(ByteBuffer.wrap(content), 0);
            next.fsync();
        }
        if (Files.exists(file)) {
            Files.setLastModifiedTime(file.resolveSibling(name), Files.getLastModifiedTime(file));
        }
        directory.fsync();
    }

    /** Replaces the old files by the new ones. Safe to repeat. */
    public void finish() throws IOException {
        for (Path file : newFiles()) {
            LogDirectory directory = DiskDirectory.open(file.resolveSibling(""));
            String name = String.valueOf(file.getFileName());
            directory.rename(name, name.substring(PREFIX.length()));
            directory.fsync();
        }
        LogDirectory root = DiskDirectory.open(data);
        root.delete(DataFormat.CHANGING_ADDRESSES);
        root.fsync();
    }

    private List<Path> newFiles() throws IOException {
        List<Path> found = new ArrayList<>();
        for (Path directory : directories) {
            if (Files.exists(directory)) {
                try (Stream<Path> files = Files.walk(directory)) {
                    files.filter(file -> String.valueOf(file.getFileName()).startsWith(PREFIX))
                            .forEach(found::add);
                }
            }
        }
        return found;
    }
}
