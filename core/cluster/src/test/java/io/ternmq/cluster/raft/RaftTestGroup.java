package io.ternmq.cluster.raft;

import static org.awaitility.Awaitility.await;

import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.config.NodeMembership;
import io.ternmq.cluster.peer.PeerRpc;
import io.ternmq.cluster.peer.RatisSettings;
import io.ternmq.cluster.storage.RaftStorageFiles;
import io.ternmq.fixtures.FreePorts;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.agrona.concurrent.NanoClock;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;

/** Real Ratis servers that record the entries they apply. */
final class RaftTestGroup implements AutoCloseable {
    static final Duration PATIENCE = Duration.ofMinutes(2);
    static final String LOOPBACK = "127.0.0.1";

    private final Path directory;
    private long electionTimeoutMs;
    private final List<NodeAddress> addresses;
    private final RaftGroup group;
    private final List<RatisNode> nodes = new ArrayList<>();
    private final List<List<ByteBuffer>> applied = new ArrayList<>();
    private final List<IOException> failures = new CopyOnWriteArrayList<>();
    private volatile CompletableFuture<Void> disks = CompletableFuture.completedFuture(null);

    private volatile NanoClock clock = System::nanoTime;

    RaftTestGroup(Path directory, int count, long electionTimeoutMs) {
        this(directory, Collections.nCopies(count, LOOPBACK), electionTimeoutMs);
    }

    /** @param hosts where the members look for each other; all of them listen on the loopback address */
    RaftTestGroup(Path directory, List<String> hosts, long electionTimeoutMs) {
        int count = hosts.size();
        this.directory = directory;
        this.electionTimeoutMs = electionTimeoutMs;
        addresses = IntStream.range(0, count)
                .mapToObj(i -> new NodeAddress(hosts.get(i), FreePorts.take()).clientAddress())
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

    int raftPort(int number) {
        return addresses.get(number).peerAddress().port();
    }

    Path directory(int number) {
        return directory.resolve("n" + number);
    }

    /** Creates the next node without starting it. */
    RatisNode add() {
        int number = nodes.size();
        applied.add(new CopyOnWriteArrayList<>());
        nodes.add(new RatisNode(id -> builder(number), () -> clock.nanoTime()));
        return node(number);
    }

    private RaftServer.Builder builder(int number) {
        RaftProperties properties = RatisSettings.server(
                directory(number).resolve(RaftStorageFiles.DIRECTORY),
                new NodeAddress(LOOPBACK, addresses.get(number).peerAddress().port()),
                electionTimeoutMs,
                Long.MAX_VALUE,
                1);
        var parameters = new Parameters();
        PeerRpc.register(Map.of(), parameters);
        node(number).transport().register(properties, parameters, null, failures::add);
        return RaftServer.newBuilder()
                .setServerId(id(number))
                .setParameters(parameters)
                .setProperties(properties)
                .setStateMachine(new Recorder(applied(number)));
    }

    /** Returns the directory of the node's Raft log, term and vote. */
    Path current(int number) {
        return directory(number)
                .resolve(RaftStorageFiles.DIRECTORY)
                .resolve(group.getGroupId().getUuid() + "/current");
    }

    List<IOException> failures() {
        return failures;
    }

    RatisNode node(int number) {
        return nodes.get(number);
    }

    void serve(int number) throws IOException {
        node(number).serve(id(number), group);
    }

    /** Restarts a node. The timeout also applies to all later starts. */
    void restart(int number, long newElectionTimeoutMs) throws IOException {
        electionTimeoutMs = newElectionTimeoutMs;
        node(number).close();
        serve(number);
    }

    /** Stops the clock by which the leader paces its requests, and returns its time in nanoseconds. */
    AtomicLong stopClock() {
        var nanos = new AtomicLong(System.nanoTime());
        clock = nanos::get;
        return nanos;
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
                    node.propose(entry, false, () -> failed.set(true));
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
