package io.ternmq.cluster;

import io.ternmq.broker.tail.FoundRecord;
import io.ternmq.broker.tail.LogTail;
import io.ternmq.broker.tail.WantedTopics;
import io.ternmq.protocol.message.MessageRecord;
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
final class RemoteMessages implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteMessages.class);
    private static final long ANSWER_MS_MAX = 3_000;

    private final Supplier<LeaderWatch.@Nullable Leader> leader;
    private final LongSupplier position;
    private final KeptPeers kept;
    private boolean isClosed;

    /**
     * @param leader supplies the shard's leader; null while it is unknown
     * @param position the latest known committed position
     * @param identity the local TLS identity; null without inter-node TLS
     */
    RemoteMessages(
            Supplier<LeaderWatch.@Nullable Leader> leader, LongSupplier position, @Nullable NodeIdentity identity) {
        this.leader = leader;
        this.position = position;
        this.kept = new KeptPeers(identity, ANSWER_MS_MAX);
    }

    /** Returns the next position, as {@link ClusterNode#read} does. */
    long read(LogTail tail, long from, Consumer<MessageRecord> taker) {
        WantedTopics wanted = tail.wanted();
        long version = wanted.version();
        long before = Math.max(from, position.getAsLong());
        try {
            ByteBuffer answer = ask(MessagePages.request(from, wanted.names()));
            long answeredTo = answer.getLong();
            // later messages may belong to a topic that was subscribed after the request was sent
            long end = version == wanted.version() ? answeredTo : Math.min(answeredTo, before);
            MessagePages.read(answer, record -> {
                if (record.position() < end && wanted.include(record.topic())) {
                    taker.accept(record);
                }
            });
            return end;
        } catch (IOException e) {
            LOG.debug("Failed to read messages from the leader, retrying", e);
            return ClusterNode.NOT_OPEN;
        }
    }

    /** Returns false if the caller must retry, as {@link ClusterNode#find} does. */
    boolean find(long[] positions, FoundRecord found) {
        int next = 0;
        try {
            while (next < positions.length) {
                int answered = MessagePages.read(ask(MessagePages.request(positions, next)), next, found);
                if (answered == next) {
                    throw new IOException("the response has no messages");
                }
                next = answered;
            }
            return true;
        } catch (IOException e) {
            LOG.debug("Failed to look up messages at the leader, retrying", e);
            return false;
        }
    }

    private ByteBuffer ask(byte[] request) throws IOException {
        LeaderWatch.Leader current = leader.get();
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
        return kept.of(nodes);
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        kept.disconnect();
    }
}
