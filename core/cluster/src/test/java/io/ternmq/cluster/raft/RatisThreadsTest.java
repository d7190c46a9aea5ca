package io.ternmq.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.config.NodeMembership;
import io.ternmq.cluster.peer.PeerRpc;
import io.ternmq.cluster.peer.RatisSettings;
import io.ternmq.cluster.peer.RatisThreads;
import io.ternmq.cluster.storage.RaftStorageFiles;
import io.ternmq.log.FreePorts;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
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
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs real Ratis servers, so that an upgrade of Ratis that breaks {@link RatisThreads} is noticed here. */
@Tag("slow")
class RatisThreadsTest {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final String OWN_THREADS =
            ".*-(FollowerState|LeaderStateImpl|LogAppenderDaemon|SegmentedRaftLogWorker|StateMachineUpdater)";
    private static final int ENTRY_COUNT = 24;
    private static final int ENTRY_BYTES = 512 * 1024;

    private final List<RatisNode> nodes = new ArrayList<>();
    private final List<Recorder> recorders = new ArrayList<>();

    @TempDir
    private Path directory;

    @AfterEach
    void close() throws IOException {
        for (RatisNode node : nodes) {
            node.close();
        }
    }

    @Test
    void entriesOfSeveralSegmentsAreReplicatedInOrderWithoutThePoolsOfRatis() throws Exception {
        start(2, 1_000);
        for (int i = 0; i < ENTRY_COUNT; i++) {
            replicate(i);
        }

        for (Recorder recorder : recorders) {
            await().atMost(PATIENCE).until(() -> recorder.applied.contains(ENTRY_COUNT - 1));
            assertThat(recorder.applied.stream().distinct())
                    .containsExactlyElementsOf(
                            IntStream.range(0, ENTRY_COUNT).boxed().toList());
        }
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(Thread.getAllStackTraces().keySet())
                        .extracting(Thread::getName)
                        .noneMatch(name -> name.matches("timer[1-9]"))
                        .filteredOn(name -> name.startsWith("shared"))
                        .isNotEmpty()
                        .allMatch(name -> name.matches(OWN_THREADS)));

        close();
        for (int i = 0; i < recorders.size(); i++) {
            // Ratis verifies each entry with its own implementation of the checksum.
            assertThat(new RaftStorageFiles(directory.resolve("n" + i)).entriesAfter(-1))
                    .extracting(entry -> entry.getStateMachineLogEntry()
                            .getLogData()
                            .asReadOnlyByteBuffer()
                            .getInt())
                    .containsAll(recorders.get(i).applied);
        }
    }

    @Test
    void aLeaderDoesNotSpinWhileAFollowerIsDown() throws Exception {
        start(3, 4_000);
        replicate(0);
        await().atMost(PATIENCE).until(() -> recorders.stream().allMatch(recorder -> recorder.applied.contains(0)));
        int follower = nodes.get(0).division().getInfo().isLeader() ? 1 : 0;
        nodes.remove(follower).close();

        // By default, Ratis spins for a minute if heartbeats are further apart than reconnects.
        var before = new AtomicLong(appenderCpuNanos());
        await().atMost(Duration.ofSeconds(50))
                .pollInterval(Duration.ofSeconds(1))
                .during(Duration.ofSeconds(2))
                .until(() -> {
                    long now = appenderCpuNanos();
                    return now - before.getAndSet(now) < Duration.ofMillis(50).toNanos();
                });
    }

    private static long appenderCpuNanos() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().matches("shared.*-LogAppenderDaemon"))
                .mapToLong(thread -> ManagementFactory.getThreadMXBean().getThreadCpuTime(thread.getId()))
                .sum();
    }

    /** Repeats the proposal if an election intervenes, so an entry may be applied twice. */
    private void replicate(int number) {
        byte[] entry = ByteBuffer.allocate(ENTRY_BYTES).putInt(number).array();
        var failed = new AtomicBoolean(true);
        await().atMost(PATIENCE).pollInterval(Duration.ofMillis(5)).until(() -> {
            for (RatisNode node : nodes) {
                if (node.division().getInfo().isLeaderReady() && failed.getAndSet(false)) {
                    node.propose(entry, () -> failed.set(true));
                }
            }
            return recorders.stream().anyMatch(recorder -> recorder.applied.contains(number));
        });
    }

    /** Starts the other nodes with their group, and adds the group to the first while it listens. */
    private void start(int count, long electionTimeoutMs) throws IOException {
        List<NodeAddress> addresses = IntStream.range(0, count)
                .mapToObj(i -> new NodeAddress("127.0.0.1", FreePorts.take()).clientAddress())
                .toList();
        RaftGroup group = RaftGroup.valueOf(
                RaftGroupId.randomId(),
                IntStream.range(0, count)
                        .mapToObj(i -> NodeMembership.peer("shared" + i, addresses.get(i)))
                        .toList());
        for (int i = 0; i < count; i++) {
            var properties = RatisSettings.server(
                    directory.resolve("n" + i).resolve(RaftStorageFiles.DIRECTORY),
                    addresses.get(i).peerAddress(),
                    electionTimeoutMs,
                    Long.MAX_VALUE,
                    1);
            var parameters = new Parameters();
            PeerRpc.register(Map.of(), parameters);
            var recorder = new Recorder();
            recorders.add(recorder);
            nodes.add(new RatisNode(
                    id -> RaftServer.newBuilder()
                            .setServerId(id)
                            .setParameters(parameters)
                            .setProperties(properties)
                            .setStateMachine(recorder),
                    false));
        }
        nodes.get(0).listen(RaftPeerId.valueOf("shared0"));
        for (int i = 1; i < count; i++) {
            nodes.get(i).serve(RaftPeerId.valueOf("shared" + i), group);
        }
        nodes.get(0).bootstrap(group);
    }

    private static final class Recorder extends BaseStateMachine {
        final List<Integer> applied = new CopyOnWriteArrayList<>();

        @Override
        public void initialize(RaftServer server, RaftGroupId groupId, RaftStorage storage) throws IOException {
            super.initialize(server, groupId, storage);
            RatisThreads.beforeStart(server.getDivision(groupId));
        }

        @Override
        public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
            byte[] entry = BackingArray.of(
                    transaction.getLogEntry().getStateMachineLogEntry().getLogData());
            applied.add(ByteBuffer.wrap(entry).getInt());
            return super.applyTransaction(transaction);
        }
    }
}
