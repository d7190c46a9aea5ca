package io.ternmq.client.lease;

import io.ternmq.Filter;
import io.ternmq.Partition;
import io.ternmq.TernMQException;
import io.ternmq.UnsupportedException;
import io.ternmq.client.message.BatchCodecs;
import io.ternmq.client.message.ExactTagFilter;
import io.ternmq.client.message.RecordReader;
import io.ternmq.client.wire.Call;
import io.ternmq.client.wire.ServerConnection;
import io.ternmq.client.wire.WireErrors;
import io.ternmq.engine.GroupMember.LeaseRequest;
import io.ternmq.engine.LeasedMessage;
import io.ternmq.protocol.batch.BatchCompression;
import io.ternmq.protocol.message.RecordBatchLayout;
import io.ternmq.protocol.message.WideRecords;
import io.ternmq.protocol.receive.DeliveryMode;
import io.ternmq.protocol.receive.Ordering;
import io.ternmq.protocol.remoting.RankedQueue;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.ResponseCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends POP requests to the brokers of one topic. Thread-safe. */
final class TopicPoller {
    private static final Logger LOG = LoggerFactory.getLogger(TopicPoller.class);

    /** The maximum timeout of one long poll. */
    private static final long POLL_MS_MAX = 20_000;

    /** RocketMQ rejects larger batches. */
    private static final int COUNT_MAX = 32;

    /**
     * A TernMQ server limits the response size for requests of up to this many messages. For larger requests, the
     * client must limit it.
     */
    private static final int BULK_COUNT = 2_048;

    /** The target size of a response. A much larger response would delay the next one on the same connection. */
    private static final long RESPONSE_BYTES = 448 << 10;

    private static final int ANY_QUEUE = -1;

    /**
     * RocketMQ's init mode that starts a new group at the first offset. The client always sends this mode. To start
     * elsewhere, a member commits its start offset before it polls.
     */
    private static final int FROM_FIRST = 0;

    private final PopContext context;
    private final String topic;
    private final Filter filter;
    private final ExactTagFilter tags;
    private final Polls polls = new Polls();
    private final AtomicInteger turn = new AtomicInteger();
    private volatile boolean missing;
    private volatile boolean hasWarnedOfKeys;
    private volatile boolean isTern = true;
    private volatile DeliveryMode deliveryMode = DeliveryMode.PLAIN;

    /** The maximum number of messages to request, estimated from the message sizes in the last response. */
    private volatile int fittingCount = BULK_COUNT;

    TopicPoller(PopContext context, String topic) {
        this.context = context;
        this.topic = topic;
        this.filter = context.member().topics().getOrDefault(topic, Filter.all());
        this.tags = ExactTagFilter.of(filter);
    }

    ExactTagFilter tags() {
        return tags;
    }

    Polls polls() {
        return polls;
    }

    /**
     * Returns whether the last request found that the topic does not exist. This includes the case that a stale route
     * led to a broker that has deleted the topic.
     */
    boolean isMissing() {
        return missing;
    }

    /** Returns false once a server other than TernMQ has sent messages. */
    boolean isTern() {
        return isTern;
    }

    DeliveryMode deliveryMode() {
        return deliveryMode;
    }

    /** Returns the brokers with readable partitions, rotated on each call. */
    CompletableFuture<List<String>> brokers() {
        return context.routes().readable(topic).thenApply(partitions -> {
            List<String> brokers = new ArrayList<>(1);
            for (Partition partition : partitions) {
                if (!brokers.contains(partition.broker())) {
                    brokers.add(partition.broker());
                }
            }
            missing = brokers.isEmpty();
            if (brokers.size() < 2) {
                return brokers;
            }
            int first = Math.floorMod(turn.getAndIncrement(), brokers.size());
            List<String> rotated = new ArrayList<>(brokers.subList(first, brokers.size()));
            rotated.addAll(brokers.subList(0, first));
            return rotated;
        });
    }

    /**
     * Sends each broker a notification request, which registers the member in its canary lane. The future never fails.
     */
    CompletableFuture<Boolean> enterLane() {
        return brokers()
                .thenCompose(names -> CompletableFuture.allOf(
                        names.stream().map(this::enterLane).toArray(CompletableFuture<?>[]::new)))
                .handle((all, failure) -> failure == null);
    }

    private CompletableFuture<Void> enterLane(String broker) {
        ServerConnection serverConnection = context.routes().connection(broker);
        return requireLaneSupport(serverConnection).thenCompose(known -> {
            Call call = new Call(RequestCode.NOTIFICATION, "enter a lane of " + topic, context.timeoutMs())
                    .field("consumerGroup", context.group())
                    .field("topic", topic)
                    .field("queueId", ANY_QUEUE)
                    .field("pollTime", 0)
                    .field("bname", broker)
                    .field("order", context.member().ordering() == Ordering.ALL)
                    .field(DeliveryMode.KEYS_FIELD, context.member().ordering() == Ordering.KEYS);
            return inLane(call).expect(serverConnection);
        });
    }

    /** Long-polls one broker for up to {@code waitMs}. */
    CompletableFuture<List<LeasedMessage>> receive(String broker, LeaseRequest request, long waitMs) {
        return poll(broker, ANY_QUEUE, request, waitMs, false).thenApply(PopResult::messages);
    }

    /** Polls a queue of a ranking, without waiting. */
    CompletableFuture<List<LeasedMessage>> receive(RankedQueue queue, LeaseRequest request) {
        return poll(queue.broker(), queue.queueId(), request, 0, false).thenApply(PopResult::messages);
    }

    /**
     * Polls one of several brokers without waiting. For a priority topic, TernMQ responds with a ranking instead. A
     * lane's member asks for none, because only the brokers that it polls itself hold its messages for it.
     */
    CompletableFuture<PopResult> receiveOrRank(String broker, LeaseRequest request) {
        return poll(broker, ANY_QUEUE, request, 0, context.member().lane().isEmpty());
    }

    private CompletableFuture<PopResult> poll(
            String broker, int queueId, LeaseRequest request, long waitMs, boolean acceptsRanking) {
        ServerConnection serverConnection;
        try {
            serverConnection = context.routes().connection(broker);
        } catch (TernMQException unreachable) {
            return CompletableFuture.failedFuture(unreachable);
        }
        return context.member().lane().isEmpty()
                ? pop(serverConnection, broker, queueId, request, waitMs, acceptsRanking)
                : requireLaneSupport(serverConnection)
                        .thenCompose(known -> pop(serverConnection, broker, queueId, request, waitMs, acceptsRanking));
    }

    /**
     * Fails unless the broker is a TernMQ server. Any other server would ignore the canary lane and deliver the
     * messages meant for consumers without a lane.
     */
    private CompletableFuture<ServerConnection> requireLaneSupport(ServerConnection serverConnection) {
        return context.servers().isTern(serverConnection).thenApply(isTern -> {
            if (!isTern) {
                throw new UnsupportedException(
                        "lane: '" + context.member().lane().orElse("") + "' (expected: none, as "
                                + serverConnection.address() + " is not a TernMQ server)");
            }
            return serverConnection;
        });
    }

    private Call inLane(Call call) {
        context.member().lane().ifPresent(lane -> call.field("lane", lane));
        return call;
    }

    private CompletableFuture<PopResult> pop(
            ServerConnection serverConnection,
            String broker,
            int queueId,
            LeaseRequest request,
            long waitMs,
            boolean acceptsRanking) {
        long pollMs = Math.min(waitMs, POLL_MS_MAX);
        String what = "receive messages of " + topic;

        Call call = new Call(RequestCode.POP_MESSAGE, what, context.timeoutMs())
                .field(WideRecords.FIELD, "true")
                .longPoll(pollMs)
                .field("consumerGroup", context.group())
                .field("topic", topic)
                .field("queueId", queueId)
                .field("maxMsgNums", count(serverConnection, request))
                .field("bulk", true) // this field and the next are TernMQ extensions, which other servers ignore
                .field(RecordBatchLayout.FIELD, new RecordReader(topic, broker).acceptsBatches())
                .field(BatchCompression.FIELD, BatchCodecs.readable())
                .field("invisibleTime", request.invisible().toMillis())
                .field("pollTime", pollMs)
                .field("bname", broker)
                .field("bornTime", context.clock().time())
                .field("initMode", FROM_FIRST)
                .field("expType", ExactTagFilter.language(filter))
                .field("exp", filter.expression())
                .field("order", context.member().ordering() == Ordering.ALL)
                .field(DeliveryMode.KEYS_FIELD, context.member().ordering() == Ordering.KEYS);
        if (request.perKeyMax() > 0) {
            call.field("perKeyMax", request.perKeyMax()); // an extension too
        }
        if (acceptsRanking) {
            call.field(RankedQueue.REQUEST_FIELD, true);
        }
        return inLane(call).to(serverConnection, response -> {
            String ranking = response.get(RankedQueue.FIELD);
            return new PopResult(
                    read(what, broker, serverConnection, response),
                    ranking == null ? null : RankedQueue.parse(ranking));
        });
    }

    /** Returns the requested batch size, capped unless the server is known to be TernMQ. */
    private int count(ServerConnection serverConnection, LeaseRequest request) {
        boolean isMore = request.countMax() > COUNT_MAX;
        return isMore && !context.servers().isKnownAsTern(serverConnection)
                ? COUNT_MAX
                : Math.min(request.countMax(), fittingCount);
    }

    private List<LeasedMessage> read(
            String what, String broker, ServerConnection serverConnection, RemotingFrame response) {
        missing = response.code() == ResponseCode.TOPIC_NOT_EXIST;
        return switch (response.code()) {
            case ResponseCode.SUCCESS -> {
                if (response.get("hasRetries") == null) { // only a TernMQ server sets this field
                    isTern = false;
                }
                updateDeliveryMode(response);
                int bytes = Math.max(1, response.body().readableBytes());
                List<LeasedMessage> leases = PopResponseDecoder.read(
                        topic, broker, response, context.clock().time());
                fittingCount = (int) Math.max(BULK_COUNT, RESPONSE_BYTES * leases.size() / bytes);
                if (response.get(DeliveryMode.KEYS_FIELD) == null) {
                    warnOfIgnoredKeys(leases, serverConnection);
                }
                yield leases;
            }
            case ResponseCode.PULL_NOT_FOUND, ResponseCode.POLLING_TIMEOUT -> List.of();
            case ResponseCode.TOPIC_NOT_EXIST -> {
                context.routes().invalidate(topic);
                yield List.of();
            }
            default -> {
                context.servers().invalidate(serverConnection);
                throw WireErrors.rejected(what, response);
            }
        };
    }

    private synchronized void updateDeliveryMode(RemotingFrame response) {
        Ordering wanted = context.member().ordering();
        boolean hasNoKeys = wanted == Ordering.KEYS && !response.getBoolean(DeliveryMode.KEYS_FIELD, true);
        deliveryMode = new DeliveryMode(
                hasNoKeys ? deliveryMode.ordering() : wanted,
                Objects.requireNonNullElse(response.get(DeliveryMode.FAIR_FIELD), ""),
                response.getBoolean(DeliveryMode.RATES_FIELD, false),
                response.getBoolean(DeliveryMode.CONCURRENCY_FIELD, false));
    }

    private void warnOfIgnoredKeys(List<LeasedMessage> leases, ServerConnection serverConnection) {
        if (context.member().ordering() == Ordering.KEYS
                && !hasWarnedOfKeys
                && leases.stream()
                        .anyMatch(each -> !each.message().orderingKey().isEmpty())) {
            hasWarnedOfKeys = true;
            LOG.warn(
                    "Group '{}' can get the messages of an ordering key of '{}' out of order, because {} is not a TernMQ"
                            + " server of version 0.6 or later. Upgrade it, or use ordered().",
                    context.group(),
                    topic,
                    serverConnection.address());
        }
    }
}
