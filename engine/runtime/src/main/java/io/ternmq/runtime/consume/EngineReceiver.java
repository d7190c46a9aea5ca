package io.ternmq.runtime.consume;

import io.ternmq.ClosedException;
import io.ternmq.Lease;
import io.ternmq.Receiver;
import io.ternmq.engine.Engine;
import io.ternmq.engine.GroupMember;
import io.ternmq.engine.LeasedMessage;
import io.ternmq.runtime.message.Awaiting;
import io.ternmq.runtime.message.Converters;
import io.ternmq.runtime.read.OpenReceivers;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** Receives messages on demand, without a handler. */
@SuppressWarnings("CollectionUndefinedEquality") // futures are compared by identity
final class EngineReceiver implements Receiver, OpenReceivers.Entry {

    private static final int COUNT_MAX = 32;

    /** How much longer than the requested wait a response may take. */
    private static final Duration GRACE = Duration.ofSeconds(10);

    private static final Duration WAIT_MAX = Duration.ofDays(1);

    private final Engine engine;
    private final GroupMember member;
    private final String topic;
    private final Converters converters;
    private final String group;
    private final OpenReceivers openReceivers;

    private final Set<CompletableFuture<List<LeasedMessage>>> open = ConcurrentHashMap.newKeySet();

    private volatile boolean closed;

    EngineReceiver(
            String group,
            Engine engine,
            GroupMember member,
            String topic,
            Converters converters,
            OpenReceivers openReceivers) {
        this.engine = engine;
        this.member = member;
        this.topic = topic;
        this.converters = converters;
        this.group = group;
        this.openReceivers = openReceivers;
    }

    @Override
    public List<Lease> receive(int countMax, Duration invisible, Duration wait) {
        CompletableFuture<List<LeasedMessage>> receiving = startReceive(countMax, invisible, wait);
        try {
            return toLeases(Awaiting.get(receiving, wait.plus(GRACE)));
        } catch (RuntimeException e) {
            cancel(receiving);
            throw e;
        }
    }

    @Override
    public CompletableFuture<List<Lease>> receiveAsync(int countMax, Duration invisible, Duration wait) {
        CompletableFuture<List<LeasedMessage>> receiving;
        try {
            receiving = startReceive(countMax, invisible, wait);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
        CompletableFuture<List<Lease>> result = receiving.thenApplyAsync(this::toLeases, engine.callbacks());
        CompletableFuture<List<Lease>> _ = result.whenComplete((leases, failure) -> {
            if (failure != null) {
                cancel(receiving); // the caller no longer wants the result
            }
        });
        return result;
    }

    private CompletableFuture<List<LeasedMessage>> startReceive(int countMax, Duration invisible, Duration wait) {
        if (closed) {
            throw new ClosedException("the receiver of '" + topic + "' is closed");
        }
        if (countMax < 1 || countMax > COUNT_MAX) {
            throw new IllegalArgumentException("countMax: " + countMax + " (expected: 1 to " + COUNT_MAX + ")");
        }
        InvisibleTime.check(invisible);
        if (wait.isNegative() || wait.compareTo(WAIT_MAX) > 0) {
            throw new IllegalArgumentException("wait: " + wait + " (expected: 0 to " + WAIT_MAX + ")");
        }
        CompletableFuture<List<LeasedMessage>> receiving = new CompletableFuture<>();
        receive(new GroupMember.LeaseRequest(topic, countMax, invisible, wait), receiving);
        open.add(receiving);
        CompletableFuture<List<LeasedMessage>> _ = receiving.whenComplete((leases, failure) -> open.remove(receiving));
        if (closed) {
            cancel(receiving);
        }
        return receiving;
    }

    private void receive(GroupMember.LeaseRequest request, CompletableFuture<List<LeasedMessage>> result) {
        CompletableFuture<List<LeasedMessage>> attempt = member.receive(request);
        var unused = attempt.whenComplete((leases, failure) -> {
            if (failure == null) {
                if (!result.complete(leases)) {
                    leases.forEach(this::release);
                }

            } else {
                result.completeExceptionally(failure);
            }
        });
        unused = result.whenComplete((leases, failure) -> attempt.complete(List.of()));
    }

    private void release(LeasedMessage lease) {
        var _ = member.release(lease);
    }

    /** Cancels a receive and releases any messages it has already leased. */
    private void cancel(CompletableFuture<List<LeasedMessage>> receiving) {
        if (!receiving.complete(List.of()) && !receiving.isCompletedExceptionally()) {
            receiving.join().forEach(this::release);
        }
    }

    private List<Lease> toLeases(List<LeasedMessage> leases) {
        return leases.stream()
                .<Lease>map(lease -> new EngineLease(member, lease, converters, group))
                .toList();
    }

    @Override
    public void close() {
        closed = true;
        openReceivers.closed(this);
        open.forEach(receiving -> receiving.complete(List.of()));
        member.close();
    }
}
