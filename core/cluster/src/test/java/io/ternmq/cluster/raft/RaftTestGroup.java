package io.ternmq.cluster.raft;

import static org.awaitility.Awaitility.await;

import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.config.NodeMembership;
import io.ternmq.cluster.peer.RatisSettings;
import io.ternmq.cluster.peer.RatisThreads;
import io.ternmq.cluster.storage.RaftStorageFiles;
import io.ternmq.fixtures.FreePorts;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;

/** Real Ratis servers that record the entries they apply. */
final class RaftTestGroup implements AutoCloseable {
    static final Duration PATIENCE = Duration.ofMinutes(2);

    private final Path directory;
    private final long electionTimeoutMs;
    private final List<NodeAddress> addresses;
    private final RaftGroup group;
    private final List<RatisNode> nodes = new ArrayList<>();
    private final List<List<ByteBuffer>> applied = new ArrayList<>();
    private volatile CompletableFuture<Void> disks = CompletableFuture.completedFuture(null);

    RaftTestGroup(Path directory, int count, long electionTimeoutMs) {
        this.directory = directory;
        this.electionTimeoutMs = electionTimeoutMs;
        addresses = IntStream.range(0, count)
                .mapToObj(i -> new NodeAddress("127.0.0.1", FreePorts.take()).clientAddress())
                .toList();
        group = RaftGroup.valueOf(
                RaftGroupId.randomId(),
                IntStream.range(0, count)
                        .mapToObj(i -> NodeMembership.peer(id(i).toString(), addresses.get(i)))
                        .toList());
    }

    static RaftPeerId id(int number) {
        return RaftPeerId.valueOf("shared" + number);
    }

    RaftGroup group() {
        return group;
    }

    Path directory(int number) {
        return directory.resolve("n" + number);
    }

    /** Creates the next node without starting it. */
    RatisNode add(Function<AppendTransport, Parameters> parameters) {
        int number = nodes.size();
        List<ByteBuffer> entries = new CopyOnWriteArrayList<>();
        applied.add(entries);
        nodes.add(new RatisNode(
                id -> RaftServer.newBuilder()
                        .setServerId(id)
                        .setParameters(parameters.apply(node(number).transport()))
                        .setProperties(RatisSettings.server(
                                directory(number).resolve(RaftStorageFiles.DIRECTORY),
                                addresses.get(number).peerAddress(),
                                electionTimeoutMs,
                                Long.MAX_VALUE,
                                1))
                        .setStateMachine(new Recorder(entries)),
                false));
        return node(number);
    }

    RatisNode node(int number) {
        return nodes.get(number);
    }

    void serve(int number) throws IOException {
        node(number).serve(id(number), group);
    }

    /** No Raft log is flushed until the result is completed. */
    CompletableFuture<Void> hangDisks() {
        disks = new CompletableFuture<>();
        return disks;
    }

    List<ByteBuffer> applied(int number) {
        return applied.get(number);
    }

    /** Repeats the proposal if an election intervenes, so an entry may be applied twice. */
    void replicate(byte[] entry) {
        var failed = new AtomicBoolean(true);
        await().atMost(PATIENCE).pollInterval(Duration.ofMillis(5)).until(() -> {
            for (RatisNode node : nodes) {
                if (node.isRunning() && node.division().getInfo().isLeaderReady() && failed.getAndSet(false)) {
                    node.propose(entry, () -> failed.set(true));
                }
            }
            return applied.stream().anyMatch(entries -> entries.contains(ByteBuffer.wrap(entry)));
        });
    }

    void awaitApplied(int number, byte[] entry) {
        await().atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(20))
                .until(() -> applied(number).contains(ByteBuffer.wrap(entry)));
    }

    @Override
    public void close() throws IOException {
        for (RatisNode node : nodes) {
            node.close();
        }
    }

    private final class Recorder extends BaseStateMachine {
        private final List<ByteBuffer> entries;

        Recorder(List<ByteBuffer> entries) {
            this.entries = entries;
        }

        @Override
        public void initialize(RaftServer server, RaftGroupId groupId, RaftStorage storage) throws IOException {
            super.initialize(server, groupId, storage);
            RatisThreads.beforeStart(server.getDivision(groupId));
        }

        @Override
        public CompletableFuture<Void> flush(long index) {
            return disks;
        }

        @Override
        public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
            entries.add(ByteBuffer.wrap(BackingArray.of(
                    transaction.getLogEntry().getStateMachineLogEntry().getLogData())));
            return super.applyTransaction(transaction);
        }
    }
}
