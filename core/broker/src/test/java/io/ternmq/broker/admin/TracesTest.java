package io.ternmq.broker.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.admin.MessageTrace.GroupTrace;
import io.ternmq.admin.MessageTrace.Standing;
import io.ternmq.broker.core.Broker;
import io.ternmq.broker.member.Membership;
import io.ternmq.broker.request.CommittedReplies;
import io.ternmq.broker.send.ProduceOptions;
import io.ternmq.log.LogSettings;
import io.ternmq.log.storage.DiskDirectory;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.receive.LeaseHandle;
import io.ternmq.protocol.receive.LeaseStatus;
import io.ternmq.protocol.receive.Ordering;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.shard.Shard;
import io.ternmq.shard.ShardListener;
import io.ternmq.shard.ShardSettings;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.catalog.TopicConfig;
import io.ternmq.shard.command.PollOutcome;
import io.ternmq.shard.lease.AcquireLeases;
import io.ternmq.shard.lease.LaneMember;
import io.ternmq.shard.lease.LeasePoll;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A trace of a real shard, whose clock starts to run in the middle of the trace. */
class TracesTest {
    private static final String TOPIC = "orders";
    private static final String GROUP = "billing";
    private static final long COMMIT_INTERVAL_MS = 1_000;

    private final AtomicLong passedMs = new AtomicLong();
    private final AtomicLong batchesUntilClockRuns = new AtomicLong(Long.MAX_VALUE);
    private Shard shard;
    private Broker broker;
    private AdminExecutor executor;

    @BeforeEach
    void open(@TempDir Path folder) throws IOException {
        CommittedReplies replies = new CommittedReplies();
        shard = Shard.open(
                ShardSettings.of(LogSettings.defaults().withSizes(1 << 20, 0, 4_096), ShardSettings.Flush.ASYNC),
                DiskDirectory.open(folder),
                this::nowMs,
                this::nanoTime,
                new ShardListener() {
                    @Override
                    public void batchCompleted() {
                        if (batchesUntilClockRuns.decrementAndGet() < 0) {
                            passedMs.addAndGet(COMMIT_INTERVAL_MS);
                        }
                        replies.flush();
                    }
                });
        shard.start();
        broker = new Broker(shard, new Membership(this::nanoTime), replies, this::nowMs);
        HostAddress host = HostAddress.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 10_911));
        executor = new AdminExecutor(broker, new ProduceOptions(host, "cluster", true), "broker");
    }

    @AfterEach
    void close() {
        executor.close();
        broker.close();
        shard.close();
    }

    /** The shard forgets an idle queue's leases when it commits their offset. */
    @Test
    void anAcknowledgedMessageIsDoneWheneverItsOffsetIsCommitted() {
        call(admin -> admin.topics().put(TopicConfig.of(TOPIC, 1)));
        call(admin -> admin.groups().put(GroupConfig.of(GROUP)));
        for (int round = 0; round < 100; round++) {
            batchesUntilClockRuns.set(Long.MAX_VALUE);
            String id = "%032X".formatted(round);
            send(id);
            LeaseHandle handle = lease();
            call(admin ->
                    admin.shard().<LeaseStatus>execute(outcome -> shard.leases().acknowledge(handle, outcome)));

            batchesUntilClockRuns.set(round % 10);
            assertThat(call(admin -> admin.messages().trace(TOPIC, id)).groups())
                    .as("round %d", round)
                    .extracting(GroupTrace::standing)
                    .containsExactly(Standing.DONE);
        }
    }

    private void send(String id) {
        var request = new ResendRequest(TOPIC, Map.of(PropertyNames.UNIQUE_KEY, id), new byte[1], 0, 0, nowMs());
        call(admin -> admin.shard().producer().send(request));
    }

    private LeaseHandle lease() {
        var handle = new CompletableFuture<LeaseHandle>();
        var request =
                new LeasePoll.Request(GROUP, TOPIC, 0, false, tag -> true, Ordering.NONE, false, 0, LaneMember.BASE);
        var options = new AcquireLeases.Options(1, 1 << 20, 30_000, null, null, null, 0);
        assertThat(shard.submit(new AcquireLeases(shard.leases(), request, options, new PollOutcome<>() {
                    @Override
                    public void onCommitted(AcquireLeases leases) {
                        handle.complete(LeaseHandle.of(
                                GROUP,
                                TOPIC,
                                0,
                                leases.popTimeMs(),
                                leases.leased().get(0).offsets()));
                    }

                    @Override
                    public void onRejected(ErrorCode reason, String detail) {
                        handle.completeExceptionally(new AssertionError(detail));
                    }
                })))
                .isTrue();
        return ShardAccess.await(handle);
    }

    private <T> T call(Function<AdminService, T> request) {
        return executor.callAs(Principal.OWNER, request);
    }

    private long nowMs() {
        return 1_700_000_000_000L + passedMs.get();
    }

    private long nanoTime() {
        return 1_000_000 * passedMs.get();
    }
}
