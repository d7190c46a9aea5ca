package io.ternmq.cluster.peer;

import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.config.NodeMembership;
import io.ternmq.cluster.peer.Observers.Observer;
import io.ternmq.cluster.storage.AppliedIndex;
import io.ternmq.fixtures.FreePorts;
import io.ternmq.log.LogEnd;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/** A real Ratis server, alone in its group, that reports itself as the serving leader. */
public final class StatusServer implements AutoCloseable {
    private final NodeAddress address = new NodeAddress("127.0.0.1", FreePorts.take()).clientAddress();
    private final RaftPeer peer = NodeMembership.peer("node" + address.port(), address);
    private final RaftGroup group = RaftGroup.valueOf(RaftGroupId.randomId(), peer);
    private final AtomicInteger requests = new AtomicInteger();
    private final RaftServer server;
    private volatile Executor responder = Runnable::run;
    private volatile List<Observer> observers = List.of();

    public StatusServer(Path directory) throws IOException {
        server = RaftServer.newBuilder()
                .setServerId(peer.getId())
                .setGroup(group)
                .setProperties(RatisSettings.server(directory, address.peerAddress(), 200, Long.MAX_VALUE, 1))
                .setStateMachine(new BaseStateMachine() {
                    @Override
                    public CompletableFuture<Message> queryStale(Message request, long minIndex) {
                        int number = requests.incrementAndGet();
                        return CompletableFuture.supplyAsync(() -> status(number), responder);
                    }
                })
                .build();
        server.start();
    }

    /** The status carries the number of its request as its time. */
    private Message status(int number) {
        var applied = new AppliedIndex(1, 0, 0);
        var status = new NodeStatus(
                address.toString(),
                true,
                List.of(port()),
                1,
                0,
                new LogEnd(0, 0, 0),
                applied,
                applied,
                1,
                0,
                number,
                0,
                observers,
                NodeStatus.Phase.STARTED,
                0,
                "",
                NodeStatus.Gaps.NONE,
                NodeStatus.Machine.UNKNOWN);
        return Message.valueOf(ByteString.copyFrom(status.encode()));
    }

    public void respondOn(Executor executor) {
        responder = executor;
    }

    void reportObservers(List<Observer> reported) {
        observers = reported;
    }

    public int requestCount() {
        return requests.get();
    }

    public int port() {
        return address.port();
    }

    public RaftPeer peer() {
        return peer;
    }

    public RaftGroup group() {
        return group;
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
