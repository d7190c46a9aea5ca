package io.ternmq.web.database;

import io.ternmq.Filter;
import io.ternmq.LeaseLostException;
import io.ternmq.Partition;
import io.ternmq.admin.MessageView;
import io.ternmq.engine.Engine;
import io.ternmq.engine.Futures;
import io.ternmq.engine.GroupMember;
import io.ternmq.engine.LeasedMessage;
import io.ternmq.engine.StoredMessage;
import io.ternmq.http.call.ProblemException;
import io.ternmq.http.messaging.HttpMessaging;
import io.ternmq.jdbc.JdbcEngine;
import io.ternmq.jdbc.consume.DetachedLeases;
import io.ternmq.jdbc.topic.Group;
import io.ternmq.jdbc.topic.JdbcNames;
import io.ternmq.node.Caller;
import io.ternmq.node.admin.AdminThreads;
import io.ternmq.node.messaging.PollingMember;
import io.ternmq.node.messaging.Send;
import io.ternmq.node.messaging.Sent;
import io.ternmq.protocol.access.Authenticator;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.member.TopicSubscription;
import io.ternmq.protocol.receive.LeaseStatus;
import io.ternmq.protocol.receive.Settlement;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.runtime.message.Awaiting;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Handles HTTP sends, receives and acknowledgements for a queue in a database. A message received through one server
 * can be settled through any other.
 */
final class DatabaseMessaging implements HttpMessaging, AutoCloseable {

    /** How long a receive with a shorter wait may take while its messages are loaded in the background. */
    private static final long LOADING_MS_MAX = 1_000;

    private static final long LOADING_STEP_MS = 5;

    private static final int RESPONSE_BYTES_MAX = 4 << 20;

    private final Engine engine;
    private final DatabaseSends sends;
    private final DetachedLeases leases;
    private final SignedLeases texts;
    private final HttpMembers members;
    private final DatabaseSettings settings;
    private final Authenticator authenticator;
    private final AdminThreads threads;

    DatabaseMessaging(
            JdbcEngine engine,
            SignedLeases texts,
            HttpMembers members,
            DatabaseSettings settings,
            Authenticator authenticator) {
        this.engine = engine;
        this.threads = new AdminThreads("tern-receive", engine.limits());
        this.leases = engine.detachedLeases();
        this.sends = new DatabaseSends(engine, leases.catalog());
        this.texts = texts;
        this.members = members;
        this.settings = settings;
        this.authenticator = authenticator;
    }

    @Override
    public int shardCount() {
        return 1;
    }

    @Override
    public int shardNumber(String brokerName) {
        var _ = engine.serverAdmin().shard(brokerName);
        return 0;
    }

    @Override
    public void send(Caller caller, Send send, Callback<Sent> callback) {
        caller.principal().requireSend(send.topic());
        EngineFailures.respond(Futures.of(() -> sends.send(send)), caller, callback);
    }

    @Override
    public Runnable receive(Caller caller, Take take, Callback<Taken> callback) {
        Principal login = caller.principal();
        login.requireReceive(take.subscription().topic(), take.group());
        if (take.subscription().topic().equals(JdbcNames.REPLIES)) {
            throw new RejectedException(
                    ErrorCode.NOT_PERMITTED, "topic: " + JdbcNames.REPLIES + " (expected: one that is not internal)");
        }
        CompletableFuture<Boolean> cancelled = new CompletableFuture<>();
        long startMs = engine.clock().millis(); // the time for looking up the group is part of the wait
        CompletableFuture<Taken> taken = group(take)
                .thenCompose(group -> members.with(
                        key(take, group),
                        member -> leaseSince(startMs, member, take, cancelled)
                                .thenCompose(leased -> deliver(member, leased, login, group, take, cancelled))));
        EngineFailures.respond(taken, caller, callback);
        return () -> cancelled.complete(true);
    }

    private CompletableFuture<Group> group(Take take) {
        String topic = take.subscription().topic();
        return engine.readable(topic)
                .thenCompose(partitions -> {
                    if (partitions.isEmpty()) {
                        throw new RejectedException(
                                ErrorCode.UNKNOWN_TOPIC, "topic: " + topic + " (expected: one that exists)");
                    }
                    return leases.catalog().findGroup(take.group());
                })
                .thenCompose(found -> found.map(CompletableFuture::completedFuture)
                        .orElseGet(() -> {
                            members.requireCapacity();
                            return leases.catalog().getOrCreateGroupWithinLimit(take.group());
                        }));
    }

    private static HttpMembers.Key key(Take take, Group group) {
        TopicSubscription wanted = take.subscription();
        Filter filter = new Filter(wanted.isByTag() ? Filter.Kind.TAG : Filter.Kind.SQL, wanted.expression());
        return new HttpMembers.Key(take.group(), wanted.topic(), filter, group.id());
    }

    private CompletableFuture<List<LeasedMessage>> leaseSince(
            long startMs, GroupMember member, Take take, CompletableFuture<Boolean> cancelled) {
        BooleanSupplier isLoaded =
                leases.loading(take.group(), take.subscription().topic());
        long nowMs = engine.clock().millis();
        long untilMs = nowMs + LOADING_MS_MAX;
        long spentMs = Math.max(0, nowMs - startMs - 1); // the clock may have ticked after less than a millisecond
        return lease(member, take, Math.max(0, take.waitMs() - spentMs), cancelled)
                .thenCompose(leased -> orOnceLoaded(leased, member, take, isLoaded, untilMs, cancelled));
    }

    /** An empty response must mean an empty queue, however short the wait was. */
    private CompletableFuture<List<LeasedMessage>> orOnceLoaded(
            List<LeasedMessage> leased,
            GroupMember member,
            Take take,
            BooleanSupplier isLoaded,
            long untilMs,
            CompletableFuture<Boolean> cancelled) {
        if (!leased.isEmpty() || cancelled.isDone() || engine.clock().millis() >= untilMs) {
            return CompletableFuture.completedFuture(leased);
        }
        return isLoaded.getAsBoolean()
                ? lease(member, take, 0, cancelled)
                : lease(member, take, LOADING_STEP_MS, cancelled)
                        .thenCompose(next -> orOnceLoaded(next, member, take, isLoaded, untilMs, cancelled));
    }

    private static CompletableFuture<List<LeasedMessage>> lease(
            GroupMember member, Take take, long waitMs, CompletableFuture<Boolean> cancelled) {
        CompletableFuture<List<LeasedMessage>> leasing = member.receive(new GroupMember.LeaseRequest(
                take.subscription().topic(),
                take.count(),
                Duration.ofMillis(Math.max(1, take.leaseMs())),
                Duration.ofMillis(waitMs)));
        var _ = cancelled.thenRun(() -> leasing.complete(List.of()));
        return leasing;
    }

    /**
     * Checks permissions against the database rather than the cache, since another server may have just changed them.
     */
    private CompletableFuture<Taken> deliver(
            GroupMember member,
            List<LeasedMessage> leased,
            Principal login,
            Group group,
            Take take,
            CompletableFuture<Boolean> cancelled) {
        if (leased.isEmpty()) {
            return CompletableFuture.completedFuture(new Taken(List.of(), List.of()));
        }
        Deque<LeasedMessage> left = new ArrayDeque<>(leased);
        return threads.submit(() -> {
                    settings.refresh();
                    String topic = take.subscription().topic();
                    Principal user = authenticator.current(login);
                    user.requireReceive(topic, take.group());
                    List<Leased> messages = new ArrayList<>();
                    for (long bytes = 0; !left.isEmpty() && !cancelled.isDone(); ) {
                        if (!user.mayReadMessage(topic, left.element().message().reserved()::get)) {
                            if (!messages.isEmpty()) {
                                break;
                            }
                            throw new RejectedException(
                                    ErrorCode.NOT_PERMITTED,
                                    "the user '" + user.name() + "' may not receive the next message of '" + topic
                                            + "' (expected: the right to receive from its original topic)");
                        }
                        bytes += left.element().message().body().length;
                        if (bytes > RESPONSE_BYTES_MAX && !messages.isEmpty()) {
                            break;
                        }
                        LeasedMessage lease = left.remove();
                        // Dead-letter the message if the lease of its final attempt has expired.
                        if (lease.message().attempt() > group.attempts()) {
                            var _ = member.deadLetter(lease, "");
                        } else {
                            String text = texts.format(leases.detach(lease));
                            messages.add(new Leased(
                                    text,
                                    lease.deadline().toEpochMilli(),
                                    lease.message().attempt(),
                                    view(lease.message())));
                        }
                    }
                    return new Taken(messages, List.of());
                })
                .whenComplete((taken, failure) -> left.forEach(lease -> {
                    var _ = member.release(lease);
                }));
    }

    private static MessageView view(StoredMessage message) {
        Partition partition = message.partition();
        String offsetId = partition + "/" + message.offset();
        return message.view(
                message.id(), offsetId, partition.topic(), partition.id(), partition.id(), message.reserved());
    }

    @Override
    public void settle(
            Caller caller,
            String text,
            int shard,
            Settlement settlement,
            PollingMember member,
            Callback<Settled> callback) {
        DetachedLeases.Id lease = texts.parse(text);
        caller.principal().requireReceive(lease.topic(), lease.group());
        long nowMs = engine.clock().millis();
        CompletableFuture<Settled> settled;
        if (settlement instanceof Settlement.Extended extension) {
            settled = leases.extend(lease, Duration.ofMillis(extension.invisibleMs()))
                    .thenApply(
                            next -> new Settled(LeaseStatus.DONE, texts.format(next), nowMs + extension.invisibleMs()));
        } else {
            settled = end(lease, settlement).thenApply(ended -> new Settled(LeaseStatus.DONE, "", 0));
        }
        EngineFailures.respond(settled.exceptionally(DatabaseMessaging::tooLate), caller, callback);
    }

    @Override
    public void acknowledgeTogether(Caller caller, List<String> all, int shard, Consumer<BitSet> callback) {
        Map<DetachedLeases.Id, Integer> indexes = new HashMap<>();
        for (int i = 0; i < all.size(); i++) {
            DetachedLeases.Id lease = permitted(caller, all.get(i));
            if (lease != null) {
                indexes.put(lease, i);
            }
        }
        BitSet acknowledged = new BitSet();
        EngineFailures.respond(
                leases.ackTogether(List.copyOf(indexes.keySet())),
                caller,
                Callback.of(
                        done -> {
                            done.stream().map(indexes::get).forEach(acknowledged::set);
                            callback.accept(acknowledged);
                        },
                        _ -> callback.accept(acknowledged)));
    }

    /** Returns null for a lease that {@link #settle} rejects. */
    private DetachedLeases.@Nullable Id permitted(Caller caller, String text) {
        try {
            DetachedLeases.Id lease = texts.parse(text);
            caller.principal().requireReceive(lease.topic(), lease.group());
            return lease;
        } catch (ProblemException | RejectedException e) {
            return null;
        }
    }

    private CompletableFuture<DetachedLeases.Id> end(DetachedLeases.Id lease, Settlement settlement) {
        if (settlement instanceof Settlement.Retried retry) {
            boolean hasDelay = retry.delayMs() != Settlement.Retried.GROUP_DELAY;
            return leases.retry(lease, hasDelay ? Duration.ofMillis(retry.delayMs()) : null, retry.failure());
        }
        return settlement instanceof Settlement.DeadLettered dead
                ? leases.deadLetter(lease, dead.failure())
                : leases.ack(lease);
    }

    private static Settled tooLate(Throwable failure) {
        if (Awaiting.cause(failure) instanceof LeaseLostException) {
            return new Settled(LeaseStatus.TOO_LATE, "", 0);
        }
        throw EngineFailures.of(failure);
    }

    @Override
    public void close() {
        threads.close();
        members.close();
    }
}
