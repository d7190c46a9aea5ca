package io.ternmq.cluster.raft;

import io.ternmq.cluster.rpc.PeerSocket;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The follower's end of each {@link SocketLink}. A thread reads its requests, and the thread that completes one writes
 * the reply. That write does not wait, because a leader has only a few requests open. Thread-safe.
 */
final class AppendService implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AppendService.class);

    /** One link is the leader's. Those of past leaders end at the socket's timeout. */
    private static final int LINKS_MAX = 32;

    private final RaftGuard guard;
    private final Set<PeerSocket> links = ConcurrentHashMap.newKeySet();
    private boolean isClosed;

    AppendService(RaftGuard guard) {
        this.guard = guard;
    }

    synchronized void accept(PeerSocket socket) {
        if (isClosed || links.size() >= LINKS_MAX) {
            socket.close();
        } else {
            links.add(socket);
            var _ = Thread.ofPlatform().daemon().name("tern-raft-appends").start(() -> serve(socket));
        }
    }

    private void serve(PeerSocket socket) {
        try (socket) {
            while (true) {
                var _ = guard.append(socket.read(AppendEntriesRequestProto.parser()))
                        .whenComplete((reply, failure) -> respond(socket, reply, failure));
            }
        } catch (IOException | RuntimeException e) {
            LOG.debug("A leader's link has ended", e);
        } finally {
            links.remove(socket);
        }
    }

    /** After a failure the leader connects again, and resends what was not confirmed. */
    private static void respond(
            PeerSocket socket, @Nullable AppendEntriesReplyProto reply, @Nullable Throwable failure) {
        try {
            if (reply == null) {
                throw new IOException(failure);
            }
            socket.write(reply);
        } catch (IOException e) {
            LOG.debug("Ending a leader's link", e);
            socket.close();
        }
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        links.forEach(PeerSocket::close);
    }
}
