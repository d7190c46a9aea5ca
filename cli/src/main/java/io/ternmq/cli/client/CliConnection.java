package io.ternmq.cli.client;

import io.netty.buffer.ByteBuf;
import io.ternmq.Credentials;
import io.ternmq.Partition;
import io.ternmq.Tls;
import io.ternmq.UnavailableException;
import io.ternmq.admin.MonitorAdmin.Health;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.client.admin.Brokers;
import io.ternmq.client.admin.RemotingAdmin;
import io.ternmq.client.json.JsonObject;
import io.ternmq.client.oauth.BearerToken;
import io.ternmq.client.offset.OffsetClient;
import io.ternmq.client.route.NameServers;
import io.ternmq.client.route.RouteCache;
import io.ternmq.client.route.ServerClock;
import io.ternmq.client.route.ServerList;
import io.ternmq.client.wire.Call;
import io.ternmq.client.wire.ConnectionLimits;
import io.ternmq.client.wire.ConnectionSettings;
import io.ternmq.client.wire.Connections;
import io.ternmq.client.wire.WireErrors;
import io.ternmq.protocol.remoting.HostPort;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.runtime.message.Awaiting;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.agrona.concurrent.NanoClock;

/**
 * A command's connections to the name servers and brokers, through the client library. Failures are thrown as a
 * {@link io.ternmq.TernMQException} with a one-line message. Thread-safe, but must not be called on the library's own
 * threads.
 */
public final class CliConnection implements AutoCloseable {

    private static final int IO_THREADS = 1;
    /**
     * The timeout for waiting on a future. It is never reached, because each request has a shorter timeout of its own.
     */
    private static final Duration LONGEST = Duration.ofDays(1);

    private final Options options;
    private final Connections connections;
    private final NameServers nameServers;
    private final Brokers brokers;
    private final RouteCache routeCache;
    private final RemotingAdmin admin;

    /**
     * @param nameServers closed with the connection
     * @param timeout the connect and request timeout
     * @param credentials empty if the server has no users
     * @param tls empty for plaintext
     */
    public record Options(
            ServerList nameServers,
            Duration timeout,

            NanoClock nanoClock,
            Optional<Credentials> credentials,
            Optional<Tls> tls,
            Optional<BearerToken.Source> tokens) {
        public Options(
                ServerList nameServers,
                Duration timeout,
                NanoClock nanoClock,
                Optional<Credentials> credentials,
                Optional<Tls> tls) {
            this(nameServers, timeout, nanoClock, credentials, tls, Optional.empty());
        }

        long timeoutMs() {
            return timeout.toMillis();
        }
    }

    /** Connects lazily, on the first request. */
    public CliConnection(Options options) {
        this.options = options;
        this.connections = new Connections(settings(options), options.nanoClock());
        this.nameServers = new NameServers(connections, options.nameServers());
        this.brokers = new Brokers(nameServers, connections, options.timeoutMs());
        this.routeCache = new RouteCache(
                nameServers,
                connections,
                options.nanoClock(),
                new ServerClock(System::currentTimeMillis),
                options.timeoutMs());
        var offsetClient = new OffsetClient(routeCache, options.timeoutMs());

        this.admin = new RemotingAdmin(nameServers, connections, routeCache, offsetClient, options.timeoutMs());
    }

    private static ConnectionSettings settings(Options options) {
        ConnectionLimits defaults = ConnectionLimits.DEFAULT;
        ConnectionLimits limits = new ConnectionLimits(
                defaults.requestsMax(),
                Long.MAX_VALUE,
                defaults.frames(),
                (int) options.timeoutMs(),
                defaults.backOffMsMin(),
                defaults.backOffMsMax());
        return new ConnectionSettings(
                IO_THREADS, limits, options.credentials(), options.tls(), options.timeout(), options.tokens());
    }

    public Options options() {
        return options;
    }

    public ServerAdmin serverAdmin(Duration timeout) {
        return admin.serverAdmin(timeout);
    }

    /** Returns a topic's readable queues, bypassing the cache; empty if it does not exist. */
    public List<Partition> readableQueues(String topic) {
        routeCache.invalidate(topic);
        return await(routeCache.route(topic)).readable();
    }

    /** Returns the broker whose name sorts first, which in a cluster is the metadata shard. */
    public HostPort metadataBroker() {
        return new TreeMap<>(await(brokers.find())).firstEntry().getValue();
    }

    public Health health(long nowMs) {
        return await(admin.health(nowMs));
    }

    /** Returns the names of the applications' topics. */
    public List<String> topics() {
        return await(admin.topics());
    }

    public Set<String> brokerNames() {
        return new TreeSet<>(await(brokers.find()).keySet());
    }

    /** Sends a request without fields to a broker, and decodes the body of the response. */
    public <T> T ask(String broker, int code, Function<ByteBuf, T> decoder) {
        HostPort address = await(brokers.find()).get(broker);
        if (address == null) {
            throw new UnavailableException(broker + " is not registered with the name servers");
        }
        return await(new Call(code, "send request " + code + " to " + broker, options.timeoutMs())
                .expect(connections.to(address), response -> decoder.apply(response.body())));
    }

    /** Returns the status of the standby at this address, as a JSON object; empty if the server is not a standby. */
    public Optional<JsonObject> standbyStatus() {
        String what = "get the standby's status";
        return await(nameServers.request(
                () -> new Call(RequestCode.TERN_STANDBY_STATUS, what, options.timeoutMs()),
                response -> switch (response.code()) {
                    case ResponseCode.SUCCESS -> Optional.of(JsonObject.read(response.body()));
                    // A standby asks for no login.
                    case ResponseCode.REQUEST_CODE_NOT_SUPPORTED, ResponseCode.NO_PERMISSION -> Optional.empty();
                    default -> throw WireErrors.rejected(what, response);
                }));
    }

    public <T> T await(CompletableFuture<T> future) {
        return Awaiting.get(future, LONGEST);
    }

    @Override
    public void close() {
        connections.close();
        options.nameServers().close();
    }
}
