package io.ternmq.server.client;

import io.ternmq.Credentials;
import io.ternmq.Filter;
import io.ternmq.Partition;
import io.ternmq.Tls;
import io.ternmq.client.admin.Brokers;
import io.ternmq.client.admin.ServerAdmin;
import io.ternmq.client.message.TagFilter;
import io.ternmq.client.offset.Offsets;
import io.ternmq.client.offset.Reading;
import io.ternmq.client.route.NameServers;
import io.ternmq.client.route.Routes;
import io.ternmq.client.route.ServerList;
import io.ternmq.client.wire.Call;
import io.ternmq.client.wire.Connection;
import io.ternmq.client.wire.ConnectionLimits;
import io.ternmq.client.wire.ConnectionSettings;
import io.ternmq.client.wire.Connections;
import io.ternmq.engine.ReadRequest;
import io.ternmq.runtime.message.Awaiting;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;

/**
 * A command's connections to the name servers and brokers, through the client library. Failures are thrown as a
 * {@link io.ternmq.TernMQException} with a one-line message. Thread-safe, but must not be called on the library's own
 * threads.
 */
public final class Servers implements AutoCloseable {

    /** The number of messages per read when browsing. */
    public static final int TOOLS_COUNT_MAX = 32;

    private static final int IO_THREADS = 1;
    /** Never reached: commands limit their in-flight requests themselves. */
    private static final int REQUESTS_MAX = 1 << 17;
    /** Never reached: each request has its own timeout. */
    private static final Duration LONGEST = Duration.ofDays(1);

    private final Terms terms;
    private final Connections connections;
    private final NameServers nameServers;
    private final Brokers brokers;
    private final Routes routes;
    private final Offsets offsets;
    private final Reading reading;
    private final ServerAdmin admin;

    /**
     * Connection options.
     *
     * @param nameServers closed with the connection
     * @param timeout the connect and request timeout
     * @param credentials empty if the server has no users
     * @param tls empty for plaintext
     */
    public record Terms(
            ServerList nameServers,
            Duration timeout,
            EpochClock clock,
            NanoClock nanoClock,
            Optional<Credentials> credentials,
            Optional<Tls> tls) {

        long timeoutMs() {
            return timeout.toMillis();
        }
    }

    /** Connects lazily, on the first request. */
    public Servers(Terms terms) {
        this.terms = terms;
        this.connections = new Connections(settings(terms), terms.nanoClock());
        this.nameServers = new NameServers(connections, terms.nameServers());
        this.brokers = new Brokers(nameServers, connections, terms.timeoutMs());
        this.routes = new Routes(nameServers, connections, terms.nanoClock(), terms.timeoutMs());
        this.offsets = new Offsets(routes, terms.timeoutMs());
        this.reading = new Reading(routes, terms.clock(), terms.nanoClock(), terms.timeoutMs());
        this.admin = new ServerAdmin(nameServers, connections, routes, offsets, terms.timeoutMs());
    }

    private static ConnectionSettings settings(Terms terms) {
        ConnectionLimits usual = ConnectionLimits.DEFAULT;
        ConnectionLimits limits = new ConnectionLimits(
                REQUESTS_MAX,
                Long.MAX_VALUE,
                usual.frames(),
                (int) terms.timeoutMs(),
                usual.backOffMsMin(),
                usual.backOffMsMax());
        return new ConnectionSettings(IO_THREADS, limits, terms.credentials(), terms.tls());
    }

    public Terms terms() {
        return terms;
    }

    public Offsets offsets() {
        return offsets;
    }

    /** Returns the route cache. */
    public Routes routes() {
        return routes;
    }

    ServerAdmin admin() {
        return admin;
    }

    Connections connections() {
        return connections;
    }

    Call call(int code, String what) {
        return new Call(code, what, terms.timeoutMs());
    }

    /** Sends a request to a name server; the reader gets every response, including errors. */
    <T> T askNameServer(Supplier<Call> newCall, Call.AnswerReader<T> reader) {
        return await(nameServers.ask(newCall, reader));
    }

    /** Sends a request to every broker. */
    <T> List<T> askBrokers(Function<Connection, CompletableFuture<T>> question) {
        return await(brokers.each(question));
    }

    /** Sends a request to the broker whose name sorts first, which in a cluster is the metadata shard. */
    <T> T askFirstBroker(Function<Connection, CompletableFuture<T>> question) {
        return await(brokers.find()
                .thenCompose(found -> question.apply(
                        connections.to(new TreeMap<>(found).firstEntry().getValue()))));
    }

    /** Returns the connections to the brokers that host a topic. */
    List<Connection> brokersOf(String topic) {
        return await(routes.route(topic)).brokers().values().stream()
                .distinct()
                .map(connections::to)
                .toList();
    }

    /** Reads up to {@code countMax} messages without waiting and without affecting any group. */
    public Reading.Found<ReceivedMessage> read(Partition queue, long offset, int countMax) {
        return await(
                read(new ReadRequest(ReadRequest.TOOLS_GROUP, queue, offset, Filter.all(), countMax, Duration.ZERO)));
    }

    CompletableFuture<Reading.Found<ReceivedMessage>> read(ReadRequest request) {
        TagFilter tags = TagFilter.of(request.filter());
        return reading.read(
                request,
                body -> ReceivedMessage.read(request.partition().topic(), body).stream()
                        .filter(message -> tags.wants(message.tagged()))
                        .toList());
    }

    public <T> T await(CompletableFuture<T> answer) {
        return Awaiting.get(answer, LONGEST);
    }

    @Override
    public void close() {
        connections.close();
        terms.nameServers().close();
    }
}
