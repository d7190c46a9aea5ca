package io.ternmq.cluster.membership;

import io.ternmq.cluster.config.ClusterLayout;
import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.config.NodeMembership;
import io.ternmq.cluster.peer.Peers;
import io.ternmq.cluster.storage.AppliedIndex;
import io.ternmq.cluster.storage.ConfigurationFile;
import io.ternmq.cluster.storage.RaftStorageFiles;
import io.ternmq.log.DataFormat;
import io.ternmq.log.storage.DiskDirectory;
import io.ternmq.log.storage.LogDirectory;
import io.ternmq.log.storage.OpenMode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Persists this node's Raft identity so that the node can restart after a crash at any step. The file {@code joining}
 * is written before the node asks to be added, because from then on the group may depend on the node's vote. Once the
 * membership change is committed, the file {@code node} replaces the file {@code joining}. If the file
 * {@code staged} has the same id as {@code joining}, the node waits to be added instead of asking. Thread-safe.
 */
public final class LocalMembership {
    private static final Logger LOG = LoggerFactory.getLogger(LocalMembership.class);
    static final String JOINING = "joining";
    private static final String STAGED = "staged";

    private final Path directory;
    private final NodeAddress own;
    private final ConfigurationFile configurationFile;
    private @Nullable NodeMembership current;
    private boolean isJoining;
    private boolean isStaged;

    public LocalMembership(Path directory, NodeAddress own) throws IOException {
        this.directory = directory;
        this.own = own;
        this.configurationFile = new ConfigurationFile(directory);
        NodeMembership member = NodeMembership.read(directory);
        NodeMembership joining = NodeMembership.read(directory, JOINING);
        this.isJoining = joining != null && (member == null || !member.id().equals(joining.id()));
        this.current = isJoining ? joining : member;
        NodeMembership staged = NodeMembership.read(directory, STAGED);
        this.isStaged =
                isJoining && joining != null && staged != null && staged.id().equals(joining.id());
        if (!isJoining) {
            deleteJoining();
        }
    }

    /** @return whether the directory has neither a membership nor an unfinished join */
    public static boolean isAbsent(Path directory) {
        return !Files.exists(directory.resolve(NodeMembership.FILE)) && !Files.exists(directory.resolve(JOINING));
    }

    /** Returns the id under which this node was a member before its current join; null if it was none. */
    public synchronized @Nullable RaftPeerId formerId() throws IOException {
        NodeMembership member = NodeMembership.read(directory);
        return isJoining && member != null && member.hasReplica() ? member.id() : null;
    }

    /** Records that this node copies the cluster's log, which must then not be served without the cluster. */
    public void beginCopy() throws IOException {
        if (find() == null && !Files.exists(directory.resolve(DataFormat.COPYING))) {
            LogDirectory files = DiskDirectory.open(directory);
            files.open(DataFormat.COPYING, OpenMode.CREATE).close();
            files.fsync();
        }
    }

    /** @return null until the node bootstraps or begins to join */
    public synchronized @Nullable NodeMembership find() {
        return current;
    }

    public synchronized NodeMembership get() {
        return Objects.requireNonNull(current, "membership");
    }

    public synchronized boolean isJoining() {
        return isJoining;
    }

    /** Returns whether this node is joining, and must not add itself to the group. */
    public synchronized boolean isStaged() {
        return isStaged;
    }

    /**
     * Ends a staged join, so that the next start is that of a node without a replica. This object keeps its id, because
     * Ratis may still be restarted until then.
     *
     * @param others a configuration without this node
     */
    public synchronized void abandonJoin(RaftGroup others) throws IOException {
        get().without(own, others).write(directory);
        deleteJoining();
    }

    /** Stores a final membership, which ends a join. */
    public synchronized void store(NodeMembership nodeMembership) throws IOException {
        nodeMembership.write(directory);
        current = nodeMembership;
        isJoining = false;
        isStaged = false;
        deleteJoining();
        Files.deleteIfExists(directory.resolve(DataFormat.COPYING));
    }

    private void deleteJoining() throws IOException {
        if (Files.deleteIfExists(directory.resolve(JOINING))) {
            DiskDirectory.open(directory).fsync();
        }
        Files.deleteIfExists(directory.resolve(STAGED));
    }

    /**
     * Assigns a new id, which has never voted, and discards the Raft state of any earlier id. Ratis must not be
     * running.
     *
     * @param staged whether another node will add this one to the group
     */
    public synchronized void beginJoin(RaftGroup group, ClusterLayout layout, boolean staged) throws IOException {
        String id = NodeMembership.bootstrapId(own) + "_"
                + Long.toHexString(ThreadLocalRandom.current().nextLong() >>> 32);
        var joining = new NodeMembership(RaftPeerId.valueOf(id), group, layout, true);
        if (staged) {
            joining.write(directory, STAGED);
        }
        joining.write(directory, JOINING);
        current = joining;
        isJoining = true;
        isStaged = staged;
        new RaftStorageFiles(directory).setAside();
    }

    /**
     * Adopts a group configuration in which the joining node is already a member. Returns true if Ratis must be
     * restarted with that configuration.
     */
    public synchronized boolean adopt(RaftGroup group) {
        NodeMembership before = get();
        boolean isNew = isJoining && before.group().getPeer(before.id()) == null;
        if (isNew) {
            current = before.with(group);
        }
        return isNew;
    }

    /**
     * Stores configuration changes, so that a restart knows the current members.
     *
     * @return whether a member has a new address
     */
    public synchronized boolean update(RaftGroup group) throws IOException {
        NodeMembership before = current;
        if (before != null
                && before.hasReplica()
                && !isJoining
                && !before.hasSameMembers(group)
                && group.getPeer(before.id()) != null) {
            store(before.with(group));
            return before.hasMovedMember(group);
        }
        return false;
    }

    /**
     * Takes over the configuration of skipped Raft entries. A node that has not been added yet needs none: it cannot
     * vote until the entry that adds it arrives.
     */
    public synchronized void skipTo(AppliedIndex index, RaftConfigurationProto configuration) throws IOException {
        NodeMembership member = current;
        if (member == null || !member.hasReplica()) {
            return;
        }
        var group =
                RaftGroup.valueOf(member.group().getGroupId(), ProtoUtils.toRaftPeers(configuration.getPeersList()));
        if (!isJoining || group.getPeer(member.id()) != null) {
            configurationFile.store(group.getGroupId(), index, configuration);
            var _ = update(group);
        }
    }

    public ConfigurationFile configurationFile() {
        return configurationFile;
    }

    /**
     * Prevents a node from voting after it has lost Raft state that it had acknowledged. Call before Ratis starts.
     *
     * @param appliedIndex the last Raft index that the shard's log has on disk
     * @throws IOException when the state is lost and no other member is known
     */
    public synchronized void checkRaftState(long appliedIndex) throws IOException {
        NodeMembership member = get();
        var files = new RaftStorageFiles(directory);
        String problem = !isJoining && appliedIndex >= 0 && !files.hasMetadata()
                ? directory.resolve(RaftStorageFiles.DIRECTORY) + " has no Raft metadata"
                : files.findCorruption();
        if (problem == null) {
            return;
        }
        int others = Peers.without(member.group(), own).size();
        if (others == 0) {
            throw new IOException(problem + ". If other nodes are running, start this one with an"
                    + " empty directory and --join; otherwise run 'tern cluster rescue'");
        }
        if (others == 1) {
            // In a group of two, keeping the old id is safe because every quorum includes the other node. Rejoining is
            // also impossible, because the other node alone could not admit a new id.
            LOG.error("{}. Fetching the Raft log from the other node", problem);
            files.setAside();
        } else {
            LOG.error("{}: this node rejoins under a new id", problem);
            beginJoin(member.group(), member.layout(), isStaged);
        }
    }
}
