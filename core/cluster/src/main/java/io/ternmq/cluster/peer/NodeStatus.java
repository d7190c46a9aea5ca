package io.ternmq.cluster.peer;

import io.ternmq.cluster.config.ClusterLayout;
import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.peer.Observers.Observer;
import io.ternmq.cluster.storage.AppliedIndex;
import io.ternmq.log.LogEnd;
import io.ternmq.log.index.PositionRanges;
import io.ternmq.log.segment.ReplicaDisks;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The status that a node reports to its peers.
 *
 * @param address its client address
 * @param serves whether it is the leader and serves clients
 * @param ports its listener ports, in the same order on all nodes
 * @param logId the id of its log
 * @param startPosition the start of its log
 * @param end the committed end of its log
 * @param flushed the last flushed Raft index
 * @param applied the last Raft index in its log
 * @param shards the number of shards
 * @param freeBytes free disk space
 * @param timeMs its clock in epoch milliseconds
 * @param replicas the replication factor, as in {@link ClusterLayout}
 * @param observers the nodes without a replica that have polled it recently
 * @param relayKey see {@link io.ternmq.protocol.net.ProxyProtocol#RELAY_KEY}
 * @param zone empty if the node has none
 * @param gaps the ranges that its log has freed after its start
 */
public record NodeStatus(
        String address,
        boolean serves,
        List<Integer> ports,
        long logId,
        long startPosition,
        LogEnd end,
        AppliedIndex flushed,
        AppliedIndex applied,
        int shards,
        long freeBytes,
        long timeMs,
        int replicas,
        List<Observer> observers,
        Phase phase,
        long relayKey,
        String zone,
        Gaps gaps,
        Machine machine) {
    /**
     * @param version the version of TernMQ
     * @param diskBytes the size of the data directory's disk
     * @param keptBytes the part of it that the files of the shard's freed segments take
     * @param newestLevel the newest feature level that it supports
     */
    public record Machine(String version, long diskBytes, long keptBytes, int newestLevel) {
        /** For a node that does not run, or does not respond. */
        public static final Machine UNKNOWN = new Machine("", 0, 0, 0);

        private static Machine read(DataInputStream in) throws IOException {
            return new Machine(in.readUTF(), in.readLong(), in.readLong(), in.readInt());
        }
    }

    /** @param end the end of the last range; 0 if there is none */
    public record Gaps(long bytes, long end) {
        public static final Gaps NONE = new Gaps(0, 0);

        public static Gaps of(PositionRanges deleted) {
            long bytes = deleted.bytes() - deleted.skip(0);
            return bytes == 0 ? NONE : new Gaps(bytes, deleted.end());
        }
    }

    /** Returns the size of its log. */
    public long logBytes() {
        return Math.max(0, end.position() - startPosition - gaps.bytes);
    }

    /** Returns its disk as a leader sees it. A node that only reports its stored log has no time, and no disk. */
    public ReplicaDisks.Follower disk(String address) {
        return timeMs == 0
                ? ReplicaDisks.Follower.UNKNOWN
                : new ReplicaDisks.Follower(applied.position() + freeBytes, machine.keptBytes, address);
    }

    /** Whether the node is a suitable leader. */
    public enum Phase {
        STARTING(0),
        STARTED(1);

        private final int code;

        Phase(int code) {
            this.code = code;
        }

        private static Phase of(int code) {
            return code == STARTED.code ? STARTED : STARTING;
        }
    }

    private static final int FORMAT = 1;

    byte[] encode() {
        var bytes = new ByteArrayOutputStream();
        try (var out = new DataOutputStream(bytes)) {
            out.writeInt(FORMAT);
            out.writeUTF(address);
            out.writeBoolean(serves);
            out.writeInt(ports.size());
            for (int port : ports) {
                out.writeInt(port);
            }
            out.writeLong(logId);
            out.writeLong(startPosition);
            out.writeLong(end.position());
            out.writeLong(end.entryIndex());
            out.writeInt(end.checksum());
            flushed.write(out);
            applied.write(out);
            out.writeInt(shards);
            out.writeLong(freeBytes);
            out.writeLong(timeMs);
            out.writeInt(replicas);
            out.writeInt(observers.size());
            for (Observer observer : observers) {
                out.writeUTF(observer.node().toString());
                out.writeLong(observer.copiedBytes());
            }
            out.writeByte(phase.code);
            out.writeLong(relayKey);
            out.writeUTF(zone);
            out.writeLong(gaps.bytes);
            out.writeLong(gaps.end);
            out.writeUTF(machine.version);
            out.writeLong(machine.diskBytes);
            out.writeLong(machine.keptBytes);
            out.writeInt(machine.newestLevel);
        } catch (IOException e) {
            throw new IllegalStateException("bytes in memory", e);
        }
        return bytes.toByteArray();
    }

    static NodeStatus decode(byte[] bytes) throws IOException {
        try {
            return read(new DataInputStream(new ByteArrayInputStream(bytes)));
        } catch (EOFException shorter) {
            throw new IOException(
                    "the node runs a version before 0.5; stop all nodes, and start them with the same version",
                    shorter);
        }
    }

    private static NodeStatus read(DataInputStream in) throws IOException {
        int format = in.readInt();
        if (format != FORMAT) {
            throw new IOException("status of a node: format " + format + " (expected: " + FORMAT
                    + "; the nodes run different versions of TernMQ)");
        }
        String address = in.readUTF();
        boolean serves = in.readBoolean();
        List<Integer> ports = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            ports.add(in.readInt());
        }
        long logId = in.readLong();
        long startPosition = in.readLong();
        var end = new LogEnd(in.readLong(), in.readLong(), in.readInt());
        AppliedIndex flushed = AppliedIndex.read(in);
        AppliedIndex applied = AppliedIndex.read(in);
        int shards = in.readInt();
        long freeBytes = in.readLong();
        long timeMs = in.readLong();
        int replicas = in.readInt();
        List<Observer> observers = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            observers.add(new Observer(NodeAddress.parse(in.readUTF()), in.readLong()));
        }
        Phase phase = Phase.of(in.readByte());
        long relayKey = in.readLong();
        return new NodeStatus(
                address,
                serves,
                List.copyOf(ports),
                logId,
                startPosition,
                end,
                flushed,
                applied,
                shards,
                freeBytes,
                timeMs,
                replicas,
                List.copyOf(observers),
                phase,
                relayKey,
                in.readUTF(),
                new Gaps(in.readLong(), in.readLong()),
                Machine.read(in));
    }
}
