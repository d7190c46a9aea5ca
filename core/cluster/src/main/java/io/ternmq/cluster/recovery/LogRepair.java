package io.ternmq.cluster.recovery;

import io.ternmq.cluster.peer.PeerRequest;
import io.ternmq.cluster.peer.Peers;
import io.ternmq.log.CommitLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.ratis.protocol.RaftPeer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Repairs corrupt log ranges from other replicas, whose logs are byte-identical. Single-threaded. */
public final class LogRepair {
    private static final Logger LOG = LoggerFactory.getLogger(LogRepair.class);

    /**
     * The largest range that is repaired online. A larger range needs a manual repair: the operator removes the corrupt
     * data and restarts the node, which then copies it from another replica.
     */
    private static final long BYTES_MAX = 64L * 1024 * 1024;

    private LogRepair() {}

    /**
     * Tries each node in turn, and then releases the reads that wait for the range.
     *
     * @return true if the range needs no further attempt
     */
    public static boolean run(CommitLog log, long position, long bytes, List<RaftPeer> nodes, Peers peers) {
        try {
            return attempt(log, position, bytes, nodes, peers);
        } finally {
            log.endRepairAttempt(position);
        }
    }

    private static boolean attempt(CommitLog log, long position, long bytes, List<RaftPeer> nodes, Peers peers) {
        if (log.deleted().contains(position)) {
            return true; // The range was deleted after it was reported.
        }
        if (bytes > BYTES_MAX) {
            LOG.error(
                    "{} corrupt bytes at position {} are too many to repair online (expected: at most {}). "
                            + "Stop the node, move its data directory away and restart it, so that it copies the log",
                    bytes,
                    position,
                    BYTES_MAX);
            return true;
        }
        for (RaftPeer node : nodes) {
            try {
                if (log.repair(position, copy(node, position, (int) bytes, peers))) {
                    LOG.info("Repaired {} bytes at log position {} from {}", bytes, position, node.getId());
                    return true;
                }
            } catch (IOException e) {
                LOG.debug("Failed to repair log position {} from {}", position, node.getId(), e);
            }
        }
        return false;
    }

    private static ByteBuffer copy(RaftPeer node, long position, int bytes, Peers peers) throws IOException {
        ByteBuffer copy = ByteBuffer.allocate(bytes);
        while (copy.hasRemaining()) {
            ByteBuffer part = peers.request(node.getId(), PeerRequest.LOG, position + copy.position());
            if (part.remaining() <= Long.BYTES) {
                throw new IOException("the replica has no data at that position");
            }
            int unusedBegin = (int) part.getLong();
            part.limit(Math.min(part.limit(), part.position() + copy.remaining()));
            copy.put(part);
        }
        return copy.flip();
    }
}
