package io.ternmq.client.lease;

import io.ternmq.Filter;
import io.ternmq.Partition;
import io.ternmq.TernMQException;
import io.ternmq.UnsupportedException;
import io.ternmq.client.message.TagFilter;
import io.ternmq.client.wire.Call;
import io.ternmq.client.wire.Connection;
import io.ternmq.client.wire.Failures;
import io.ternmq.engine.GroupMember.TakeRequest;
import io.ternmq.engine.LeasedMessage;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.ResponseCode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** Sends POP requests to the brokers of one topic. Thread-safe. */
final class TopicTaking {

    /** The maximum timeout of one long poll. */
    private static final long POLL_MS_MAX = 20_000;

    /** RocketMQ rejects larger batches. */
    private static final int COUNT_MAX = 32;

    private static final int ANY_QUEUE = -1;

    /**
     * RocketMQ's init mode that starts a new group at the first offset. A member that starts elsewhere has already
     * committed its offsets.
     */
    private static final int FROM_FIRST = 0;

    private final LeaseTerms terms;
    private final String topic;
    private final Filter filter;
    private final TagFilter tags;
    private final Polls polls = new Polls();
    private final AtomicInteger turn = new AtomicInteger();
    private volatile boolean missing;

    TopicTaking(LeaseTerms terms, String topic) {
        this.terms = terms;
        this.topic = topic;
        this.filter = terms.member().topics().getOrDefault(topic, Filter.all());
        this.tags = TagFilter.of(filter);
    }

    TagFilter tags() {
        return tags;
    }

    Polls polls() {
        return polls;
    }

    /**
     * Returns whether the last request found the topic missing, including through a stale route to a broker that has
     * deleted it.
     */
    boolean isMissing() {
        return missing;
    }

    /** Returns the brokers with readable partitions, rotated on each call. */
    CompletableFuture<List<String>> brokers() {
        return terms.routes().readable(topic).thenApply(partitions -> {
            List<String> brokers =
                    partitions.stream().map(Partition::broker).distinct().toList();
            missing = brokers.isEmpty();
            if (brokers.size() < 2) {
                return brokers;
            }
            int first = Math.floorMod(turn.getAndIncrement(), brokers.size());
            List<String> turned = new ArrayList<>(brokers.subList(first, brokers.size()));
            turned.addAll(brokers.subList(0, first));
            return turned;
        });
    }

    /** Sends each broker a notification request, which registers the member in its lane. The future never fails. */
    CompletableFuture<Boolean> enterLane() {
        return brokers()
                .thenCompose(names -> CompletableFuture.allOf(
                        names.stream().map(this::enterLane).toArray(CompletableFuture<?>[]::new)))
                .handle((all, failure) -> failure == null);
    }

    private CompletableFuture<Void> enterLane(String broker) {
        Connection connection = terms.routes().connection(broker);
        return knowingLanes(connection).thenCompose(known -> {
            Call call = new Call(RequestCode.NOTIFICATION, "enter a lane of " + topic, terms.timeoutMs())
                    .field("consumerGroup", terms.group())
                    .field("topic", topic)
                    .field("queueId", ANY_QUEUE)
                    .field("pollTime", 0)
                    .field("order", terms.member().ordered());
            return inLane(call).expect(connection);
        });
    }

    /** Long-polls one broker for up to {@code waitMs}. */
    CompletableFuture<List<LeasedMessage>> take(String broker, TakeRequest request, long waitMs) {
        Connection connection;
        try {
            connection = terms.routes().connection(broker);
        } catch (TernMQException unreachable) {
            return CompletableFuture.failedFuture(unreachable);
        }
        return terms.member().lane().isEmpty()
                ? pop(connection, broker, request, waitMs)
                : knowingLanes(connection).thenCompose(known -> pop(connection, broker, request, waitMs));
    }

    /** Requires a TernMQ server; any other would ignore the lane and deliver base messages. */
    private CompletableFuture<Connection> knowingLanes(Connection connection) {
        return terms.servers().isTern(connection).thenApply(isTern -> {
            if (!isTern) {
                throw new UnsupportedException("lane: '" + terms.member().lane().orElse("") + "' (expected: none, as "
                        + connection.address() + " is not a TernMQ server)");
            }
            return connection;
        });
    }

    private Call inLane(Call call) {
        terms.member().lane().ifPresent(lane -> call.field("lane", lane));
        return call;
    }

    private CompletableFuture<List<LeasedMessage>> pop(
            Connection connection, String broker, TakeRequest request, long waitMs) {
        long pollMs = Math.min(waitMs, POLL_MS_MAX);
        String what = "receive messages of " + topic;
        Call call = new Call(RequestCode.POP_MESSAGE, what, terms.timeoutMs())
                .waiting(pollMs)
                .field("consumerGroup", terms.group())
                .field("topic", topic)
                .field("queueId", ANY_QUEUE)
                .field("maxMsgNums", count(connection, request))
                .field("invisibleTime", request.invisible().toMillis())
                .field("pollTime", pollMs)
                .field("bornTime", terms.clock().time())
                .field("initMode", FROM_FIRST)
                .field("expType", TagFilter.language(filter))
                .field("exp", filter.expression())
                .field("order", terms.member().ordered());
        return inLane(call).to(connection, answer -> read(what, broker, connection, answer));
    }

    /** Returns the requested batch size, capped unless the server is known to be TernMQ. */
    private int count(Connection connection, TakeRequest request) {
        boolean isMore = request.countMax() > COUNT_MAX;
        return isMore && !terms.servers().isKnownAsTern(connection) ? COUNT_MAX : request.countMax();
    }

    private List<LeasedMessage> read(String what, String broker, Connection connection, RemotingFrame answer) {
        missing = answer.code() == ResponseCode.TOPIC_NOT_EXIST;
        return switch (answer.code()) {
            case ResponseCode.SUCCESS ->
                PopAnswer.read(topic, broker, answer, terms.clock().time());
            case ResponseCode.PULL_NOT_FOUND, ResponseCode.POLLING_TIMEOUT -> List.of();
            case ResponseCode.TOPIC_NOT_EXIST -> {
                terms.routes().forget(topic);
                yield List.of();
            }
            default -> {
                terms.servers().forget(connection);
                throw Failures.refused(what, answer);
            }
        };
    }
}
