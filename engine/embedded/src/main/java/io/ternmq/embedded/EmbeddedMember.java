package io.ternmq.embedded;

import io.ternmq.BusyException;
import io.ternmq.ClosedException;
import io.ternmq.InvalidRequestException;
import io.ternmq.LeaseLostException;
import io.ternmq.UnsupportedException;
import io.ternmq.broker.lease.ChangedLease;
import io.ternmq.broker.lease.LaneMember;
import io.ternmq.broker.lease.LeaseAnswer;
import io.ternmq.broker.lease.LeaseHandle;
import io.ternmq.broker.lease.Leases;
import io.ternmq.broker.lease.QueueRef;
import io.ternmq.broker.lease.TakenSink;
import io.ternmq.broker.member.Subscription;
import io.ternmq.broker.receive.Receiving;
import io.ternmq.broker.receive.Settlement;
import io.ternmq.broker.receive.Take;
import io.ternmq.broker.receive.TakeEnd;
import io.ternmq.broker.receive.TakeGathering;
import io.ternmq.broker.request.Client;
import io.ternmq.embedded.message.StoredMessages;
import io.ternmq.engine.GroupMember;
import io.ternmq.engine.LeasedMessage;
import io.ternmq.engine.MemberTerms;
import io.ternmq.engine.StoredMessage;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** A consumer group member in this process. Thread-safe. */
final class EmbeddedMember implements GroupMember {

    private static final int BYTES_MAX = 4 << 20;

    private final String name;
    private final MemberTerms terms;
    private final Parts parts;
    private final LaneMember lane;
    private final Map<String, Subscription> subscriptions = new HashMap<>();
    private volatile boolean closed;

    /** The dependencies that all members share. */
    record Parts(
            ShardAccess access,
            Receiving receiving,
            Client application,
            PresentMembers present,
            StoredMessages stored) {}

    /** @throws InvalidRequestException if a filter is invalid */
    EmbeddedMember(String name, MemberTerms terms, Parts parts) {
        this.name = name;
        this.terms = terms;
        this.parts = parts;
        this.lane = terms.lane().map(each -> new LaneMember(each, name)).orElse(LaneMember.BASE);
        terms.topics().forEach((topic, filter) -> subscriptions.put(topic, Filters.subscription(topic, filter)));
    }

    /**
     * A message that one member filters out counts as consumed for the whole group, so members with different filters
     * would lose each other's messages. Members of different lanes receive different messages anyway.
     *
     * @throws InvalidRequestException if the other member has a different filter
     */
    void requireSameFilters(EmbeddedMember other) {
        if (!terms.lane().equals(other.terms.lane())) {
            return;
        }
        subscriptions.forEach((topic, filter) -> {
            Subscription others = other.subscriptions.get(topic);
            if (others != null && !isSame(filter, others)) {
                throw new InvalidRequestException("filter of topic '" + topic + "' in group '" + terms.group() + "': "
                        + filter.expression() + " (expected: " + others.expression()
                        + ", like the group's other consumers; use one group per filter, or one consumer whose " + "filter covers both)");
            }
        });
    }

    private static boolean isSame(Subscription one, Subscription other) {
        boolean isByTag = one.filter() == null && other.filter() == null;
        return one.expression().equals(other.expression())
                || (isByTag && one.tags().equals(other.tags()));
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public List<String> members() {
        return parts.present().of(terms.group());
    }

    @Override
    public CompletableFuture<List<LeasedMessage>> take(TakeRequest request) {
        return Promised.of(() -> {
            if (closed) {
                throw new ClosedException("the member of '" + terms.group() + "' has left");
            }
            Taking answer = new Taking(request.invisible());
            parts.access().limit(answer.result(), List.of(), request.waitAtMost());
            parts.receiving().take(parts.application(), wanted(request), answer);
            return answer.result();
        });
    }

    private Take wanted(TakeRequest request) {
        return new Take(
                terms.group(),
                request.topic(),
                Take.ANY_QUEUE,
                subscriptionTo(request.topic()),
                true,
                terms.ordered(),
                true,
                false,
                request.countMax(),
                BYTES_MAX,
                request.invisible().toMillis(),
                request.waitAtMost().toMillis(),
                lane,
                null,
                null);
    }

    /** A receive request in progress. */
    private final class Taking extends PromisedAnswer<TakenSink, TakeEnd, LeasedMessage, List<LeasedMessage>>
            implements TakeGathering {

        private final Duration invisible;
        private long popTimeMs;

        Taking(Duration invisible) {
            super(new CompletableFuture<>());
            this.invisible = invisible;
        }

        @Override
        public void taken(long newPopTimeMs) {
            popTimeMs = newPopTimeMs;
        }

        @Override
        public TakenSink begin(int bytesExpected, boolean isQuick) {
            drop();
            Instant deadline = Instant.ofEpochMilli(popTimeMs).plus(invisible);
            return (record, lease) -> {
                LeaseHandle handle = new LeaseHandle(
                        new QueueRef(
                                terms.group(),
                                lease.from().topic(),
                                lease.from().queueId()),
                        new long[] {lease.offset()},
                        popTimeMs);
                StoredMessage message = parts.stored().of(record, lease.reconsumeTimes() + 1);
                messages().add(new LeasedMessage(message, deadline, handle));
                return TakenSink.Answer.TAKEN;
            };
        }

        @Override
        public long bytes() {
            return messages().stream()
                    .mapToLong(each -> each.message().body().length)
                    .sum();
        }

        @Override
        public void done(TakeEnd end) {
            if (end.kind() == TakeEnd.Kind.TOO_MANY_WAIT) {
                result().completeExceptionally(new BusyException(
                        "too many consumers or lanes are waiting for messages (expected: fewer, or retry later)"));
            } else if (!result().complete(messages())) {
                messages().forEach(EmbeddedMember.this::putBackQuietly);
            }
        }
    }

    private void putBackQuietly(LeasedMessage message) {
        CompletableFuture<Void> unused = putBack(message); // if this fails, the message is redelivered when its lease expires
    }

    @Override
    public CompletableFuture<Void> ack(LeasedMessage lease) {
        return ended(lease, Settlement.DONE);
    }

    @Override
    public CompletableFuture<LeasedMessage> extend(LeasedMessage lease, Duration invisible) {
        return settled(lease, new Settlement.Extended(invisible.toMillis())).thenApply(changed -> {
            LeaseHandle old = handle(lease);
            return new LeasedMessage(
                    lease.message(),
                    Instant.ofEpochMilli(parts.access().shard().timeMs()).plus(invisible),
                    new LeaseHandle(old.queue(), old.offsets(), changed.popTimeMs()));
        });
    }

    @Override
    public CompletableFuture<Void> retry(LeasedMessage lease, Duration delay, int attemptsMax) {
        return ended(lease, new Settlement.Retried(Math.max(1, delay.toMillis()), Math.max(0, attemptsMax - 1)));
    }

    @Override
    public CompletableFuture<Void> putBack(LeasedMessage lease) {
        return ended(lease, new Settlement.PutBack(0));
    }

    @Override
    public CompletableFuture<Void> deadLetter(LeasedMessage lease) {
        return ended(lease, Settlement.BURIED);
    }

    @Override
    public CompletableFuture<Void> deadLetter(LeasedMessage lease, String reason) {
        return ended(lease, new Settlement.Buried(reason));
    }

    @Override
    public CompletableFuture<Void> sendBack(StoredMessage message, Duration delay, int attemptsMax) {
        return CompletableFuture.failedFuture(new UnsupportedException(
                "partition assignment in an embedded queue (expected: leased messages, which need no " + "allocation)"));
    }

    @Override
    public void close() {
        closed = true;
        parts.present().left(terms.group(), this);
        if (!lane.isBase()) {
            parts.access().tell(leases().leave(terms.group(), name, new Asked<>()));
        }
    }

    private CompletableFuture<Void> ended(LeasedMessage lease, Settlement how) {
        return settled(lease, how).thenAccept(done -> {});
    }

    private CompletableFuture<ChangedLease> settled(LeasedMessage lease, Settlement how) {
        CompletableFuture<ChangedLease> answer = Promised.of(() -> {
            Asked<ChangedLease> asked = new Asked<>();
            parts.receiving().settling().settle(parts.application(), handle(lease), how, asked);
            return asked;
        });
        return answer.thenApply(changed -> {
            if (changed.answer() != LeaseAnswer.DONE) {
                throw new CompletionException(
                        new LeaseLostException("message " + lease.message().id()
                                + (changed.answer() == LeaseAnswer.TOO_LATE
                                        ? ": its lease has expired, and it was redelivered"
                                        : ": it is already acknowledged, or was never delivered")));
            }
            return changed;
        });
    }

    private Subscription subscriptionTo(String topic) {
        Subscription known = subscriptions.get(topic);
        if (known == null) {
            throw new InvalidRequestException(
                    "topic: '" + topic + "' (expected: one of " + subscriptions.keySet() + ")");
        }
        return known;
    }

    private Leases leases() {
        return parts.access().shard().leases();
    }

    private static LeaseHandle handle(LeasedMessage lease) {
        return (LeaseHandle) lease.handle();
    }
}
