package io.ternmq.client.lease;

import io.ternmq.ClosedException;
import io.ternmq.LeaseLostException;
import io.ternmq.TernMQException;
import io.ternmq.client.message.Origin;
import io.ternmq.client.wire.Call;
import io.ternmq.client.wire.ServerConnection;
import io.ternmq.engine.Futures;
import io.ternmq.engine.GroupMember;
import io.ternmq.engine.GroupMember.AckListener;
import io.ternmq.engine.GroupMember.LeaseRequest;
import io.ternmq.engine.LeasedMessage;
import io.ternmq.engine.StoredMessage;
import io.ternmq.protocol.receive.DeliveryMode;
import io.ternmq.protocol.receive.Ordering;
import io.ternmq.protocol.remoting.ReceiptHandle;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.ResponseCode;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** Receives and settles the leases of one member. Thread-safe. */
public final class PopClient {

    /**
     * The maximum number of messages per receive; a server with a lower limit returns fewer. A consumer may hold three
     * times this number. That total must stay below a partition's limit of 8,192 in-flight messages, so that other
     * members get messages too.
     */
    public static final int RECEIVE_MAX = 2_560;

    private static final Duration INVISIBLE_MIN = Duration.ofMillis(1);
    private static final int DEAD_LETTER_LEVEL = -1;

    /** While quiesced, a receive that is already waiting has this long to take a message from the buffer. */
    private static final Duration QUIESCED_BUFFER_TIME = Duration.ofMillis(10);

    /**
     * A receive has this long to take a message from the buffer. Otherwise a busy member would keep the message from the
     * other members for its whole lease, together with its ordering key or its permit.
     */
    private static final Duration BUFFER_TIME = Duration.ofSeconds(1);

    private final PopContext context;
    private final Map<String, TopicPoller> topics = new ConcurrentHashMap<>();
    private final Map<String, TopicBuffer> buffers = new ConcurrentHashMap<>();

    private final AckSender acks;
    private volatile boolean closed;
    private volatile boolean isQuiesced;

    public PopClient(PopContext context) {
        this.context = context;
        this.acks = new AckSender(context);
    }

    /**
     * Registers the member in its canary lane on each subscribed topic that exists, so that the broker holds the
     * lane's messages for the member from now on. Errors are ignored here; the next receive reports them. Completes
     * immediately for a member without a lane.
     */
    public CompletableFuture<Void> enterLane() {
        return context.member().lane().isEmpty()
                ? CompletableFuture.completedFuture(null)
                : Futures.all(context.member().topics().keySet().stream()
                        .map(name -> poller(name).enterLane()));
    }

    private TopicPoller poller(String topic) {
        return topics.computeIfAbsent(topic, name -> new TopicPoller(context, name));
    }

    /** Receives messages; the list is empty if none arrives in time. */
    public CompletableFuture<List<LeasedMessage>> receive(LeaseRequest request) {
        if (closed) {
            return CompletableFuture.failedFuture(
                    new ClosedException("the member of " + context.group() + " has left"));
        }
        isQuiesced = false;
        // Send the pending acks. A request for many messages indicates fast handlers. In that case, hold back later
        // acks until the next flush, unless other messages of their keys may wait for them.
        acks.flush(request.countMax() > GroupMember.RECEIVE_MAX
                && deliveryMode(request.topic()).ordering() == Ordering.NONE
                && context.member().ordering() != Ordering.ALL
                && !deliveryMode(request.topic()).isFair());
        if (closed) {
            acks.flush(false); // closed concurrently, so stop delaying acks
        }
        TopicBuffer buffer = buffers.computeIfAbsent(request.topic(), name -> new TopicBuffer(poller(name)));
        List<LeasedMessage> earlier = buffer.pollBuffered(request);
        if (!earlier.isEmpty()) {
            return CompletableFuture.completedFuture(earlier);
        }
        return new PendingReceive(context, poller(request.topic()), request, buffer).start();
    }

    private final class TopicBuffer implements PendingReceive.Leftovers {

        private final TopicPoller poller;
        private final Queue<LeasedMessage> queue = new ArrayDeque<>();

        /** Guarded by the queue. */
        private boolean isWatched;

        TopicBuffer(TopicPoller poller) {
            this.poller = poller;
        }

        @Override
        public void buffer(List<LeasedMessage> messages) {
            if (closed) {
                release(messages);
                return;
            }
            synchronized (queue) {
                queue.addAll(messages);
                watch();
            }
            if (isQuiesced) {
                Runnable _ = context.connections().schedule(QUIESCED_BUFFER_TIME, () -> {
                    if (isQuiesced) {
                        CompletableFuture<Void> unusedRelease = releaseBuffered();
                    }
                });
            }
        }

        /** Other servers would count a release as a failed attempt, so their messages stay. */
        private void watch() {
            LeasedMessage oldest = queue.peek();
            if (oldest != null && !isWatched && !closed && poller.isTern()) {
                isWatched = true;
                Runnable _ = context.connections().schedule(BUFFER_TIME, () -> release(drainUnlessTaken(oldest)));
            }
        }

        @SuppressWarnings("ReferenceEquality")
        private List<LeasedMessage> drainUnlessTaken(LeasedMessage oldest) {
            synchronized (queue) {
                isWatched = false;
                if (queue.peek() == oldest) {
                    return drain();
                }
                watch();
                return List.of();
            }
        }

        List<LeasedMessage> drain() {
            synchronized (queue) {
                List<LeasedMessage> all = List.copyOf(queue);
                queue.clear();
                return all;
            }
        }

        /**
         * Returns buffered messages. A message with less than half of its lease left is released to the server instead
         * of being returned. So is a message that must follow a returned one and does not fit: the next receive would
         * give it to another handler, which could overtake the first.
         */
        @Override
        public List<LeasedMessage> pollBuffered(LeaseRequest request) {
            Instant fresh = Instant.ofEpochMilli(
                    context.clock().time() + request.invisible().toMillis() / 2);
            List<LeasedMessage> found = new ArrayList<>();
            List<LeasedMessage> unwanted = new ArrayList<>(0);
            synchronized (queue) {
                while (found.size() < request.countMax() && !queue.isEmpty()) {
                    LeasedMessage next = queue.remove();
                    (next.deadline().isAfter(fresh) ? found : unwanted).add(next);
                }
                if (!found.isEmpty() && !queue.isEmpty()) {
                    Predicate<LeasedMessage> follows = followsAnyOf(found);
                    queue.stream().filter(follows).forEach(unwanted::add);
                    queue.removeIf(follows);
                }
            }
            release(unwanted);
            return found;
        }

        private Predicate<LeasedMessage> followsAnyOf(List<LeasedMessage> taken) {
            if (context.member().ordering() == Ordering.ALL) {
                // RocketMQ orders a whole partition, whatever the keys.
                String broker = handle(taken.get(taken.size() - 1)).broker();
                return next -> handle(next).broker().equals(broker);
            }
            if (poller.deliveryMode().ordering() == Ordering.NONE || !poller.isTern()) {
                return next -> false;
            }
            Set<String> keys = taken.stream()
                    .map(each -> each.message().orderingKey())
                    .filter(Ordering.KEYS::covers)
                    .collect(Collectors.toSet());
            return next -> keys.contains(next.message().orderingKey());
        }

        @Override
        public void release(List<LeasedMessage> messages) {
            for (LeasedMessage message : messages) {
                var _ = PopClient.this.release(message);
            }
        }

        @Override
        public void discard(List<LeasedMessage> messages) {
            for (LeasedMessage message : messages) {
                var _ = ack(message);
            }
        }
    }

    /** Acknowledges a message. Fails with {@link LeaseLostException} if the lease has expired. */
    public CompletableFuture<Void> ack(LeasedMessage lease) {
        CompletableFuture<Void> result = new CompletableFuture<>();
        ack(lease, new AckListener() {
            @Override
            @SuppressWarnings("NullAway") // null is the only value of Void
            public void onAcknowledged() {
                result.complete(null);
            }

            @Override
            public void onAckFailed(Throwable failure) {
                result.completeExceptionally(failure);
            }
        });
        return result;
    }

    /** Like {@link #ack(LeasedMessage)}, without a future. */
    public void ack(LeasedMessage lease, AckListener listener) {
        PopHandle handle = PopHandle.of(lease);
        acks.ack(handle, handle.offset(lease), listener);
    }

    /** Extends a lease, counted from now, and returns the lease that replaces it. */
    public CompletableFuture<LeasedMessage> extend(LeasedMessage lease, Duration invisible) {
        long invisibleMs = Math.max(INVISIBLE_MIN.toMillis(), invisible.toMillis());
        Instant deadline = Instant.ofEpochMilli(context.clock().time() + invisibleMs);
        return change(lease, "keep", call -> call.field("invisibleTime", invisibleMs), response -> {
            ReceiptHandle handle = handle(lease);
            ReceiptHandle renewed = handle.renewed(
                    response.getLong("popTime", handle.popTimeMs()),
                    response.getLong("invisibleTime", invisibleMs),
                    response.getInt("reviveQid", handle.reviveQueueId()));
            return new LeasedMessage(
                    lease.message(), deadline, new PopHandle(PopHandle.of(lease).topic(), renewed, false));
        });
    }

    private <T> CompletableFuture<T> change(
            LeasedMessage lease, String verb, UnaryOperator<Call> customizer, Function<RemotingFrame, T> decoder) {
        ReceiptHandle handle = handle(lease);
        String topic = PopHandle.of(lease).topic();
        String what = verb + " a message of " + topic;
        ServerConnection serverConnection;
        try {
            serverConnection = context.routes().connection(handle.broker());
        } catch (TernMQException unreachable) {
            return CompletableFuture.failedFuture(unreachable);
        }
        Call call = new Call(RequestCode.CHANGE_MESSAGE_INVISIBLETIME, what, context.timeoutMs())
                .field("consumerGroup", context.group())
                .field("topic", RetryTopics.realTopic(handle.mark(), topic, context.group()))
                .field("queueId", handle.queueId())
                .field("extraInfo", handle.encode())
                // the field "bname" is omitted, because with it a server would treat a lease extension as a retry
                .field("offset", handle.offset());
        return customizer.apply(call).to(serverConnection, response -> {
            if (response.code() != ResponseCode.SUCCESS) {
                throw AckCall.toException(what, response);
            }
            return decoder.apply(response);
        });
    }

    /** Overrides the group's attempt limit. RocketMQ's field counts retries, not attempts. */
    private static Call withAttemptsMax(int attemptsMax, Call call) {
        return attemptsMax > 0 ? call.field("maxReconsumeTimes", attemptsMax - 1) : call;
    }

    /** See {@link io.ternmq.engine.GroupMember#retry}. */
    @SuppressWarnings("NullAway") // null is the only value of Void
    public CompletableFuture<Void> retry(LeasedMessage lease, Duration delay, int attemptsMax, String reason) {
        long delayMs = Math.max(INVISIBLE_MIN.toMillis(), delay.toMillis());
        return change(
                lease,
                "nack",
                call -> call.field("invisibleTime", delayMs)
                        // The presence of this field also tells the server that this is a nack, not a lease extension.
                        .field("maxReconsumeTimes", Math.max(0, attemptsMax - 1))
                        .field("attempt", lease.message().attempt())
                        .field("failure", reason),
                response -> null);
    }

    /**
     * Makes a message available for redelivery immediately. A TernMQ-specific field tells the server that the
     * application never began to handle the message. Other servers ignore the field and count a delivery attempt.
     */
    @SuppressWarnings("NullAway") // null is the only value of Void
    public CompletableFuture<Void> release(LeasedMessage lease) {
        return change(
                lease,
                "release",
                call -> call.field("invisibleTime", INVISIBLE_MIN.toMillis()).field("notBegun", true),
                response -> null);
    }

    /** Returns whether all brokers probed so far are TernMQ servers, which do not count a release as an attempt. */
    public boolean releasesFreely() {
        return context.servers().areAllTern();
    }

    /** See {@link GroupMember#deliveryMode}. */
    public DeliveryMode deliveryMode(String topic) {
        return poller(topic).deliveryMode();
    }

    /** See {@link GroupMember#ordersByKey}. RocketMQ keeps order per partition. */
    public boolean ordersByKey() {
        return topics.values().stream().allMatch(TopicPoller::isTern);
    }

    /**
     * Copies a message to the dead-letter topic, then acknowledges it.
     *
     * @param lease must have just been extended
     * @param reason one line; may be empty
     */
    public CompletableFuture<Void> deadLetter(LeasedMessage lease, String reason) {
        return sendBack(lease.message(), DEAD_LETTER_LEVEL, 0, reason).thenCompose(copied -> ack(lease));
    }

    /**
     * Schedules a redelivery of a message that was read by offset rather than leased.
     *
     * @param delay rounded up to a RocketMQ delay level
     * @param attemptsMax see {@link #retry}
     * @param reason one line; may be empty
     */
    public CompletableFuture<Void> sendBack(StoredMessage message, Duration delay, int attemptsMax, String reason) {
        return sendBack(message, RetryDelayLevels.of(delay), attemptsMax, reason);
    }

    private CompletableFuture<Void> sendBack(StoredMessage message, int delayLevel, int attemptsMax, String reason) {
        Origin origin = Origin.of(message);
        String topic = message.partition().topic();
        ServerConnection serverConnection;
        try {
            serverConnection = context.routes().connection(origin.broker());
        } catch (TernMQException unreachable) {
            return CompletableFuture.failedFuture(unreachable);
        }
        Call call = new Call(
                        RequestCode.CONSUMER_SEND_MSG_BACK, "send a message of " + topic + " back", context.timeoutMs())
                .notIdempotent()
                .field("group", context.group())
                .field("offset", origin.position())
                .field("delayLevel", delayLevel)
                .field("originMsgId", message.id())
                .field("originTopic", topic)
                .field("unitMode", false)
                .field("bname", origin.broker())
                .field(
                        "retries",
                        message.attempt()
                                - 1); // this field and the next are TernMQ extensions, which other servers ignore
        if (!reason.isEmpty()) {
            call.field("failure", reason);
        }
        return withAttemptsMax(attemptsMax > message.attempt() ? attemptsMax : 0, call)
                .expect(serverConnection);
    }

    /** Releases buffered messages that were never delivered to the application. */
    public void close() {
        closed = true;
        acks.flush(false);
        var _ = releaseBuffered();
    }

    /** See {@link GroupMember#quiesce}. */
    public CompletableFuture<Void> quiesce() {
        isQuiesced = true;
        acks.flush(false);
        return releaseBuffered();
    }

    private CompletableFuture<Void> releaseBuffered() {
        return Futures.all(buffers.values().stream()
                .flatMap(buffer -> buffer.drain().stream())
                .map(this::release));
    }

    private static ReceiptHandle handle(LeasedMessage lease) {
        PopHandle handle = PopHandle.of(lease);
        return handle.receiptAt(handle.offset(lease));
    }
}
