package io.ternmq.client.member;

import io.ternmq.ClosedException;
import io.ternmq.Filter;
import io.ternmq.InvalidRequestException;
import io.ternmq.TernMQException;
import io.ternmq.UnavailableException;
import io.ternmq.client.json.JsonObject;
import io.ternmq.client.route.RouteCache;
import io.ternmq.client.wire.Call;
import io.ternmq.client.wire.ConnectionListener;
import io.ternmq.client.wire.Connections;
import io.ternmq.client.wire.PushResponse;
import io.ternmq.client.wire.ServerConnection;
import io.ternmq.client.wire.WireErrors;
import io.ternmq.engine.CallsInFlight;
import io.ternmq.engine.Futures;
import io.ternmq.engine.MemberOptions;
import io.ternmq.protocol.remoting.HostPort;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.ResponseCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers this client with brokers: when it joins or leaves a group, every {@link #HEARTBEAT}, and after a
 * reconnect. A client without consumer or producer groups sends no heartbeats. Thread-safe.
 */
public final class ClientRegistration implements ConnectionListener {

    private static final Logger LOG = LoggerFactory.getLogger(ClientRegistration.class);
    /** Brokers expire a client after two minutes without a heartbeat. */
    private static final Duration HEARTBEAT = Duration.ofSeconds(30);

    private static final Duration RECONNECT = Duration.ofSeconds(1);

    /** How often a producer tries to find all brokers again. After that, the periodic heartbeat continues the search. */
    private static final int RENEWALS_MAX = 60;

    /** How long joining and closing wait for slow brokers. */
    private static final long STRAGGLERS_MS = 2_000;

    private final String clientId;
    private final Heartbeat.Scheduler scheduler;
    private final AtomicBoolean isRenewing = new AtomicBoolean();
    private final Connections connections;
    private final RouteCache routeCache;
    private final EpochClock clock;
    private final long timeoutMs;
    private final AnyBroker anyBroker;
    private final Heartbeat heartbeat;
    private final Map<String, JoinedGroup> groups = new ConcurrentHashMap<>();
    private final Set<String> producerGroups = ConcurrentHashMap.newKeySet();
    /** Producer group registrations that are in flight or have succeeded. */
    private final Map<String, CompletableFuture<Void>> registrations = new ConcurrentHashMap<>();

    private final AtomicLong version = new AtomicLong();
    private final CallsInFlight departures = new CallsInFlight();

    public record Parts(
            String clientId, Connections connections, RouteCache routes, EpochClock clock, long timeoutMs) {}

    public ClientRegistration(Parts parts) {
        this(parts, parts.connections()::schedule);
    }

    ClientRegistration(Parts parts, Heartbeat.Scheduler scheduler) {
        this.clientId = parts.clientId();
        this.scheduler = scheduler;
        this.connections = parts.connections();
        this.routeCache = parts.routes();
        this.clock = parts.clock();
        this.timeoutMs = parts.timeoutMs();
        this.anyBroker = new AnyBroker(connections, routeCache);
        this.heartbeat = new Heartbeat(HEARTBEAT, scheduler, () -> !isIdle(), this::beat);
        this.version.set(clock.time());
        connections.listen(this);
        connections.on(RequestCode.NOTIFY_CONSUMER_IDS_CHANGED, this::membersChanged);
        connections.on(RequestCode.GET_CONSUMER_RUNNING_INFO, this::describe);
    }

    public String clientId() {
        return clientId;
    }

    /**
     * Joins a producer group, so that brokers can send requests to this client. Every later heartbeat includes the
     * group, even if the first registration fails. The future completes when one broker has confirmed.
     */
    public CompletableFuture<Void> joinProducers(String group) {
        producerGroups.add(group);
        heartbeat.start();
        CompletableFuture<Void> mine = new CompletableFuture<>();
        CompletableFuture<Void> known = registrations.putIfAbsent(group, mine);
        if (known != null) {
            return known;
        }
        CompletableFuture<Void> _ = register(Stream.of(RouteCache.TEMPLATE_TOPIC), 0)
                .whenComplete((sent, failure) -> {
                    if (failure == null) {
                        mine.complete(null);
                    } else {
                        registrations.remove(group, mine);
                        mine.completeExceptionally(WireErrors.cause(failure));
                    }
                });
        return mine;
    }

    /**
     * Joins a consumer group. The future completes when one broker has confirmed.
     *
     * @param events called when the group's membership changes
     * @throws InvalidRequestException if the group name or a topic name is invalid
     */
    public CompletableFuture<Membership> join(MemberOptions options, Runnable events) {
        SubscriptionNames.check(options);
        JoinedGroup.Joined member = new JoinedGroup.Joined(options, events);
        JoinedGroup group = groups.compute(options.group(), (name, known) -> {
            JoinedGroup joined = known == null ? new JoinedGroup(name, clientId, clock.time()) : known;
            joined.add(member);
            return joined;
        });
        version.set(Math.max(version.get() + 1, clock.time()));
        Membership membership = new Membership(group, member);
        // A broker that does not know this member yet skips the messages that only its filter matches.
        return register(
                        Stream.concat(options.topics().keySet().stream(), Stream.of(RouteCache.TEMPLATE_TOPIC)),
                        STRAGGLERS_MS)
                .thenCompose(sent -> checkFilters(options))
                .thenCompose(valid -> refreshMembers(group))
                .handle((sent, failure) -> {
                    if (failure == null) {
                        return membership;
                    }
                    var _ = membership.leave();
                    throw failure instanceof CompletionException wrapped ? wrapped : new CompletionException(failure);
                });
    }

    /**
     * Validates SQL filters up front. A broker that parses them lazily would otherwise leave the consumer waiting
     * forever.
     */
    private CompletableFuture<Void> checkFilters(MemberOptions options) {
        HeartbeatBody body = new HeartbeatBody(clientId, List.of(), List.of(), version.get());
        return Futures.all(options.topics().entrySet().stream()
                .filter(topic -> topic.getValue().kind() == Filter.Kind.SQL)
                .map(topic -> anyBroker.request(broker -> new Call(
                                RequestCode.CHECK_CLIENT_CONFIG,
                                "consume " + topic.getKey() + " where "
                                        + topic.getValue().expression(),
                                timeoutMs)
                        .body(body.subscription(options.group(), topic.getKey(), topic.getValue()))
                        .expect(broker))));
    }

    public final class Membership {

        private final JoinedGroup group;
        private final JoinedGroup.Joined member;
        private final AtomicBoolean left = new AtomicBoolean();

        private Membership(JoinedGroup group, JoinedGroup.Joined member) {
            this.group = group;
            this.member = member;
        }

        /** Returns the last known client ids of the group, sorted. */
        public List<String> clients() {
            return group.clients();
        }

        /** See {@link io.ternmq.engine.GroupMember#subscriptions}. */
        public Map<String, Map<String, Filter>> subscriptions() {
            return group.subscriptions();
        }

        public CompletableFuture<Void> refresh() {
            return refreshMembers(group);
        }

        /**
         * Leaves the group. Idempotent. The future fails if a broker could not be notified; that broker expires the
         * member later.
         */
        public CompletableFuture<Void> leave() {
            if (!left.compareAndSet(false, true)) {
                return CompletableFuture.completedFuture(null);
            }
            JoinedGroup rest = groups.compute(group.name(), (name, known) -> group.removeLast(member) ? null : known);
            if (rest != null) {
                if (!rest.mergedOptions()
                        .map(MemberOptions::topics)
                        .equals(Optional.of(member.options().topics()))) {
                    heartbeatAll();
                }
                return leaveLane();
            }
            CompletableFuture<Void> sent = unregister("consumerGroup", group.name());
            departures.add(sent);
            if (groups.containsKey(group.name())) {
                // A local member joined concurrently, and the unregister request may have removed it. Register it
                // again.
                heartbeatAll();
            }
            return sent;
        }

        /**
         * Called when a member leaves while this client still has other members in the group. Leaves the member's
         * canary lane on each topic, unless another local member uses the same lane on that topic.
         */
        private CompletableFuture<Void> leaveLane() {
            String lane = member.options().lane().orElse("");
            return Futures.all(group.lastInLane(member).stream()
                    .map(topic -> sendUnregister(
                            group.name(), Map.of("consumerGroup", group.name(), "lane", lane, "topic", topic))));
        }
    }

    /**
     * Leaves all producer groups. First waits for the consumers that are leaving: until a broker has confirmed that, their
     * long polls can still bring messages, which must be released.
     */
    public void close() {
        if (!connections.inEventLoop()) {
            departures.ended(STRAGGLERS_MS).join();
        }
        for (String group : Set.copyOf(producerGroups)) {
            producerGroups.remove(group);
            registrations.remove(group);
            var _ = unregister("producerGroup", group);
        }
    }

    private CompletableFuture<Void> unregister(String field, String group) {
        return sendUnregister(group, Map.of(field, group));
    }

    private CompletableFuture<Void> sendUnregister(String group, Map<String, String> fields) {
        List<CompletableFuture<Void>> sent = new ArrayList<>();
        for (HostPort broker : routeCache.brokers()) {
            try {
                Call leaving = new Call(RequestCode.UNREGISTER_CLIENT, "leave " + group, timeoutMs);
                leaving.field("clientID", clientId);
                fields.forEach(leaving::field);
                sent.add(leaving.expect(connections.to(broker)));
            } catch (ClosedException closed) {
                LOG.debug("Cannot notify {} that this client has left group {}", broker, group, closed);
            }
        }
        return Futures.all(sent);
    }

    /**
     * Resolves the topics' routes and registers with their brokers. The periodic heartbeat is started first, so that a
     * failed registration is retried by the next heartbeat.
     */
    private CompletableFuture<Void> register(Stream<String> topics, long stragglersMs) {
        heartbeat.start();
        return Futures.all(topics.map(routeCache::route)).thenCompose(known -> heartbeatAny(stragglersMs));
    }

    /**
     * Refreshes the routes and then sends heartbeats. The routes come first because they are the only source of broker
     * addresses: no broker is known until a name server has responded.
     */
    private void beat() {
        Stream<String> topics = groups.values().stream()
                .flatMap(group -> group.mergedOptions().stream())
                .flatMap(options -> options.topics().keySet().stream());
        Stream<String> routed =
                Stream.concat(Stream.of(RouteCache.TEMPLATE_TOPIC), topics).distinct();
        CompletableFuture<?> brokers =
                producerGroups.isEmpty() ? CompletableFuture.allOf() : routeCache.refreshBrokers();
        CompletableFuture<?> _ = CompletableFuture.allOf(brokers, Futures.all(routed.map(routeCache::route)))
                .whenComplete((all, failure) -> {
                    if (failure != null) {
                        renewProducers();
                    }
                    heartbeatAll();
                    for (JoinedGroup group : groups.values()) {
                        CompletableFuture<Void> unusedMembers = refreshMembers(group);
                    }
                });
    }

    /**
     * Registers the producer groups with the current leader of every broker, soon and until all have confirmed. A new
     * leader knows no producers, and one that has nothing more to send would otherwise miss its transaction checks.
     */
    public void renewProducers() {
        if (!producerGroups.isEmpty() && isRenewing.compareAndSet(false, true)) {
            scheduleRenewal(RENEWALS_MAX);
        }
    }

    private void scheduleRenewal(int triesLeft) {
        try {
            scheduler.schedule(RECONNECT, () -> renew(triesLeft));
        } catch (ClosedException closed) {
            LOG.debug("Stopped registering because the client is closed", closed);
        }
    }

    private void renew(int triesLeft) {
        isRenewing.set(false); // a failure reported from now on may concern a leader that this attempt does not find
        CompletableFuture<?> _ = routeCache
                .refreshBrokers()
                .thenCompose(current -> Futures.all(current.values().stream()
                                .distinct()
                                .map(connections::to)
                                .map(this::sendHeartbeat))
                        .thenApply(sent -> current.keySet().containsAll(routeCache.brokerNames())))
                .whenComplete((isComplete, failure) -> {
                    if ((failure != null || !isComplete) && triesLeft > 1 && isRenewing.compareAndSet(false, true)) {
                        scheduleRenewal(triesLeft - 1);
                    }
                });
    }

    private void heartbeatAll() {
        for (HostPort broker : routeCache.brokers()) {
            var _ = sendHeartbeat(connections.to(broker));
        }
    }

    /** Sends a heartbeat to all brokers and completes at most so long after the first success. */
    private CompletableFuture<Void> heartbeatAny(long stragglersMs) {
        List<CompletableFuture<Void>> sent = routeCache.brokers().stream()
                .map(connections::to)
                .map(this::sendHeartbeat)
                .toList();
        CompletableFuture<Void> result = new CompletableFuture<>();
        CompletableFuture<?> _ = Futures.all(sent).whenComplete((all, failure) -> {
            if (sent.isEmpty() || sent.stream().allMatch(CompletableFuture::isCompletedExceptionally)) {
                result.completeExceptionally(joinFailure(failure));
            }
        });
        sent.forEach(one -> completeWith(one, result));
        return stragglersMs == 0 ? result : result.thenCompose(first -> Futures.ended(sent, stragglersMs));
    }

    private static TernMQException joinFailure(@Nullable Throwable failure) {
        Throwable cause = failure == null ? null : WireErrors.cause(failure);
        return cause instanceof ClosedException || cause instanceof InvalidRequestException
                ? (TernMQException) cause
                : new UnavailableException("cannot join a group: no broker responds", failure);
    }

    private static void completeWith(CompletableFuture<Void> one, CompletableFuture<Void> result) {
        CompletableFuture<Void> _ = one.thenRun(() -> result.complete(null));
    }

    private CompletableFuture<Void> sendHeartbeat(ServerConnection broker) {
        HeartbeatBody body = new HeartbeatBody(
                clientId,
                producerGroups,
                groups.values().stream()
                        .flatMap(group -> group.mergedOptions().stream())
                        .toList(),
                version.get());
        return new Call(RequestCode.HEART_BEAT, "send a heartbeat to " + broker.address(), timeoutMs)
                .body(body.toBytes())
                .expect(broker);
    }

    private boolean isIdle() {
        return groups.isEmpty() && producerGroups.isEmpty();
    }

    private PushResponse membersChanged(ServerConnection from, RemotingFrame request) {
        String name = request.get("consumerGroup");
        JoinedGroup group = name == null ? null : groups.get(name);
        if (group != null) {
            var _ = refreshMembers(group);
        }
        return PushResponse.OK;
    }

    /** Serves an admin tool's request for the consumer running info. */
    private PushResponse describe(ServerConnection from, RemotingFrame request) {
        String name = request.getRequired("consumerGroup");
        JoinedGroup group = groups.get(name);
        if (group == null) {
            return PushResponse.rejected(ResponseCode.SYSTEM_ERROR, "this client is not in the group '" + name + "'");
        }
        String threads = Boolean.parseBoolean(request.get("jstackEnable")) ? ThreadStacks.text() : "";
        return PushResponse.of(new HeartbeatBody(
                        clientId, List.of(), group.mergedOptions().stream().toList(), version.get())
                .running(group.sinceMs(), threads));
    }

    /** Fetches the member list from any broker, since all members register with every broker. */
    private CompletableFuture<Void> refreshMembers(JoinedGroup group) {
        boolean dividesPartitions = group.mergedOptions()
                .filter(options -> options.mode() == MemberOptions.Mode.PARTITIONED)
                .isPresent();
        return anyBroker
                .request(broker -> {
                    Call call = new Call(
                                    RequestCode.GET_CONSUMER_LIST_BY_GROUP,
                                    "list the members of " + group.name(),
                                    timeoutMs)
                            .field("consumerGroup", group.name());
                    return (dividesPartitions ? call.field("withSubscriptions", true) : call)
                            .to(
                                    broker,
                                    response -> response.code() == ResponseCode.SUCCESS
                                            ? MemberList.read(JsonObject.read(response.body()))
                                            : new MemberList(List.of(clientId), Map.of()));
                })
                .thenAccept(found -> group.clients(found.clients(), found.subscriptions()));
    }

    @Override
    public void opened(ServerConnection connection) {
        if (!isIdle() && routeCache.isBroker(connection.address())) {
            var _ = sendHeartbeat(connection);
        }
    }

    /** Brokers authorize replies and transaction checks by the last heartbeat's token, which may soon expire. */
    @Override
    public void tokenChanged() {
        if (!isIdle()) {
            heartbeatAll();
        }
    }

    @Override
    public void lost(ServerConnection connection) {
        if (!isIdle() && routeCache.isBroker(connection.address())) {
            connections.schedule(RECONNECT, () -> reconnect(connection));
            renewProducers();
        }
    }

    /** Sending a heartbeat reopens the connection. */
    private void reconnect(ServerConnection connection) {
        var _ = sendHeartbeat(connection);
    }
}
