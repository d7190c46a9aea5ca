package io.ternmq.client.route;

import io.ternmq.ClosedException;
import io.ternmq.InvalidRequestException;
import io.ternmq.Partition;
import io.ternmq.UnavailableException;
import io.ternmq.UnsupportedException;
import io.ternmq.client.json.JsonObject;
import io.ternmq.client.wire.Call;
import io.ternmq.client.wire.Connections;
import io.ternmq.client.wire.ServerConnection;
import io.ternmq.client.wire.WireErrors;
import io.ternmq.engine.Futures;
import io.ternmq.protocol.message.MessageExpiry;
import io.ternmq.protocol.partition.PartitionNumbers;
import io.ternmq.protocol.remoting.HostPort;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.ResponseCode;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/**
 * Caches topic routes. A route that is in use is refreshed in the background once it is older than
 * {@link #REFRESH_MS}. An invalidated route is fetched again on its next use. A full cache is cleared entirely.
 * Thread-safe.
 */
public final class RouteCache {

    /** The topic whose route is the template for auto-created topics. */
    public static final String TEMPLATE_TOPIC = "TBW102";

    /** The number of partitions per broker of an auto-created topic. */
    public static final int NEW_TOPIC_PARTITIONS = 4;

    /** The age at which a route in use is refreshed. */
    public static final long REFRESH_MS = 30_000;

    /** The age at which a consumer's route is refreshed. With a long poll of 20 s, that makes {@link #REFRESH_MS}. */
    static final long READABLE_REFRESH_MS = 10_000;

    /** How long a consumer waits for that refresh before it falls back to the cached route. */
    private static final Duration READABLE_WAIT = Duration.ofMillis(250);

    /** The refresh interval for a topic that does not exist yet. */
    private static final long ASSUMED_MS = 500;

    /** While a broker is unreachable, its routes are looked up at most this often. */
    private static final long FAILOVER_REFRESH_MS = 200;

    /**
     * The maximum number of route lookups after a broker is found unreachable. Together, the lookups last long enough
     * for a leader election.
     */
    private static final int RELOCATIONS_MAX = 10;

    private static final int ROUTES_MAX = 16_384;
    private static final String WHAT = "find the topic ";

    private final NameServers nameServers;
    private final Connections connections;
    private final NanoClock clock;
    private final ServerClock serverClock;
    private final long timeoutMs;
    /** For each broker, the topic whose route listed it most recently. */
    private final Map<String, String> topicOfBroker = new ConcurrentHashMap<>();

    private final Set<String> relocating = ConcurrentHashMap.newKeySet();
    private final Map<String, Entry> byTopic = new ConcurrentHashMap<>();
    /** Outlasts an invalidation, for the messages that arrive before the next lookup. */
    private final Map<String, TopicRoute> lastRoutes = new ConcurrentHashMap<>();

    private final Map<String, CompletableFuture<TopicRoute>> lookups = new ConcurrentHashMap<>();
    /**
     * The address of every broker ever seen in a route. Entries are never removed, because a message must be
     * acknowledged on the broker that delivered it, even if the routes have changed since.
     */
    private final Map<String, Broker> brokers = new ConcurrentHashMap<>();

    public RouteCache(
            NameServers nameServers,
            Connections connections,
            NanoClock clock,
            ServerClock serverClock,
            long timeoutMs) {
        this.serverClock = serverClock;
        this.nameServers = nameServers;
        this.connections = connections;
        this.clock = clock;
        this.timeoutMs = timeoutMs;
    }

    /** A cached route. Its lists are kept as completed futures because every send requests them. */
    private static final class Entry {
        final TopicRoute route;
        final long fetchedNs;
        final CompletableFuture<List<Partition>> readable;
        final CompletableFuture<List<Partition>> writable;
        volatile boolean refreshing;
        /** When a consumer last tried to refresh this route; at first, when it was fetched. */
        volatile long readNs;

        Entry(TopicRoute route, long fetchedNs) {
            this.route = route;
            this.fetchedNs = fetchedNs;
            this.readNs = fetchedNs;
            this.readable = CompletableFuture.completedFuture(route.readable());
            this.writable = CompletableFuture.completedFuture(route.writable());
        }

        boolean isStale(long nowNs) {
            long ageMs = TimeUnit.NANOSECONDS.toMillis(nowNs - fetchedNs);
            return ageMs >= (route.assumed() ? ASSUMED_MS : REFRESH_MS);
        }
    }

    /** A broker's address, and its connection once used. A race is harmless: an address has only one connection. */
    private static final class Broker {
        final HostPort address;
        volatile @Nullable ServerConnection connection;

        Broker(HostPort address) {
            this.address = address;
        }
    }

    /** Returns the readable partitions; empty if the topic does not exist. */
    public CompletableFuture<List<Partition>> readable(String topic) {
        Entry entry = byTopic.get(topic);
        if (entry == null || entry.route.assumed()) {
            return fetch(topic).thenApply(TopicRoute::readable);
        }
        long nowNs = clock.nanoTime();
        if (TimeUnit.NANOSECONDS.toMillis(nowNs - entry.readNs) < READABLE_REFRESH_MS) {
            return entry.readable;
        }
        entry.readNs = nowNs;
        CompletableFuture<List<Partition>> result = new CompletableFuture<>();
        CompletableFuture<?> _ = fetch(topic)
                .whenComplete((route, failure) -> result.complete((failure == null ? route : entry.route).readable()));
        try {
            Runnable cancel = connections.schedule(READABLE_WAIT, () -> result.complete(entry.route.readable()));
            CompletableFuture<?> unusedCancel = result.whenComplete((partitions, failure) -> cancel.run());
        } catch (ClosedException closed) {
            result.complete(entry.route.readable());
        }
        return result;
    }

    /**
     * Returns the writable partitions, never empty. If the topic does not exist, returns the partitions that it will
     * have after auto-creation.
     */
    public CompletableFuture<List<Partition>> writable(String topic) {
        return writable(topic, clock.nanoTime());
    }

    /** Like {@link #writable(String)}, for a caller that has just read this cache's clock. */
    public CompletableFuture<List<Partition>> writable(String topic, long nowNs) {
        Entry entry = cached(topic, nowNs);
        if (entry != null && !entry.route.writable().isEmpty()) {
            return entry.writable;
        }
        return fetch(topic)
                .thenCompose(route -> route.equals(TopicRoute.NONE) ? assume(topic) : completed(route))
                .thenApply(route -> {
                    if (route.writable().isEmpty()) {
                        throw new UnavailableException(
                                "cannot send to " + topic + ": no broker currently accepts messages for it");
                    }
                    return route.writable();
                });
    }

    /** Returns a topic's route, which has no brokers if the topic does not exist. */
    public CompletableFuture<TopicRoute> route(String topic) {
        Entry entry = cached(topic, clock.nanoTime());
        return entry != null && !entry.route.assumed() ? completed(entry.route) : fetch(topic);
    }

    private @Nullable Entry cached(String topic, long nowNs) {
        Entry entry = byTopic.get(topic);
        if (entry != null && entry.isStale(nowNs) && !entry.refreshing) {
            entry.refreshing = true;
            CompletableFuture<?> _ = fetch(topic).whenComplete((route, failure) -> entry.refreshing = false);
        }
        return entry;
    }

    /** Fetches and caches a route. Concurrent callers share one request. */
    private CompletableFuture<TopicRoute> fetch(String topic) {
        CompletableFuture<TopicRoute> created = new CompletableFuture<>();
        CompletableFuture<TopicRoute> known = lookups.putIfAbsent(topic, created);
        if (known != null) {
            return known;
        }
        CompletableFuture<?> _ = fetchFromNameServers(topic).whenComplete((route, failure) -> {
            lookups.remove(topic, created);
            if (failure == null) {
                created.complete(route);
            } else {
                created.completeExceptionally(WireErrors.cause(failure));
            }
        });
        return created;
    }

    private CompletableFuture<TopicRoute> fetchFromNameServers(String topic) {
        long askedMs = serverClock.localMs();
        return nameServers.request(
                () -> new Call(RequestCode.GET_ROUTEINFO_BY_TOPIC, WHAT + topic, timeoutMs)
                        .field("topic", topic)
                        .field("acceptStandardJsonOnly", true),
                response -> switch (response.code()) {
                    case ResponseCode.SUCCESS -> {
                        JsonObject body = JsonObject.read(response.body());
                        if (body.names().contains(MessageExpiry.TIME_FIELD)) {
                            serverClock.onResponse(askedMs, body.number(MessageExpiry.TIME_FIELD, 0));
                        }
                        yield cache(topic, TopicRoute.read(topic, body));
                    }
                    case ResponseCode.TOPIC_NOT_EXIST -> {
                        byTopic.computeIfPresent(
                                topic,
                                (name, entry) ->
                                        entry.route.assumed() ? new Entry(entry.route, clock.nanoTime()) : null);
                        yield TopicRoute.NONE;
                    }
                    default -> throw WireErrors.rejected(WHAT + topic, response);
                });
    }

    private CompletableFuture<TopicRoute> assume(String topic) {
        return fetch(TEMPLATE_TOPIC).thenApply(template -> {
            if (template.writable().isEmpty()) {
                throw new InvalidRequestException("topic: '" + topic
                        + "' does not exist, and auto-creation is disabled on the server; create it first");
            }
            return cache(topic, template.asTemplateOf(topic));
        });
    }

    private TopicRoute cache(String topic, TopicRoute route) {
        if (lastRoutes.size() >= ROUTES_MAX) {
            byTopic.clear();
            lastRoutes.clear();
        }
        lastRoutes.put(topic, route);
        route.brokers().forEach((broker, address) -> brokers.put(broker, new Broker(address)));
        if (!route.assumed()) {
            route.brokers().keySet().forEach(broker -> topicOfBroker.put(broker, topic));
        }
        byTopic.put(topic, new Entry(route, clock.nanoTime()));
        return route;
    }

    /** Returns the partition numbers of a broker's queues, as the latest routes list them. */
    public PartitionNumbers numbers(String broker) {
        return (topic, queueId) -> lastRoutes
                .getOrDefault(topic, TopicRoute.NONE)
                .numbers()
                .getOrDefault(new Partition(topic, broker, queueId), PartitionNumbers.UNKNOWN);
    }

    /** Invalidates a stale route, so that its next use fetches it again. */
    public void invalidate(String topic) {
        byTopic.remove(topic);
        lookups.remove(topic); // an in-flight lookup may be stale too
    }

    /** Returns whether the cached route is only a prediction, for a topic that the first send will auto-create. */
    public boolean isAssumed(String topic) {
        Entry entry = byTopic.get(topic);
        return entry != null && entry.route.assumed();
    }

    /** Returns false if the topic's server is known not to store a list atomically in several partitions. */
    public boolean offersAtomicLists(String topic) {
        Entry entry = byTopic.get(topic);
        return entry == null || entry.route.offersAtomicLists();
    }

    /**
     * Rejects a message with an expiry time if the topic's server would ignore that time.
     *
     * @throws UnsupportedException if the server does not let messages expire
     * @throws UnavailableException if the route must be looked up first
     */
    public void requireExpiry(String topic) {
        TopicRoute route = lastRoutes.get(topic);
        if (route == null) {
            throw new UnavailableException("cannot send to " + topic + ": its route is not known yet");
        }
        if (!route.offersExpiry()) {
            invalidate(topic); // so that the next send notices an upgrade
            throw new UnsupportedException("expiry: set for a message of '" + topic
                    + "' (expected: none, or a server of TernMQ 0.4 or later after 'tern upgrade finalize')");
        }
    }

    /**
     * Returns the connection to a broker, by name.
     *
     * @throws UnavailableException if no route has listed the broker
     */
    public ServerConnection connection(String broker) {
        Broker known = brokers.get(broker);
        if (known == null) {
            throw new UnavailableException(
                    "broker: '" + broker + "' is not known (expected: one of " + brokers.keySet() + ")");
        }
        ServerConnection connection = known.connection;
        if (connection == null) {
            connection = connections.to(known.address);
            known.connection = connection;
        }
        if (connection.isBroken() && relocating.add(broker)) {
            relocate(broker, known.address, RELOCATIONS_MAX);
        }
        return connection;
    }

    /** Returns whether any route has named the broker. */
    public boolean knows(String broker) {
        return brokers.containsKey(broker);
    }

    public ServerConnection connection(HostPort address) {
        return connections.to(address);
    }

    /**
     * Looks up a broker's new address after a leader election. Without this lookup, a client that only consumes or
     * acknowledges would keep the dead address until the regular refresh.
     */
    private void relocate(String broker, HostPort dead, int triesLeft) {
        String topic = topicOfBroker.get(broker);
        Broker known = brokers.get(broker);
        if (topic == null || triesLeft == 0 || known == null || !dead.equals(known.address)) {
            relocating.remove(broker);
            return;
        }
        CompletableFuture<?> _ = fetch(topic).whenComplete((route, failure) -> {
            try {
                int left = connections.to(dead).isBroken() ? triesLeft - 1 : 0;
                connections.schedule(Duration.ofMillis(FAILOVER_REFRESH_MS), () -> relocate(broker, dead, left));
            } catch (ClosedException closed) {
                relocating.remove(broker);
            }
        });
    }

    /** Returns the connection to a partition's broker, fetching the route first if necessary. */
    public CompletableFuture<ServerConnection> find(Partition partition) {
        return brokers.containsKey(partition.broker())
                ? CompletableFuture.completedFuture(connection(partition.broker()))
                : route(partition.topic()).thenApply(route -> connection(partition.broker()));
    }

    /** Returns the addresses of all brokers in the cached routes. */
    public Collection<HostPort> brokers() {
        return byTopic.values().stream()
                .flatMap(entry -> entry.route.brokers().values().stream())
                .distinct()
                .toList();
    }

    /**
     * Fetches routes that together list every known broker, because a cached route is refreshed only while it is in
     * use. Returns the brokers' current addresses by name; a broker without a leader may be absent.
     */
    public CompletableFuture<Map<String, HostPort>> refreshBrokers() {
        Stream<String> topics = Stream.concat(Stream.of(TEMPLATE_TOPIC), topicOfBroker.values().stream());
        return Futures.results(topics.distinct().map(this::fetch)).thenApply(routes -> {
            Map<String, HostPort> current = new HashMap<>();
            routes.forEach(route -> current.putAll(route.brokers()));
            return current;
        });
    }

    /** Returns the names of all brokers that a route has ever listed. */
    public Set<String> brokerNames() {
        return Set.copyOf(brokers.keySet());
    }

    /** Returns whether the address belongs to a known broker rather than only to a name server. */
    public boolean isBroker(HostPort address) {
        return brokers.values().stream().anyMatch(broker -> broker.address.equals(address));
    }

    private static CompletableFuture<TopicRoute> completed(TopicRoute route) {
        return CompletableFuture.completedFuture(route);
    }
}
