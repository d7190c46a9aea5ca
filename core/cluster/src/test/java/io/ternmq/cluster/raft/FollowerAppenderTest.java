package io.ternmq.cluster.raft;

import static io.ternmq.cluster.raft.RaftTestGroup.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.ternmq.cluster.storage.RaftStorageFiles;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class FollowerAppenderTest {
    private static final int ENTRY_COUNT = 24;
    private static final int ENTRY_BYTES = 512 * 1024;

    private RaftTestGroup group;

    @TempDir
    private Path directory;

    @AfterEach
    void close() throws IOException {
        group.close();
    }

    @Test
    void entriesOfSeveralSegmentsAreReplicatedInOrder() throws Exception {
        start(2, 1_000);
        for (int i = 0; i < ENTRY_COUNT; i++) {
            group.replicate(entry(i));
        }

        for (int node = 0; node < 2; node++) {
            group.awaitApplied(node, entry(ENTRY_COUNT - 1));
            assertThat(applied(node).stream().distinct())
                    .containsExactlyElementsOf(
                            IntStream.range(0, ENTRY_COUNT).boxed().toList());
        }

        close();
        for (int i = 0; i < 2; i++) {
            assertThat(new RaftStorageFiles(group.directory(i)).entriesAfter(-1))
                    .extracting(entry -> entry.getStateMachineLogEntry()
                            .getLogData()
                            .asReadOnlyByteBuffer()
                            .getInt())
                    .containsAll(applied(i));
        }
    }

    @Test
    @Tag("soak")
    void aLeaderDoesNotSpinWhileAFollowerIsDown() throws Exception {
        start(3, 4_000);
        group.replicate(entry(0));
        for (int node = 0; node < 3; node++) {
            group.awaitApplied(node, entry(0));
        }
        int follower = group.node(0).division().getInfo().isLeader() ? 1 : 0;
        group.node(follower).close();

        var before = new AtomicLong(appenderCpuNanos());
        await().atMost(Duration.ofSeconds(50))
                .pollInterval(Duration.ofSeconds(1))
                .during(Duration.ofSeconds(2))
                .until(() -> {
                    long now = appenderCpuNanos();
                    return now - before.getAndSet(now) < Duration.ofMillis(50).toNanos();
                });
    }

    @Test
    void aFollowerThatStopsReadingBlocksNoProposal() throws Exception {
        group = new RaftTestGroup(directory, 3, 4_000);
        List<Socket> accepted = new CopyOnWriteArrayList<>();
        try (var deaf = new ServerSocket(group.raftPort(2), 50, InetAddress.getLoopbackAddress())) {
            var _ = Thread.ofVirtual().start(() -> acceptWithoutReading(deaf, accepted));
            for (int i = 0; i < 2; i++) {
                group.add();
                group.serve(i);
            }

            assertTimeoutPreemptively(PATIENCE, () -> {
                for (int i = 0; i < 500; i++) {
                    group.replicate(ByteBuffer.allocate(i % 100 == 99 ? ENTRY_BYTES : 2_000)
                            .putInt(i)
                            .array());
                }
            });

            assertThat(accepted).as("the links to the deaf follower").isNotEmpty();
        } finally {
            for (Socket each : accepted) {
                each.close();
            }
        }
    }

    private static void acceptWithoutReading(ServerSocket listener, List<Socket> accepted) {
        try {
            while (true) {
                Socket socket = listener.accept();
                if (socket.getInputStream().read() == 'T') {
                    accepted.add(socket);
                    socket.getOutputStream().write('Y');
                } else {
                    socket.close();
                }
            }
        } catch (IOException closed) {
            assertThat(listener.isClosed()).isTrue();
        }
    }

    private static long appenderCpuNanos() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().matches("shared.*-LogAppenderDaemon"))
                .mapToLong(thread -> ManagementFactory.getThreadMXBean().getThreadCpuTime(thread.threadId()))
                .sum();
    }

    private static byte[] entry(int number) {
        return ByteBuffer.allocate(ENTRY_BYTES).putInt(number).array();
    }

    private List<Integer> applied(int node) {
        return group.applied(node).stream().map(entry -> entry.getInt(0)).toList();
    }

    /** Starts the other nodes with their group, and adds the group to the first while it listens. */
    private void start(int count, long electionTimeoutMs) throws IOException {
        group = new RaftTestGroup(directory, count, electionTimeoutMs);
        for (int i = 0; i < count; i++) {
            group.add();
        }
        group.node(0).listen(RaftTestGroup.id(0));
        for (int i = 1; i < count; i++) {
            group.serve(i);
        }
        group.node(0).bootstrap(group.group());
    }
}
