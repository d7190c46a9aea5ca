package io.ternmq.cluster.raft;

import static io.ternmq.cluster.raft.RaftTestGroup.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.cluster.storage.RaftStorageFiles;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("soak")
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
    void aLeaderDoesNotSpinWhileAFollowerIsDown() throws Exception {
        start(3, 4_000);
        group.replicate(entry(0));
        for (int node = 0; node < 3; node++) {
            group.awaitApplied(node, entry(0));
        }
        int follower = group.node(0).division().getInfo().isLeader() ? 1 : 0;
        group.node(follower).close();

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

    /** Ratis wants to reopen the stream at once, but has nothing to send until the next heartbeat. */
    @Test
    void anIdleLeaderDoesNotSpinAfterAFollowerHasEndedItsStream() throws Exception {
        start(2, 4_000);
        group.replicate(entry(0));
        group.awaitApplied(0, entry(0));
        group.awaitApplied(1, entry(0));
        var leader = group.node(group.node(0).division().getInfo().isLeader() ? 0 : 1)
                .division();
        Object role = field(leader, "role");
        Object state = ((AtomicReference<?>) field(role, "leaderState")).get();
        var running = (FollowerAppender)
                ((Iterable<?>) field(state, "senders")).iterator().next();
        var withoutStream = new FollowerAppender(
                leader, running.getLeaderState(), running.getFollower(), new ConfirmationOrder(), System::nanoTime);

        await().atMost(Duration.ofSeconds(20))
                .until(() ->
                        withoutStream.newAppendEntriesRequest(0, false) == null && withoutStream.getWaitTimeMs() > 0);
    }

    private static Object field(Object owner, String name) throws ReflectiveOperationException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(owner);
    }

    @Test
    void anAppenderWaitsOnASignalThatIsNeverLost() throws Exception {
        start(2, 1_000);
        var signal = new KeptSignal("early");
        signal.signal();

        assertThat(signal.await(0, TimeUnit.SECONDS)).isTrue();
        assertThat(signal.await(0, TimeUnit.SECONDS)).isFalse();
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(Thread.getAllStackTraces().entrySet())
                        .filteredOn(thread -> thread.getKey().getName().matches("shared.*-LogAppenderDaemon"))
                        .isNotEmpty()
                        .allSatisfy(thread -> assertThat(thread.getValue())
                                .extracting(StackTraceElement::getClassName)
                                .contains(KeptSignal.class.getName())));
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
