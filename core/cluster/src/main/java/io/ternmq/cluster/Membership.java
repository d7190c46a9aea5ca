package io.ternmq.cluster;

import io.ternmq.log.storage.DiskDirectory;
import io.ternmq.log.storage.LogDirectory;
import io.ternmq.log.storage.OpenMode;
import io.ternmq.log.storage.StorageFile;
import java.io.IOException;
import java.io.Reader;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.jspecify.annotations.Nullable;

/**
 * Who this node is in which cluster: the file {@code node}. A node whose folder was lost comes back under another id, for it may have
 * forgotten for whom it voted.
 *
 * @param id of this node
 * @param group the cluster and the nodes that were known when the file was written
 * @param layout of the cluster
 * @param hasReplica whether this node has the shard; else it only knows who has
 */
record Membership(RaftPeerId id, RaftGroup group, ClusterLayout layout, boolean hasReplica) {
    static final String FILE = "node";
    private static final String SHARDS = "shards";
    private static final String REPLICAS = "replicas";
    private static final String REPLICA = "replica";
    private static final String NO_REPLICA = "none";

    /** @return null when the folder knows no cluster */
    static @Nullable Membership read(Path folder) throws IOException {
        return read(folder, FILE);
    }

    /** @return null when there is no such file */
    static @Nullable Membership read(Path folder, String name) throws IOException {
        Path file = folder.resolve(name);
        if (!Files.exists(file)) {
            return null;
        }
        try (Reader reader = Files.newBufferedReader(file)) {
            return read(reader, file.toString());
        }
    }

    /** @param from where it was written, for people */
    static Membership read(Reader text, String from) throws IOException {
        var properties = new Properties();
        properties.load(text);
        String id = properties.getProperty("id");
        String cluster = properties.getProperty("cluster");
        if (id == null || cluster == null) {
            throw new IOException(from + ": no id or no cluster (expected: as written by TernMQ)");
        }
        List<RaftPeer> peers = new ArrayList<>();
        for (String name : properties.stringPropertyNames()) {
            if (name.startsWith("node.")) {
                peers.add(peer(name.substring("node.".length()), Address.parse(properties.getProperty(name))));
            }
        }
        return new Membership(
                RaftPeerId.valueOf(id),
                RaftGroup.valueOf(RaftGroupId.valueOf(UUID.fromString(cluster)), peers),
                new ClusterLayout(
                        Integer.parseInt(properties.getProperty(SHARDS, "1")),
                        Integer.parseInt(properties.getProperty(REPLICAS, "" + ClusterLayout.EVERY_NODE))),
                !NO_REPLICA.equals(properties.getProperty(REPLICA)));
    }

    /** @return the same with other nodes */
    Membership with(RaftGroup newGroup) {
        return new Membership(id, newGroup, layout, hasReplica);
    }

    /**
     * Says what is true of a node that does not have the shard any more.
     *
     * @param own where it answers
     * @param others those that have it
     */
    Membership without(Address own, RaftGroup others) {
        return new Membership(RaftPeerId.valueOf(firstId(own)), others, layout, false);
    }

    /** @return whether these are the nodes, wherever they are */
    boolean isOf(RaftGroup other) {
        return ids(group).equals(ids(other));
    }

    private static Set<RaftPeerId> ids(RaftGroup nodes) {
        return nodes.getPeers().stream().map(RaftPeer::getId).collect(Collectors.toSet());
    }

    /** @return where the nodes with the shard answer for it */
    List<Address> addresses() {
        return addresses(group.getPeers());
    }

    static List<Address> addresses(Collection<RaftPeer> nodes) {
        return nodes.stream().map(Membership::address).sorted(Address.ORDER).toList();
    }

    /** @return what the file has */
    String text() {
        var properties = new Properties();
        properties.setProperty("id", id.toString());
        properties.setProperty("cluster", group.getGroupId().getUuid().toString());
        if (layout.shards() > 1) {
            properties.setProperty(SHARDS, Integer.toString(layout.shards()));
        }
        if (layout.isSpread()) {
            properties.setProperty(REPLICAS, Integer.toString(layout.replicas()));
        }
        if (!hasReplica) {
            properties.setProperty(REPLICA, NO_REPLICA);
        }
        for (RaftPeer peer : group.getPeers()) {
            properties.setProperty("node." + peer.getId(), address(peer).toString());
        }
        var text = new StringWriter();
        try {
            properties.store(text, null);
        } catch (IOException e) {
            throw new IllegalStateException("text in memory", e);
        }
        return text.toString();
    }

    /** Returns once it is on the disk. */
    void write(Path folder) throws IOException {
        write(folder, FILE);
    }

    /** Replaces the file atomically, and returns once it is on the disk. */
    void write(Path folder, String name) throws IOException {
        LogDirectory directory = DiskDirectory.open(folder);
        String next = name + ".tmp";
        try (StorageFile file = directory.open(next, OpenMode.CREATE)) {
            file.write(ByteBuffer.wrap(text().getBytes(StandardCharsets.UTF_8)), 0);
            file.force();
        }
        directory.rename(next, name);
        directory.force();
    }

    /** @return the id of a node that begins a cluster */
    static String firstId(Address address) {
        return address.toString().replace(':', '_');
    }

    /** Ratis' own clients come to this address, too, so that of TernMQ's clients follows from it. */
    static Address address(RaftPeer peer) {
        return Address.parse(peer.getAddress()).forClients();
    }

    static RaftPeer peer(String id, Address address) {
        return RaftPeer.newBuilder()
                .setId(id)
                .setAddress(address.betweenNodes().toString())
                .build();
    }
}
