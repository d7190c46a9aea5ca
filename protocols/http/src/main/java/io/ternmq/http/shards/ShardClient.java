package io.ternmq.http.shards;

import io.ternmq.broker.request.MemoryLimit;
import io.ternmq.shard.command.RejectedException;
import io.ternmq.tls.ClusterCertificateTrust;
import io.ternmq.tls.ClusterClientKey;
import io.ternmq.tls.ServerIdentity;
import io.ternmq.tls.ServerTls;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.TrustOptions;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Sends HTTP requests to shards through this node, which proxies them to their leaders. It waits for a leader no
 * longer than clients do, and briefly backs off from an unreachable shard. Thread-safe.
 */
final class ShardClient {
    private static final int CONNECTIONS_MAX = 256;
    private static final int WAITING_MAX = 16;
    private static final int CONNECT_MS_MAX = 2_000;
    /** Longer than a shard's own request timeout. */
    private static final int IDLE_MS_MAX = 20_000;

    private static final long BACKOFF_MS = 1_000;
    /** A read that fails this quickly is retried once: a pooled connection to a former leader fails immediately. */
    private static final long STALE_MS_MAX = 500;

    private static final String LIVENESS_PATH = "/health/live";
    private static final int LIVENESS_BYTES_MAX = 64 * 1024;

    private final HttpClient http;
    private final boolean usesTls;
    private final ShardToken pass;
    private final LongSupplier clockMs;
    private final Map<String, Long> unreachableSince = new ConcurrentHashMap<>();

    /**
     * @param tls this server's TLS configuration; all nodes share one certificate
     * @param pass signs requests on behalf of the caller
     * @param clockMs epoch milliseconds
     */
    ShardClient(Vertx vertx, ServerTls tls, ShardToken pass, LongSupplier clockMs) {
        this.usesTls = tls.hasCertificate();
        this.pass = pass;
        this.clockMs = clockMs;
        HttpClientOptions options = new HttpClientOptions().setConnectTimeout(CONNECT_MS_MAX);
        if (usesTls) {
            Supplier<ServerIdentity> identity = () -> tls.identity(clockMs.getAsLong());
            options.setTrustOptions(TrustOptions.wrap(new ClusterCertificateTrust(identity)))
                    .setVerifyHost(false) // possession of the shared key identifies a cluster node
                    .setKeyCertOptions(KeyCertOptions.wrap(new ClusterClientKey(identity)));
        }
        this.http = vertx.createHttpClient(
                options,
                new PoolOptions().setHttp1MaxSize(CONNECTIONS_MAX).setMaxWaitQueueSize(CONNECTIONS_MAX * WAITING_MAX));
    }

    /** Returns whether the shard failed to respond within the back-off period. */
    private boolean isBackingOff(ShardAddress shard) {
        Long since = unreachableSince.get(shard.broker());
        return since != null && Math.abs(clockMs.getAsLong() - since) < BACKOFF_MS;
    }

    /**
     * Returns whether the shard's last request got no response. If so, the shard is probed periodically in the
     * background.
     */
    boolean isUnreachable(ShardAddress shard) {
        Long since = unreachableSince.get(shard.broker());
        long nowMs = clockMs.getAsLong();
        if (since != null
                && Math.abs(nowMs - since) >= BACKOFF_MS
                && unreachableSince.replace(shard.broker(), since, nowMs)) {
            MemoryLimit.Share memory = new MemoryLimit(LIVENESS_BYTES_MAX, LIVENESS_BYTES_MAX).newShare();
            CompletableFuture<ShardResponse> unused = send(
                            shard, ShardRequest.newGet(LIVENESS_PATH, ShardToken.OWNER, memory))
                    .thenApply(this::recordReachability);
        }
        return since != null;
    }

    /**
     * Sends a request. The future never fails: an unreachable shard yields an
     * {@link ShardResponse#isUnavailable unavailable} response.
     */
    CompletableFuture<ShardResponse> request(ShardAddress shard, ShardRequest request) {
        boolean isRead = request.method().equals(HttpMethod.GET);
        long nowMs = clockMs.getAsLong();
        if (isRead && isBackingOff(shard)) {
            return CompletableFuture.completedFuture(
                    ShardResponse.noResponse(shard, "no leader, or the leader is unreachable"));
        }
        return send(shard, request)
                .thenCompose(
                        response -> response.isUnavailable() && isRead && clockMs.getAsLong() - nowMs < STALE_MS_MAX
                                ? send(shard, request)
                                : CompletableFuture.completedFuture(response))
                .thenApply(this::recordReachability);
    }

    private ShardResponse recordReachability(ShardResponse response) {
        if (response.isUnavailable()) {
            unreachableSince.put(response.from().broker(), clockMs.getAsLong());
        } else {
            unreachableSince.remove(response.from().broker());
        }
        return response;
    }

    private CompletableFuture<ShardResponse> send(ShardAddress shard, ShardRequest request) {
        String uri = request.uri();
        RequestOptions options = new RequestOptions()
                .setHost(shard.host())
                .setPort(shard.port())
                .setSsl(usesTls)
                .setMethod(request.method())
                .setURI(uri)
                .setConnectTimeout(CONNECT_MS_MAX)
                .setIdleTimeout(IDLE_MS_MAX);
        try {
            request.headers().forEach(options::putHeader);
            options.putHeader(ShardToken.HEADER, pass.sign(request.caller(), shard.broker(), request.method(), uri));
            return http.request(options)
                    .compose(open -> open.send(request.body())
                            .compose(httpResponse -> read(shard, open, httpResponse, request.memory()))
                            .recover(failure ->
                                    Future.succeededFuture(ShardResponse.noResponse(shard, describe(failure)))))
                    .recover(failure -> Future.succeededFuture(ShardResponse.notDelivered(shard, describe(failure))))
                    .toCompletionStage()
                    .toCompletableFuture();
        } catch (RejectedException early) {
            return CompletableFuture.completedFuture(ShardResponse.notDelivered(shard, early.detail()));
        } catch (IllegalStateException closed) {
            return CompletableFuture.completedFuture(ShardResponse.notDelivered(shard, "this server is shutting down"));
        }
    }

    private static Future<ShardResponse> read(
            ShardAddress shard, HttpClientRequest request, HttpClientResponse httpResponse, MemoryLimit.Share memory) {
        if (httpResponse.statusCode() == ShardToken.WRONG_SHARD) {
            return Future.succeededFuture(ShardResponse.notDelivered(shard, "no leader"));
        }
        Buffer body = Buffer.buffer();
        Promise<ShardResponse> response = Promise.promise();
        httpResponse.handler(part -> {
            if (memory.tryHold(part.length())) {
                body.appendBuffer(part);
            } else if (response.tryComplete(ShardResponse.busy(shard))) {
                var unused = request.reset();
            }
        });
        String type = Objects.requireNonNullElse(httpResponse.getHeader("Content-Type"), "");
        httpResponse.end().onComplete(ended -> {
            boolean unused = ended.succeeded()
                    ? response.tryComplete(new ShardResponse(shard, httpResponse.statusCode(), type, body))
                    : response.tryFail(ended.cause());
        });
        return response.future();
    }

    private static String describe(Throwable failure) {
        return "no leader, or the leader is unreachable ("
                + Objects.requireNonNullElse(
                        failure.getMessage(), failure.getClass().getSimpleName())
                + ")";
    }

    /** Sends a request to several shards and returns their responses in the same order. */
    CompletableFuture<List<ShardResponse>> request(List<ShardAddress> shards, ShardRequest request) {
        return ShardResponses.whenAll(
                shards.stream().map(shard -> request(shard, request)).toList());
    }
}
