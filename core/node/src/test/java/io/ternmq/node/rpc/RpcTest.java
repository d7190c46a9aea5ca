package io.ternmq.node.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.admin.problem.Limits;
import io.ternmq.broker.core.Broker;
import io.ternmq.broker.core.CreationRules;
import io.ternmq.broker.member.Membership;
import io.ternmq.broker.request.Client;
import io.ternmq.broker.request.CommittedReplies;
import io.ternmq.log.LogSettings;
import io.ternmq.log.storage.FaultyDisk;
import io.ternmq.node.Caller;
import io.ternmq.node.Cancellable;
import io.ternmq.node.DetachedCaller;
import io.ternmq.node.LocalShard;
import io.ternmq.node.Node;
import io.ternmq.node.PerShard;
import io.ternmq.node.ShardHandle;
import io.ternmq.node.ShardIdentity;
import io.ternmq.node.ShardRequest;
import io.ternmq.protocol.access.AccessMode;
import io.ternmq.protocol.access.PasswordHashing;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.access.SecretKeys;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.net.FrameStream;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.shard.Shard;
import io.ternmq.shard.ShardListener;
import io.ternmq.shard.ShardSettings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A forwarding node and a leader, joined by a wire that can fail, in simulated time. */
class RpcTest {
    private static final PerShard<Journal> JOURNALS = new PerShard<>(shard -> new Journal());
    private static final HostAddress ADDRESS = HostAddress.of(new byte[] {10, 0, 0, 7}, 4711);

    private final SimulatedLoop time = new SimulatedLoop();
    private final List<String> outcomes = new ArrayList<>();
    private final AtomicLong replicaPosition = new AtomicLong();
    private Broker broker;
    private Node leader;
    private Journal journal;
    private ShardHandle handle;
    private Wire wire;
    private long electionTimeoutMs = 1_000;

    /** What the leader did. */
    private static final class Journal {
        final List<String> lines = new ArrayList<>();
        final List<Client> waiting = new ArrayList<>();
    }

    private sealed interface Request extends ShardRequest<String> {}

    private record Echo(String text, boolean isIdempotent, boolean changesCatalog) implements Request {
        Echo(String text) {
            this(text, false, false);
        }

        @Override
        public void execute(LocalShard shard, Client client, Callback<String> callback) {
            client.principal().requireSend("orders");
            JOURNALS.of(shard).lines.add(text);
            callback.onSuccess(text + " for " + client.id() + "@" + client.address());
        }
    }

    private record TakeLease() implements Request {
        @Override
        public void execute(LocalShard shard, Client client, Callback<String> callback) {
            callback.onSuccess("lease");
        }

        @Override
        public boolean needsDelivery(String result) {
            return true;
        }

        @Override
        public void onUndelivered(LocalShard shard, Client client, String result) {
            JOURNALS.of(shard).lines.add("released");
        }
    }

    private record Wait() implements Request {
        @Override
        public void execute(LocalShard shard, Client client, Callback<String> callback) {
            JOURNALS.of(shard).waiting.add(client);
        }
    }

    private record Unregistered() implements ShardRequest<String> {
        @Override
        public void execute(LocalShard shard, Client client, Callback<String> callback) {
            callback.onSuccess("executed");
        }
    }

    private final class Wire {
        boolean losesRequests;
        boolean losesResponses;
        final FrameStream.Listener origin;
        final FrameStream.Listener session;

        Wire(FrameStream.Listener origin) {
            this.origin = origin;
            this.session = new RpcServer(leader, List.of(time.loop), electionTimeoutMs).accept(0, end(false));
        }

        FrameStream end(boolean isOrigin) {
            return new FrameStream() {
                @Override
                public void send(byte[] frame) {
                    if (!(isOrigin ? losesRequests : losesResponses)) {
                        time.loop.execute(() -> (isOrigin ? session : origin).onFrame(frame));
                    }
                }

                @Override
                public void close() {}
            };
        }

        void reset() {
            origin.onEnd();
            session.onEnd();
        }
    }

    @BeforeEach
    void start() throws IOException {
        Shard shard = Shard.open(
                ShardSettings.of(LogSettings.defaults().withSizes(1 << 20, 16_384, 4_096), ShardSettings.Flush.ASYNC),
                new FaultyDisk(0).root(),
                System::currentTimeMillis,
                System::nanoTime,
                new ShardListener() {});
        broker = new Broker(shard, new Membership(System::nanoTime), new CommittedReplies(), System::currentTimeMillis);
        leader = Node.standalone(
                broker, new ShardIdentity("c", "broker-a", "a:1", ADDRESS, new CreationRules(true, true)));
        leader.register(Request.class);
        journal = JOURNALS.of(Objects.requireNonNull(leader.router().metadata().local()));
        handle = ShardHandle.replicated(0, "broker-a", broker::catalog, time::nanoTime);
        follow();
    }

    @AfterEach
    void stop() {
        leader.close();
        broker.close();
        broker.shard().close();
    }

    private void follow() {
        handle.follow(RemoteLeader.connect(
                "broker-a", this::connect, replicaPosition::get, time.loop, electionTimeoutMs, new Limits(() -> 0)));
        time.run(0);
    }

    private FrameStream connect(FrameStream.Listener origin) {
        wire = new Wire(origin);
        return wire.end(true);
    }

    private Cancellable call(ShardRequest<String> request) {
        return call(Principal.OWNER, request);
    }

    private Cancellable call(Principal principal, ShardRequest<String> request) {
        Caller caller = new DetachedCaller(
                "app", principal, ADDRESS, leader.internalCaller().memory(), time.loop);
        return handle.call(caller, request, new Callback<>() {
            @Override
            public void onSuccess(String result) {
                outcomes.add(result);
            }

            @Override
            public void onRejected(RejectedException rejection) {
                outcomes.add(rejection.errorCode() + ": " + rejection.detail()
                        + (rejection.isUnknownRequest() ? " (unknown request)" : ""));
            }

            @Override
            public void onUnknown(String detail) {
                outcomes.add("unknown");
            }
        });
    }

    @Test
    void carriesTheCallerAndTheResult() {
        call(new Echo("a"));
        time.run(0);
        assertThat(outcomes).containsExactly("a for app@10.0.0.7:4711");
        assertThat(handle.state()).isEqualTo(ShardHandle.State.REMOTE);
        assertThat(leader.memory().budget().usedBytes(MemoryUse.REQUESTS)).isZero();
    }

    @Test
    void theLeaderAuthorizesByItsOwnUsers() {
        broker.authentication().configure(AccessMode.REQUIRED, SecretKeys.NONE, PasswordHashing.NONE);
        call(Principal.ANONYMOUS, new Echo("a"));
        time.run(0);
        assertThat(outcomes).singleElement().asString().startsWith("UNAUTHENTICATED: no login");
        assertThat(journal.lines).isEmpty();
    }

    @Test
    void executesOnlyRegisteredRequests() {
        call(new Unregistered());
        time.run(0);
        assertThat(outcomes)
                .singleElement()
                .asString()
                .contains("FAILED", "request: Unregistered", "(unknown request)");
    }

    @Test
    void anUnknownRequestIsRejectedAsSuch() {

        call(new Unregistered());
        time.run(0);
        assertThat(outcomes).singleElement().asString().contains(" may run another version: ");
    }

    @Test
    void holdsCallsInOrderDuringAnElection() {
        handle.follow(null);
        call(new Echo("a"));
        time.run(1_010);
        call(new Echo("b"));
        follow();
        call(new Echo("c"));
        time.run(100);
        assertThat(journal.lines).containsExactly("a", "b", "c");
    }

    @Test
    void rejectsAfterFiveSecondsWithoutALeader() {
        handle.follow(null);
        call(new Echo("a"));
        time.run(4_900);
        assertThat(outcomes).isEmpty();
        time.run(200);
        assertThat(outcomes).containsExactly("STOPPED: broker-a has no leader; try again later");
    }

    @Test
    void rejectsAfterFiveSecondsOnALoopWhoseTimersRunLate() {
        handle.follow(null);
        time.timerDelayMs = 200;
        call(new Echo("a"));
        time.run(5_500);

        assertThat(outcomes).containsExactly("STOPPED: broker-a has no leader; try again later");
    }

    @Test
    void aLinkSurvivesAPauseShorterThanTheElectionTimeout() {
        electionTimeoutMs = 10_000;
        follow();
        call(new Wait());
        time.run(0);
        wire.losesRequests = wire.losesResponses = true;
        time.run(8_000);
        wire.losesRequests = wire.losesResponses = false;
        time.run(20_000);

        assertThat(outcomes).isEmpty();
        assertThat(journal.waiting.get(0).isOpen()).isTrue();
    }

    @Test
    void retriesWhatAFormerLeaderDidNotExecute() {
        LocalShard former = leader.router().metadata().local();
        former.close();
        call(new Echo("a"));
        time.run(500);
        assertThat(outcomes).isEmpty();
        journal = JOURNALS.of(leader.lead(0, broker, former.identity()));
        time.run(100);
        assertThat(journal.lines).containsExactly("a");
        assertThat(outcomes).hasSize(1);
    }

    @Test
    void repeatsOnlyAnIdempotentCallWhoseResponseWasLost() {
        wire.losesResponses = true;
        call(new Echo("once"));
        call(new Echo("again", true, false));
        time.run(0);
        wire.reset();
        time.run(1_000);
        assertThat(journal.lines).containsExactly("once", "again", "again");
        assertThat(outcomes).containsExactly("unknown", "again for app@10.0.0.7:4711");
    }

    @Test
    void anUnknownOutcomeNeverBecomesARejection() {
        wire.losesResponses = true;
        call(new Echo("a", true, false));
        time.run(0);
        handle.follow(null);
        time.run(7_000);
        assertThat(outcomes).containsExactly("unknown");
    }

    @Test
    void aDeliveredLeaseOutlivesTheForwardingNode() {
        call(new TakeLease());
        time.run(0);
        wire.reset();
        time.run(10_000);
        assertThat(outcomes).containsExactly("lease");
        assertThat(journal.lines).isEmpty();
    }

    @Test
    void aLeaseEndsWithinFiveSecondsIfTheForwardingNodeFallsSilent() {
        wire.losesResponses = true;
        call(new TakeLease());
        wire.losesRequests = true;
        time.run(4_500);
        assertThat(journal.lines).containsExactly("released");
        assertThat(outcomes).containsExactly("unknown");
    }

    @Test
    void cancellingReleasesALeaseOnItsWayAndEndsALongPoll() {
        call(new TakeLease()).cancel();
        Cancellable poll = call(new Wait());
        time.run(30_000);
        assertThat(journal.waiting.get(0).isOpen()).isTrue();
        poll.cancel();
        time.run(0);
        assertThat(journal.waiting.get(0).isOpen()).isFalse();
        assertThat(journal.lines).containsExactly("released");
        assertThat(outcomes).isEmpty();
    }

    @Test
    void aCallEndsIfItsShardClosesWithoutResponding() {
        call(new Wait());
        time.run(0);
        leader.router().metadata().local().close();
        time.run(5_000);
        assertThat(outcomes).containsExactly("unknown");
    }

    @Test
    void aChangeIsReportedOnceTheLocalReplicaHasIt() {
        replicaPosition.set(-1);
        call(new Echo("a", false, true));
        time.run(500);
        assertThat(outcomes).isEmpty();
        replicaPosition.set(Long.MAX_VALUE);
        time.run(10);
        assertThat(outcomes).hasSize(1);
    }

    @Test
    void aReplicaThatLacksTheLeadersLogIsNotCurrent() {
        assertThat(handle.isCatalogCurrent()).isFalse();
        replicaPosition.set(broker.shard().reader().endPosition());
        assertThat(handle.isCatalogCurrent()).isTrue();
    }

    @Test
    void aResignedLeaderDoesNotMakeALaggingReplicaCaughtUp() {
        replicaPosition.set(broker.shard().reader().endPosition());
        assertThat(handle.hasCaughtUp()).isTrue();

        replicaPosition.set(0);
        ShardHandle led = leader.router().metadata();
        led.resign(led.local());
        time.run(3 * RpcFrame.PING_MS);

        assertThat(handle.hasCaughtUp()).isFalse();
    }
}
