package io.ternmq.client;

import io.ternmq.BusyException;
import io.ternmq.Lag;
import io.ternmq.Partition;
import io.ternmq.RecallResult;
import io.ternmq.SendReceipt;
import io.ternmq.TernMQException;
import io.ternmq.TransactionChecker.Decision;
import io.ternmq.admin.MonitorAdmin.Health;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.client.admin.RemotingAdmin;
import io.ternmq.client.lease.KnownServers;
import io.ternmq.client.lease.PopClient;
import io.ternmq.client.lease.PopContext;
import io.ternmq.client.member.ClientRegistration;
import io.ternmq.client.member.OffsetResetListeners;
import io.ternmq.client.message.Bodies;
import io.ternmq.client.oauth.BearerToken;
import io.ternmq.client.oauth.OAuthSettings;
import io.ternmq.client.offset.Lags;
import io.ternmq.client.offset.OffsetClient;
import io.ternmq.client.offset.PullClient;
import io.ternmq.client.offset.ValidatedReads;
import io.ternmq.client.reply.Replies;
import io.ternmq.client.route.NameServers;
import io.ternmq.client.route.RouteCache;
import io.ternmq.client.route.ServerClock;
import io.ternmq.client.route.ServerList;
import io.ternmq.client.send.RecallClient;
import io.ternmq.client.send.SendClient;
import io.ternmq.client.send.SendContext;
import io.ternmq.client.transaction.EndTransactionClient;
import io.ternmq.client.transaction.TransactionCheckResponder;
import io.ternmq.client.wire.ConnectionSettings;
import io.ternmq.client.wire.Connections;
import io.ternmq.engine.Engine;
import io.ternmq.engine.GroupMember;
import io.ternmq.engine.HalfMessageHandle;
import io.ternmq.engine.MemberOptions;
import io.ternmq.engine.OffsetRange;
import io.ternmq.engine.OutgoingMessage;
import io.ternmq.engine.ProtocolAdmin;
import io.ternmq.engine.RawSendResult;
import io.ternmq.engine.ReadRequest;
import io.ternmq.engine.ReadResponse;
import io.ternmq.engine.RecallTarget;
import io.ternmq.engine.RequestState;
import io.ternmq.engine.SendListener;
import io.ternmq.engine.StoredMessage;
import io.ternmq.engine.Wakeups;
import io.ternmq.runtime.CallbackThread;
import io.ternmq.runtime.message.EpochMillis;
import io.ternmq.runtime.read.LatestStart;
import io.ternmq.spi.OpenOptions;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/** The engine for remote servers. It only wires together the subpackages, which do the work. */
final class ServerEngine implements Engine {

    /**
     * How long to allow for other members to notice a new topic. Members poll for a missing topic every half second.
     */
    private static final Duration PEER_START_GRACE = Duration.ofSeconds(1);

    /**
     * The minimum timeout of an admin request. It is longer than for a send, because the request may scan a topic or
     * wait for other nodes.
     */
    private static final long ADMIN_TIMEOUT_MS_MIN = 30_000;

    private final EpochClock clock;
    private final ServerClock serverClock;
    private final InstantSource queueClock;
    private final NanoClock nanoClock;
    private final long timeoutMs;
    private final ServerList serverList;
    private final Connections connections;
    private final RouteCache routes;
    private final ClientRegistration registration;
    private final OffsetResetListeners resetListeners;
    private final SendContext sendContext;
    private final SendClient sendClient;
    private final EndTransactionClient endTransactionClient;
    private final Replies replies;
    private final RecallClient recallClient;
    private final ValidatedReads reads;
    private final OffsetClient offsetClient;
    private final Lags lags;
    private final RemotingAdmin admin;
    private final KnownServers servers;
    private final CallbackThread callbacks = new CallbackThread("tern-callbacks");
    private final String transactionGroup;
    private @Nullable TransactionCheckResponder checkResponder;

    ServerEngine(
            ServerList nameServers,
            ClientSettings settings,
            OpenOptions options,
            EpochClock clock,
            NanoClock nanoClock) {
        this.clock = clock;
        this.nanoClock = nanoClock;
        this.timeoutMs = settings.requestTimeout().toMillis();
        this.transactionGroup = options.transactions()
                .map(OpenOptions.TransactionParticipant::producerGroup)
                .orElse(settings.producerGroup());
        this.connections = new Connections(
                new ConnectionSettings(
                        settings.ioThreads(),
                        settings.limits(),
                        options.credentials(),
                        options.tls(),
                        settings.requestTimeout(),
                        options.resource()
                                .map(BearerToken.Source.class::cast)
                                .or(() -> OAuthSettings.source(settings.oauth(), options.credentials()))),
                nanoClock);
        this.serverList = nameServers;
        NameServers names = NameServers.ofApplication(connections, nameServers);
        this.serverClock = new ServerClock(clock);
        this.queueClock = () -> Instant.ofEpochMilli(serverClock.time());
        this.routes = new RouteCache(names, connections, nanoClock, serverClock, timeoutMs);
        String clientId = options.instance().isEmpty() ? ClientIds.next() : options.instance();
        this.registration =
                new ClientRegistration(new ClientRegistration.Parts(clientId, connections, routes, clock, timeoutMs));
        this.resetListeners = new OffsetResetListeners(connections);
        this.sendContext = new SendContext(settings.producerGroup(), timeoutMs, routes);
        this.sendClient = new SendClient(
                sendContext,
                new Bodies(settings.compressionThreshold()),
                settings.compression(),
                clock,
                callbacks::executeAll);
        this.endTransactionClient = new EndTransactionClient(routes, timeoutMs, registration::renewProducers);
        this.replies = new Replies(new Replies.Parts(
                sendClient,
                registration,
                connections,
                routes,
                clock,
                serverClock,
                settings.producerGroup(),
                timeoutMs));
        this.recallClient = new RecallClient(routes, settings.producerGroup(), timeoutMs, clock());
        var pullClient = new PullClient(routes, clock, nanoClock, timeoutMs, settings.zone());
        this.offsetClient = new OffsetClient(routes, timeoutMs);
        this.reads = new ValidatedReads(pullClient, offsetClient, clock);
        connections.listen(reads);
        this.lags = new Lags(routes, offsetClient, pullClient, clock, timeoutMs);
        this.admin = new RemotingAdmin(names, connections, routes, offsetClient, timeoutMs);
        this.servers = new KnownServers(timeoutMs);
    }

    /** Enables transaction checks for the producer group. Must be called before any other operation. */
    void enableTransactionChecks(
            String producerGroup, Predicate<StoredMessage> isOpen, Function<StoredMessage, Decision> checker) {
        checkResponder =
                new TransactionCheckResponder(producerGroup, isOpen, checker, endTransactionClient, connections);
        var _ = registration.joinProducers(producerGroup); // the heartbeat retries on failure
    }

    @Override
    public InstantSource queueClock() {
        return queueClock;
    }

    @Override
    public InstantSource clock() {
        return new InstantSource() {
            @Override
            public Instant instant() {
                return Instant.ofEpochMilli(clock.time());
            }

            @Override
            public long millis() {
                return clock.time();
            }
        };
    }

    @Override
    public long nanoTime() {
        return nanoClock.nanoTime();
    }

    @Override
    public Scheduled schedule(Duration delay, Runnable task) {
        return connections.schedule(delay, task)::run;
    }

    /**
     * Application callbacks must not run on a shared event loop, because they may block, even on calls to this engine.
     */
    @Override
    public Executor callbacks() {
        return callbacks;
    }

    @Override
    public Wakeups wakeups() {
        return connections.wakeups();
    }

    private static BusyException tooManyCallbacks() {
        return new BusyException("cannot send: too many callbacks of earlier sends are pending");
    }

    @Override
    public void onProducerOpened(Duration timeout) {
        sendContext.shortestTimeoutMs().accumulateAndGet(timeout.toMillis(), Math::min);
    }

    @Override
    public CompletableFuture<List<Partition>> writable(String topic) {
        return writable(topic, nanoClock.nanoTime());
    }

    @Override
    public CompletableFuture<List<Partition>> writable(String topic, long nowNanos) {
        try {
            return routes.writable(topic, nowNanos);
        } catch (TernMQException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    @Override
    public CompletableFuture<List<Partition>> readable(String topic) {
        return guarded(() -> routes.readable(topic));
    }

    @Override
    public CompletableFuture<SendReceipt> send(Partition partition, OutgoingMessage message) {
        return callbacks.isFull()
                ? CompletableFuture.failedFuture(tooManyCallbacks())
                : sendClient.send(partition, message);
    }

    @Override
    public CompletableFuture<RawSendResult> sendAlone(Partition partition, OutgoingMessage message) {
        return guarded(() -> sendClient.sendAlone(partition, message));
    }

    @Override
    public void submit(Partition partition, OutgoingMessage message, SendListener<SendReceipt> listener) {
        if (callbacks.isFull()) {
            throw tooManyCallbacks();
        }
        sendClient.submit(partition, message, listener);
    }

    @Override
    public CompletableFuture<List<SendReceipt>> send(Partition partition, List<OutgoingMessage> messages) {
        return callbacks.isFull()
                ? CompletableFuture.failedFuture(tooManyCallbacks())
                : sendClient.send(partition, messages);
    }

    @Override
    public CompletableFuture<Optional<List<SendReceipt>>> sendAcross(
            List<Partition> partitions, List<OutgoingMessage> messages) {
        return guarded(() -> sendClient.sendAcross(partitions, messages));
    }

    @Override
    public void sendOneWay(Partition partition, OutgoingMessage message) {
        sendClient.sendOneWay(partition, message);
    }

    @Override
    public CompletableFuture<HalfMessageHandle> prepare(Partition partition, OutgoingMessage message) {
        return guarded(() -> registration
                .joinProducers(transactionGroup)
                .thenCompose(joined -> sendClient.prepare(partition, message, transactionGroup))
                .thenApply(endTransactionClient::halfMessage));
    }

    @Override
    public CompletableFuture<StoredMessage> request(Partition partition, OutgoingMessage message, Duration timeout) {
        return guarded(() -> replies.request(partition, message, timeout));
    }

    @Override
    public CompletableFuture<Void> reply(StoredMessage request, byte[] body) {
        return guarded(() -> replies.reply(request, body));
    }

    @Override
    public RequestState requestState(StoredMessage message) {
        return replies.state(message);
    }

    @Override
    public CompletableFuture<Void> replyFailure(StoredMessage request, String reason) {
        return guarded(() -> replies.replyFailure(request, reason));
    }

    @Override
    public Optional<String> recallHandle(String topic, String id, Instant deliverAt) {
        return Optional.of(RecallClient.reservedHandle(id, EpochMillis.ms(deliverAt)));
    }

    @Override
    public void checkRecallHandle(String handle) {
        var _ = RecallTarget.of(handle);
    }

    @Override
    public CompletableFuture<RecallResult> recall(String topic, String handle) {
        return guarded(() -> recallClient.recall(topic, handle));
    }

    /** A cached route may be outdated, and the server creates no topic for a cancellation. */
    @Override
    public CompletableFuture<Boolean> mayHaveJobs(String topic) {
        return CompletableFuture.completedFuture(true);
    }

    @Override
    public CompletableFuture<GroupMember> join(MemberOptions options, Runnable events) {
        PopClient popClient =
                new PopClient(new PopContext(options, routes, connections, servers, clock, nanoClock, timeoutMs));
        return guarded(() -> registration
                .join(options, events)
                .thenCompose(membership -> LatestStart.skipExisting(this, options, PEER_START_GRACE)
                        .thenCompose(begun -> popClient.enterLane())
                        .<GroupMember>thenApply(entered -> new ServerGroupMember(
                                registration.clientId(), options, membership, popClient, resetListeners))
                        .whenComplete((member, failure) -> {
                            if (failure != null) {
                                var _ = membership.leave();
                            }
                        })));
    }

    @Override
    public CompletableFuture<ReadResponse> read(ReadRequest request) {
        return guarded(() -> reads.read(request));
    }

    @Override
    public int readAheadCount() {
        return PullClient.COUNT_MAX;
    }

    @Override
    public CompletableFuture<Integer> epoch(Partition partition) {
        return guarded(() -> offsetClient.epoch(partition));
    }

    @Override
    public CompletableFuture<OffsetRange> range(Partition partition) {
        return guarded(() -> offsetClient.range(partition));
    }

    @Override
    public CompletableFuture<Long> offsetAt(Partition partition, Instant time) {
        return guarded(() -> offsetClient.at(partition, time));
    }

    @Override
    public CompletableFuture<OptionalLong> committed(String group, Partition partition) {
        return guarded(() -> offsetClient.committed(group, partition));
    }

    @Override
    public CompletableFuture<Void> commit(String group, Map<Partition, Long> positions) {
        return commit(group, positions, Map.of());
    }

    @Override
    public CompletableFuture<Void> commit(
            String group, Map<Partition, Long> positions, Map<Partition, Integer> epochs) {
        return guarded(() -> offsetClient.commit(group, positions, epochs));
    }

    @Override
    public CompletableFuture<Boolean> startedBeforeTopic(String group, String topic, List<Partition> partitions) {
        return guarded(() -> offsetClient.startedBeforeTopic(group, topic, partitions));
    }

    @Override
    public CompletableFuture<Lag> lag(String group, String topic) {
        return guarded(() -> lags.find(group, topic));
    }

    @Override
    public ServerAdmin serverAdmin() {
        return admin.serverAdmin(Duration.ofMillis(Math.max(timeoutMs, ADMIN_TIMEOUT_MS_MIN)));
    }

    @Override
    public Optional<ProtocolAdmin> protocolAdmin() {
        return Optional.of(admin);
    }

    @Override
    public CompletableFuture<Health> health() {
        return admin.health(clock().millis());
    }

    @Override
    public CompletableFuture<String> destination() {
        return admin.destination();
    }

    @Override
    public void close() {
        registration.close();
        replies.close();
        TransactionCheckResponder checks = checkResponder;
        if (checks != null) {
            checks.close();
        }
        connections.close();
        serverList.close();
        callbacks.close();
    }

    /** Turns a synchronous exception into a failed future. */
    private static <T> CompletableFuture<T> guarded(Supplier<CompletableFuture<T>> action) {
        try {
            return action.get();
        } catch (TernMQException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
