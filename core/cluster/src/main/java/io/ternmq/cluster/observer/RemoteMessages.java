package io.ternmq.cluster.observer;

import io.ternmq.cluster.config.NodeIdentity;
import io.ternmq.cluster.leader.LeaderMonitor;
import io.ternmq.cluster.peer.PeerCache;
import io.ternmq.cluster.peer.PeerMessagePages;
import io.ternmq.cluster.peer.Peers;
import io.ternmq.cluster.replica.ShardReads;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.shard.tail.FoundRecord;
import io.ternmq.shard.tail.LogTail;
import io.ternmq.shard.tail.TailCursor;
import io.ternmq.shard.tail.TopicSelection;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads messages from the leader of a shard that has no local replica. Thread-safe; blocks on the network. */
public final class RemoteMessages implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteMessages.class);
    private static final long RESPONSE_TIMEOUT_MS = 3_000;

    private final Supplier<LeaderMonitor.@Nullable Leader> leader;
    private final LongSupplier position;
    private final PeerCache cache;
    private boolean isClosed;

    /**
     * @param leader supplies the shard's leader; null while it is unknown
     * @param position the latest known committed position
     * @param identity the local TLS identity; null without inter-node TLS
     */
    RemoteMessages(
            Supplier<LeaderMonitor.@Nullable Leader> leader, LongSupplier position, @Nullable NodeIdentity identity) {
        this.leader = leader;
        this.position = position;
        this.cache = new PeerCache(identity, RESPONSE_TIMEOUT_MS);
    }

    /** Returns the next cursor, as {@code ClusterNode.read} does. */
    public TailCursor read(LogTail tail, TailCursor from, Consumer<MessageRecord> consumer) {
        TopicSelection wanted = tail.selection();
        long version = wanted.version();
        long before = Math.max(from.position(), position.getAsLong());
        try {
            ByteBuffer response = send(PeerMessagePages.request(from, wanted.names()));
            TailCursor next = PeerMessagePages.readCursor(response);
            // If the subscribed topics changed during the request, the response may lack messages of a new topic. In
            // that case, advance only to the position that was known before the request.
            long end = version == wanted.version() ? next.position() : Math.min(next.position(), before);
            PeerMessagePages.read(response, record -> {
                if (record.position() < end && wanted.include(record.topic())) {
                    consumer.accept(record);
                }
            });
            return from.towards(next, end);
        } catch (IOException e) {
            LOG.debug("Failed to read messages from the leader, retrying", e);
            return TailCursor.at(ShardReads.NOT_OPEN);
        }
    }

    /** Returns false if the caller must retry, as {@code ClusterNode.find} does. */
    public boolean find(long[] positions, FoundRecord found) {
        int next = 0;
        try {
            while (next < positions.length) {
                int covered = PeerMessagePages.read(send(PeerMessagePages.request(positions, next)), next, found);
                if (covered == next) {
                    throw new IOException("the response has no messages");
                }
                next = covered;
            }
            return true;
        } catch (IOException e) {
            LOG.debug("Failed to look up messages at the leader, retrying", e);
            return false;
        }
    }

    private ByteBuffer send(byte[] request) throws IOException {
        LeaderMonitor.Leader current = leader.get();
        if (current == null) {
            throw new IOException("the shard has no leader");
        }
        try {
            return peers(current.group()).send(current.node().getId(), request);
        } catch (StatusRuntimeException e) {
            throw new IOException(current.node() + " does not respond", e);
        }
    }

    private synchronized Peers peers(RaftGroup nodes) throws IOException {
        if (isClosed) {
            throw new IOException("this node is shutting down");
        }
        return cache.of(nodes);
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        cache.disconnect();
    }
}
