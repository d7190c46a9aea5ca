package io.ternmq.cluster.raft;

import io.ternmq.cluster.rpc.PeerSocket;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;

/** The leader's end of a connection to an {@link AppendService}. The sender writes, and a thread reads the replies. */
final class SocketLink implements AppendLink {
    private final PeerSocket socket;
    private final AtomicInteger unansweredCount = new AtomicInteger();

    private SocketLink(PeerSocket socket) {
        this.socket = socket;
    }

    static SocketLink start(PeerSocket socket, Listener listener) {
        var link = new SocketLink(socket);
        var _ = Thread.ofPlatform().daemon().name("tern-raft-replies").start(() -> link.read(listener));
        return link;
    }

    /** The socket's timeout ends this loop if the follower is silent, and closing it then ends a blocked write. */
    private void read(Listener listener) {
        try (socket) {
            while (true) {
                AppendEntriesReplyProto reply = socket.read(AppendEntriesReplyProto.parser());
                unansweredCount.decrementAndGet();
                listener.onReply(reply);
            }
        } catch (IOException | RuntimeException e) {
            listener.onEnd(e);
        }
    }

    @Override
    public void send(AppendEntriesRequestProto request) throws IOException {
        unansweredCount.incrementAndGet();
        socket.write(request);
    }

    /** Once every request has its reply, the socket's buffer is empty. */
    @Override
    public int unblockedBytes() {
        return unansweredCount.get() == 0 ? socket.unblockedBytes() : 0;
    }

    @Override
    public void close() {
        socket.close();
    }
}
