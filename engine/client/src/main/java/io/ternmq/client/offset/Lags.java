package io.ternmq.client.offset;

import io.ternmq.Filter;
import io.ternmq.Lag;
import io.ternmq.Partition;
import io.ternmq.client.route.RouteCache;
import io.ternmq.client.wire.Call;
import io.ternmq.client.wire.WireErrors;
import io.ternmq.engine.Futures;
import io.ternmq.engine.ReadRequest;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.ResponseCode;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.agrona.concurrent.EpochClock;

/** Computes consumer lag. Thread-safe. */
public final class Lags {

    private final RouteCache routes;
    private final OffsetClient offsetClient;
    private final PullClient pullClient;
    private final EpochClock clock;
    private final long timeoutMs;

    public Lags(RouteCache routes, OffsetClient offsetClient, PullClient pullClient, EpochClock clock, long timeoutMs) {
        this.routes = routes;
        this.offsetClient = offsetClient;
        this.pullClient = pullClient;
        this.clock = clock;
        this.timeoutMs = timeoutMs;
    }

    /** Returns a group's lag on a topic; zero if either does not exist. */
    public CompletableFuture<Lag> find(String group, String topic) {
        return routes.readable(topic)
                .thenCompose(partitions -> Futures.results(
                                partitions.stream().map(partition -> offsetClient.committed(group, partition)))
                        .thenCompose(offsets -> find(group, partitions, offsets)));
    }

    private CompletableFuture<Lag> find(String group, List<Partition> partitions, List<OptionalLong> offsets) {
        CompletableFuture<Boolean> exists = offsets.stream().anyMatch(OptionalLong::isPresent)
                ? CompletableFuture.completedFuture(true)
                : existsAtAnyBroker(group, partitions);
        return exists.thenCompose(found -> Futures.results(IntStream.range(0, found ? partitions.size() : 0)
                        .mapToObj(i -> lag(group, partitions.get(i), offsets.get(i)))))
                .thenApply(lags -> lags.stream().reduce(Lag.NONE, Lag::plus));
    }

    /** An auto-created group exists only at the brokers that its consumers have polled so far. */
    private CompletableFuture<Boolean> existsAtAnyBroker(String group, List<Partition> partitions) {
        Map<String, Partition> byBroker = new HashMap<>();
        partitions.forEach(partition -> byBroker.putIfAbsent(partition.broker(), partition));
        return Futures.results(byBroker.values().stream().map(partition -> exists(group, partition)))
                .thenApply(results -> results.contains(true));
    }

    private CompletableFuture<Boolean> exists(String group, Partition partition) {
        String what = "find the group " + group;
        return routes.find(partition)
                .thenCompose(connection -> new Call(RequestCode.GET_SUBSCRIPTIONGROUP_CONFIG, what, timeoutMs)
                        .field("group", group)
                        .to(connection, response -> switch (response.code()) {
                            case ResponseCode.SUCCESS -> true;
                            case ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST -> false;
                            default -> throw WireErrors.rejected(what, response);
                        }));
    }

    private CompletableFuture<Lag> lag(String group, Partition partition, OptionalLong committed) {
        return offsetClient.range(partition).thenCompose(range -> {
            long next = range.clamp(committed.orElse(range.begin()));
            return next >= range.end()
                    ? CompletableFuture.completedFuture(Lag.NONE)
                    : age(partition, next)
                            .thenCombine(
                                    offsetClient.lag(group, partition, range.end() - next),
                                    (age, count) -> count == 0 ? Lag.NONE : new Lag(count, age));
        });
    }

    private CompletableFuture<Duration> age(Partition partition, long offset) {
        ReadRequest oldest =
                new ReadRequest(ReadRequest.TOOLS_GROUP, partition, offset, Filter.all(), 1, Duration.ZERO);
        return pullClient
                .read(oldest)
                .thenApply(response -> response.messages().isEmpty()
                        ? Duration.ZERO
                        : positive(Duration.between(
                                response.messages().get(0).storedAt(), Instant.ofEpochMilli(clock.time()))));
    }

    private static Duration positive(Duration age) {
        return age.isNegative() ? Duration.ZERO : age;
    }
}
