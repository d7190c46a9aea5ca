package io.ternmq.kafka.connection;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderException;
import io.netty.util.concurrent.Future;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.kafka.codec.MalformedRequestException;
import io.ternmq.node.Caller;
import io.ternmq.node.CallerLoop;
import io.ternmq.node.ShardBindings;
import io.ternmq.protocol.access.CountedConnection;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.access.QuotaPause;
import io.ternmq.protocol.access.Quotas;
import io.ternmq.protocol.access.UserQuota;
import io.ternmq.protocol.limit.ClientThrottles;
import io.ternmq.protocol.limit.MemoryLimit;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.net.ProxyProtocol;
import io.ternmq.protocol.net.UnreadResponses;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.tls.PeerCertificate;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A client's connection, and the caller of its requests. Confined to its event loop, except for {@link #isOpen}. */
@SuppressWarnings("FutureReturnValueIgnored") // A failed close surfaces as a closed connection.
public final class KafkaConnection extends ChannelInboundHandlerAdapter implements Caller {

    private static final Logger LOG = LoggerFactory.getLogger(KafkaConnection.class);
    private static final long SWEEP_MS = 1_000;
    private static final int CLIENT_ID_CHARS_MAX = 255;

    /** A client with a certificate may still log in as another user with SASL, so it is not counted at once. */
    private static final long UNCOUNTED_IDLE_MS_MAX = 5_000;

    /**
     * How long the requests in progress stay authorized after their token has expired. The connection closes at the
     * expiry, which makes clients reconnect, whereas an authorization error from another node would stop them.
     */
    private static final long EXPIRY_GRACE_MS = 30_000;

    private final Channel channel;
    private final ListenerContext context;
    private final CallerLoop loop;
    private final boolean isExternal;
    private final RequestPipeline pipeline;
    private final MemoryLimit.Share outbound;
    private final ClientThrottles throttles;
    private final CountedConnection counted;
    private final QuotaPause sendPause;
    private final QuotaPause fetchPause;
    private final ProduceWait produceWait = new ProduceWait();
    private final ShardBindings bindings = new ShardBindings();
    private final UnreadResponses unread;
    private final Map<Class<?>, Object> attachments = new HashMap<>();
    private final List<Runnable> closeActions = new ArrayList<>();

    private HostAddress address;
    private String clientId = "";
    private Principal login = Principal.ANONYMOUS;

    /** The login with the exact expiry of a provider's token; null for any other login. */
    private @Nullable Principal token;

    private Principal principal = Principal.UNAUTHENTICATED;
    private @Nullable X509Certificate certificate;
    private boolean hasRead;
    private String loginAdvice = "configure SASL in the client";
    private @Nullable Future<?> sweeps;
    private volatile boolean isClosed;
    private boolean isDisconnected;
    private boolean isReleased;
    private boolean isJavaClient;
    private boolean hasProduced;
    private long idleMs;
    private long incompleteMs;

    /** @param isExternal whether the client has connected through the external address */
    public KafkaConnection(Channel channel, ListenerContext context, CallerLoop loop, boolean isExternal) {
        this.channel = channel;
        this.context = context;
        this.loop = loop;
        this.isExternal = isExternal;
        this.address = HostAddress.of((InetSocketAddress) channel.remoteAddress());
        this.outbound = context.outbound.newShare();
        this.throttles = new ClientThrottles(context.limits().sends(), 0);
        this.unread = UnreadResponses.watch(channel, context.readers, this::name);
        this.pipeline = new RequestPipeline(this, channel, context);
        Quotas quotas = context.authenticator.quotas();
        this.counted = new CountedConnection(quotas);
        this.sendPause =
                new QuotaPause(() -> isClosed ? 0 : quotas.sendWaitMs(principal), this::later, pipeline::advance);
        this.fetchPause =
                new QuotaPause(() -> isClosed ? 0 : quotas.deliveryWaitMs(principal), this::later, pipeline::advance);
    }

    public boolean isExternal() {
        return isExternal;
    }

    /** Returns the {@code client.id} of the latest request. */
    @Override
    public String id() {
        return clientId;
    }

    void setSoftwareName(String name) {
        isJavaClient = "apache-kafka-java".equals(name);
    }

    public boolean isJavaClient() {
        return isJavaClient;
    }

    void beginRequest(String id) {
        incompleteMs = 0;
        clientId = id.length() > CLIENT_ID_CHARS_MAX ? id.substring(0, CLIENT_ID_CHARS_MAX) : id;
    }

    @Override
    public Principal principal() {
        return principal;
    }

    public void logIn(Principal user) {
        token = user.isOfProvider() ? user : null;
        login = user.isOfProvider() ? user.withExpiry(user.expiresMs() + EXPIRY_GRACE_MS) : user;
        var _ = refreshLogin();
    }

    /** Applies changes to the user's rights. Returns whether the client is authenticated, or need not be. */
    boolean refreshLogin() {
        principal = context.authenticator.current(login);
        X509Certificate presented = certificate;
        if (presented != null && !principal.isAuthenticated()) {
            certificate = null;
            try {
                logIn(context.authenticator.byCertificate(presented, true));
            } catch (RejectedException unknown) {
                loginAdvice = String.valueOf(unknown.getMessage());
            }
        }
        return principal.isAuthenticated() && !hasTokenExpired();
    }

    boolean hasTokenExpired() {
        return token != null && context.authenticator.remainingMs(token) <= 0;
    }

    /** From now on, only SASL decides who the client is. */
    public void ignoreCertificate() {
        certificate = null;
        logIn(Principal.ANONYMOUS);
    }

    String loginAdvice() {
        if (hasTokenExpired()) {
            return "the token of user '" + login.name() + "' has expired";
        }
        return principal == Principal.SECRET_EXPIRED
                ? "the secret that user '" + login.name() + "' logged in with has expired"
                : loginAdvice;
    }

    /** Passes the next request to the handler as bare bytes, as SASL needs after version 0 of its handshake. */
    public void expectToken(ApiHandler<byte[], byte[]> handler) {
        pipeline.expectToken(handler);
    }

    /** Returns the state of this type that a handler keeps for the connection, and creates it on first use. */
    public <T> T attachment(Class<T> type, Supplier<T> constructor) {
        return type.cast(attachments.computeIfAbsent(type, absent -> constructor.get()));
    }

    /** Runs the action on the event loop when the connection closes. */
    public void onClose(Runnable action) {
        closeActions.add(action);
    }

    @Override
    public HostAddress address() {
        return address;
    }

    @Override
    public boolean isOpen() {
        return !isClosed;
    }

    /** Returns whether the socket is closed. The connection stays open until the records that have arrived are stored. */
    public boolean isDisconnected() {
        return isDisconnected;
    }

    @Override
    public MemoryLimit.Share memory() {
        return outbound;
    }

    /** Returns a share for memory that must not hold up this connection's requests. The caller must close it. */
    public MemoryLimit.Share newMemoryShare() {
        return context.outbound.newShare();
    }

    /** The caller must free it, or pass it to {@link KafkaExchange#setMemory}. */
    public FetchMemory newFetchMemory() {
        return new FetchMemory(context.blocks);
    }

    @Override
    public CallerLoop callerLoop() {
        return loop;
    }

    @Override
    public ShardBindings bindings() {
        return bindings;
    }

    @Override
    public ClientThrottles throttles() {
        return throttles;
    }

    @Override
    public void later(long delayMs, Runnable step) {
        loop.later(delayMs, () -> guard(step));
    }

    /** Throttles a client that sends too fast by delaying its next request. */
    @Override
    public void onSent(int messages, long bytes, long nowMs) {
        var _ = throttleSends();
        throttles.setSendRate(context.limits().sends(), nowMs);
        if (throttles.limitsSends()) {
            throttles.chargeSend(messages, bytes, nowMs);
            long waitMs = throttles.sendWaitMs(nowMs);
            if (waitMs > 0) {
                hit(LimitKind.CONNECTION_SEND_RATE);
                pipeline.pause(Math.min(waitMs, KafkaLimits.SEND_PAUSE_MS_MAX));
            }
        }
    }

    /** Returns null if the client's user has no quota. */
    public @Nullable UserQuota quota() {
        return context.authenticator.quotas().of(principal);
    }

    /** Mutes the connection while its user is ahead of its rate for sending. Returns the response's throttle time. */
    public int throttleSends() {
        return (int) Math.min(sendPause.begin(), Integer.MAX_VALUE);
    }

    /**
     * Returns false if the next Produce request must wait, and mutes the connection until then. A connection normally
     * waits after it has sent, which a client could avoid by reconnecting. So its first request waits beforehand if the
     * user is far ahead of its rate.
     */
    boolean admitsProduce(byte[] request) {
        Quotas quotas = context.authenticator.quotas();
        if (quotas.exist()) {
            produceWait.onNext(request);
        }
        if (!hasProduced && quotas.sendWaitMs(principal) > UserQuota.AHEAD_MS_MAX) {
            var _ = throttleSends();
        }
        hasProduced = true;
        if (isMuted()) {
            return false;
        }
        produceWait.onStarted();
        return true;
    }

    /** Returns null unless the Produce request that is starting has waited for the user's rate as long as it can. */
    public @Nullable RejectedException overdueRejection() {
        UserQuota quota = sendPause.isActive() && produceWait.isOverdue() ? quota() : null;
        return quota == null ? null : quota.tooFast();
    }

    /** Like {@link #throttleSends}, for consuming. */
    public int throttleFetches() {
        return (int) Math.min(fetchPause.begin(), Integer.MAX_VALUE);
    }

    /** A muted connection's requests stay in its socket, where they take none of the server's memory. */
    boolean isMuted() {
        return (sendPause.isActive() && !produceWait.isOverdue()) || fetchPause.isActive();
    }

    /** @throws RejectedException if the user has too many connections, which closes this one */
    void requireAdmission() {
        counted.admit(principal);
    }

    /**
     * Counts the connection for the user who has just logged in. If it is one too many, it closes only after the
     * login's response, because clients give up after a failed login.
     */
    public void countLogin() {
        try {
            requireAdmission();
        } catch (RejectedException tooMany) {
            closeAfterResponses(tooMany.detail());
        }
    }

    /** Reports that a limit has rejected or paused this client. */
    public void hit(LimitKind limit) {
        context.memory.limits().hit(limit, name());
    }

    /** Always includes the address, because most clients keep the default id of their library. */
    String name() {
        return address.fullNameOf(login.name(), clientId);
    }

    /** Logs a problem of this client, rate-limited by category. */
    public void warn(String category, String problem) {
        context.warn(category, "Kafka client " + address + ": " + problem);
    }

    /** Logs the reason, and closes the connection after the responses written so far. */
    public void close(String reason) {
        if (!isClosed) {
            context.warn("closed", "Closed the Kafka connection from " + address + ": " + reason);
            close();
        }
    }

    /** Like {@link #close(String)}, once the requests that have started are answered. No other request starts. */
    public void closeAfterResponses(String reason) {
        pipeline.closeAfterResponses(reason);
    }

    void close() {
        isClosed = true;
        if (isDisconnected) {
            release();
        } else {
            channel.flush().close();
        }
    }

    void onCompleted() {
        guard(pipeline::advance);
    }

    /** Runs a step whose failure closes the connection, because its request would otherwise never complete. */
    public void guard(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException failure) {
            fail(failure);
        }
    }

    private void fail(Throwable cause) {
        switch (cause) {
            case MalformedRequestException _ ->
                close(cause.getMessage()
                        + ". This port is for Kafka's clients; is the client configured with the right one?");
            case RejectedException _, DecoderException _ -> close(String.valueOf(cause.getMessage()));
            case IOException _ -> {
                LOG.debug("{} disconnected: {}", address, cause.getMessage());
                channel.close();
                return;
            }
            default -> LOG.warn("Closed the Kafka connection from {} after an unexpected error", address, cause);
        }
        close();
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        sweeps = ctx.executor()
                .scheduleWithFixedDelay(() -> guard(this::sweep), SWEEP_MS, SWEEP_MS, TimeUnit.MILLISECONDS);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        try {
            idleMs = 0;
            if (!hasRead) {
                hasRead = true;
                X509Certificate presented = PeerCertificate.of(channel);
                if (context.allowsCertificateLogin) {
                    certificate = presented;
                } else if (presented != null) {
                    loginAdvice += ", or set kafka.certificate-login=true on the server";
                }
            }
            if (!isClosed) {
                pipeline.onBytes(bytes);
            }
        } finally {
            bytes.release();
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (channel.isWritable()) {
            pipeline.advance();
        }
    }

    UnreadResponses unread() {
        return unread;
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof ProxyProtocol.ClientReported reported) {
            address = HostAddress.of(reported.address());
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        fail(cause);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        isDisconnected = true;
        if (!isClosed && pipeline.mayHaveRecords()) {
            guard(pipeline::drain);
        } else {
            close();
        }
    }

    private void release() {
        if (isReleased) {
            return;
        }
        isReleased = true;
        if (sweeps != null) {
            sweeps.cancel(false);
        }
        pipeline.close();
        counted.close();
        closeActions.forEach(Runnable::run);
        outbound.close();
    }

    private void sweep() {
        idleMs = pipeline.isBusy() || unread.isReadingSlowly() ? 0 : idleMs + SWEEP_MS;
        incompleteMs = pipeline.hasIncompleteRequest() ? incompleteMs + SWEEP_MS : 0;
        produceWait.onPassed(SWEEP_MS, sendPause.isActive() && !isDisconnected && pipeline.mayHaveRecords());
        if (produceWait.isOverdue()) {
            pipeline.advance();
        }
        long stallMs = context.limits().stallMs();
        if (incompleteMs > stallMs) {
            hit(LimitKind.CONNECTION_STALL);
            close("request incomplete after " + incompleteMs + " ms (see connection.stall-timeout)");
        } else if (idleMs >= KafkaLimits.IDLE_MS || !context.isAvailable.getAsBoolean()) {
            close();
        } else if (isDisconnected && sendPause.isTooLongAfterDisconnect()) {
            close("dropped the requests that waited for the bytes-in quota of user '" + login.name()
                    + "', because the client has disconnected");
        } else if (hasTokenExpired()) {
            close(); // routine for an idle client, which renews its token only when it sends a request
        } else if (login.secretChanges() != null && !pipeline.isBusy() && !refreshLogin()) {
            close(
                    principal == Principal.SECRET_EXPIRED
                            ? loginAdvice()
                            : "user '" + login.name() + "' is disabled or deleted");
        } else if (idleMs >= UNCOUNTED_IDLE_MS_MAX) {
            requireAdmission();
        }
    }
}
