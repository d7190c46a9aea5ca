package io.ternmq.client.offset;

import io.ternmq.Partition;
import io.ternmq.client.route.RouteCache;
import io.ternmq.client.wire.Call;
import io.ternmq.client.wire.WireErrors;
import io.ternmq.engine.Futures;
import io.ternmq.engine.OffsetRange;
import io.ternmq.engine.Outcomes;
import io.ternmq.protocol.partition.EpochHistory;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.runtime.message.EpochMillis;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** Queries the offset ranges of partitions, and reads and commits group offsets. Thread-safe. */
public final class OffsetClient {

    private final RouteCache routes;
    private final long timeoutMs;

    public OffsetClient(RouteCache routes, long timeoutMs) {
        this.routes = routes;
        this.timeoutMs = timeoutMs;
    }

    public CompletableFuture<OffsetRange> range(Partition partition) {
        CompletableFuture<Long> begin = fetchOffset(call(RequestCode.GET_MIN_OFFSET, partition), partition);
        CompletableFuture<Long> end = fetchOffset(call(RequestCode.GET_MAX_OFFSET, partition), partition);
        return begin.thenCombine(end, (first, last) -> new OffsetRange(Math.max(0, first), Math.max(first, last)));
    }

    /** Returns {@link EpochHistory#NO_EPOCH} if the server has no epochs, or rejects the query. */
    public CompletableFuture<Integer> epoch(Partition partition) {
        Call call = call(RequestCode.GET_MAX_OFFSET, partition).field(EpochHistory.FIELD, true);
        return routes.find(partition)
                .thenCompose(connection ->
                        call.to(connection, response -> response.getInt(EpochHistory.FIELD, EpochHistory.NO_EPOCH)));
    }

    /** Returns the offset of the first message stored at or after the given time. */
    public CompletableFuture<Long> at(Partition partition, Instant time) {
        return fetchOffset(
                call(RequestCode.SEARCH_OFFSET_BY_TIMESTAMP, partition).field("timestamp", EpochMillis.ms(time)),
                partition);
    }

    public CompletableFuture<OptionalLong> committed(String group, Partition partition) {
        String what = "fetch the offset of " + group + " in " + partition;
        Call call = call(RequestCode.QUERY_CONSUMER_OFFSET, partition)
                .field("consumerGroup", group)
                .field("setZeroIfNotFound", false);
        return routes.find(partition)
                .thenCompose(connection -> call.to(connection, response -> switch (response.code()) {
                    case ResponseCode.SUCCESS -> OptionalLong.of(response.getLong("offset"));
                    case ResponseCode.QUERY_NOT_FOUND -> OptionalLong.empty();
                    default -> throw WireErrors.rejected(what, response);
                }));
    }

    /**
     * See {@link io.ternmq.engine.Engine#startedBeforeTopic}. Other servers ignore the field. One broker suffices to record
     * the start, so the query needs all brokers of the topic.
     */
    public CompletableFuture<Boolean> startedBeforeTopic(String group, String topic, List<Partition> partitions) {
        // A reader of a missing topic may not have seen any route yet.
        return routes.brokerNames().isEmpty()
                ? routes.refreshBrokers().thenCompose(found -> queryStart(group, topic, partitions))
                : queryStart(group, topic, partitions);
    }

    private CompletableFuture<Boolean> queryStart(String group, String topic, List<Partition> partitions) {
        String what = "start " + group + " in " + topic;
        boolean isMissing = partitions.isEmpty();
        List<CompletableFuture<Boolean>> responses = (isMissing
                        ? routes.brokerNames().stream()
                        : partitions.stream().map(Partition::broker).distinct())
                .map(broker -> call(RequestCode.QUERY_CONSUMER_OFFSET, new Partition(topic, broker, 0))
                        .field("consumerGroup", group)
                        .field("topicMissing", isMissing)
                        .to(routes.connection(broker), response -> switch (response.code()) {
                            case ResponseCode.SUCCESS -> response.getInt("startedBefore", 0) == 1;
                            case ResponseCode.QUERY_NOT_FOUND,
                                    ResponseCode.TOPIC_NOT_EXIST,
                                    ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST -> false;
                            default -> throw WireErrors.rejected(what, response);
                        }))
                .toList();
        return Futures.all(responses)
                .handle((all, failure) -> responses.stream()
                                .filter(each -> !each.isCompletedExceptionally())
                                .anyMatch(CompletableFuture::join)
                        || responses.stream().anyMatch(CompletableFuture::join));
    }

    /** Returns the group's unacknowledged messages, or {@code estimate} if the server knows only committed offsets. */
    CompletableFuture<Long> lag(String group, Partition partition, long estimate) {
        Call call = call(RequestCode.QUERY_CONSUMER_OFFSET, partition)
                .field("consumerGroup", group)
                .field("lag", true);
        return routes.find(partition)
                .thenCompose(connection -> call.to(connection, response -> switch (response.code()) {
                    case ResponseCode.SUCCESS -> response.getLong("lag", estimate);
                    case ResponseCode.QUERY_NOT_FOUND -> estimate;
                    default -> throw WireErrors.rejected("fetch the lag of " + group + " in " + partition, response);
                }));
    }

    public CompletableFuture<Void> commit(String group, Map<Partition, Long> offsets) {
        return commit(group, offsets, Map.of());
    }

    /** @param epochs in which the offsets were reached, where they are known */
    public CompletableFuture<Void> commit(String group, Map<Partition, Long> offsets, Map<Partition, Integer> epochs) {
        return Outcomes.ofParts(offsets.entrySet().stream()
                        .map(entry -> commit(
                                group,
                                entry.getKey(),
                                entry.getValue(),
                                epochs.getOrDefault(entry.getKey(), EpochHistory.NO_EPOCH))))
                .thenAccept(committed -> {});
    }

    private CompletableFuture<Void> commit(String group, Partition partition, long offset, int epoch) {
        Call call = call(RequestCode.UPDATE_CONSUMER_OFFSET, partition)
                .field("consumerGroup", group)
                .field("commitOffset", offset)
                .field(EpochHistory.FIELD, epoch)
                .change();
        return routes.find(partition).thenCompose(call::expect);
    }

    private Call call(int code, Partition partition) {
        return new Call(code, "query the offsets of " + partition, timeoutMs)
                .field("topic", partition.topic())
                .field("queueId", partition.id())
                .field("bname", partition.broker());
    }

    private CompletableFuture<Long> fetchOffset(Call call, Partition partition) {
        return routes.find(partition)
                .thenCompose(connection -> call.expect(connection, response -> response.getLong("offset")));
    }
}
