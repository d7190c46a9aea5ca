package io.ternmq.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.protocol.receive.ChangedLease;
import io.ternmq.protocol.receive.LeaseHandle;
import io.ternmq.protocol.receive.LeaseStatus;
import io.ternmq.protocol.receive.LeasedMessages;
import io.ternmq.protocol.receive.Ordering;
import io.ternmq.protocol.receive.QueueRef;
import io.ternmq.protocol.receive.ReceiveOutcome;
import io.ternmq.protocol.receive.Settlement;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.PollOutcome;
import io.ternmq.shard.command.StateCommands;
import io.ternmq.shard.lease.AcquireLeases;
import io.ternmq.shard.lease.AwaitLeasable;
import io.ternmq.shard.lease.LaneMember;
import io.ternmq.shard.lease.LeasePoll;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** A consumer group that receives by lease from a manually driven shard. */
final class Consuming {
    static final long INVISIBLE_MS = 30_000;

    private final ShardFixture fixture;
    private final String group;
    private final String topic;
    IntPredicate tagFilter = tagHash -> true;
    boolean fromLatest;
    boolean ordered;
    int perKeyMax;
    boolean withRetries = true;
    LaneMember member = LaneMember.BASE;
    int queueId = LeasePoll.ANY_QUEUE;

    Consuming(ShardFixture fixture, String group, String topic) {
        this.fixture = fixture;
        this.group = group;
        this.topic = topic;
    }

    static Consuming of(ShardFixture fixture, GroupConfig config, String topic) {
        fixture.<GroupConfig>ask(outcome -> StateCommands.putGroup(config, outcome));
        return new Consuming(fixture, config.name(), topic);
    }

    /** A leased message. */
    record Held(String topic, int queueId, long offset, int attempts, long popTimeMs, String body) {}

    /** Receives up to {@code countMax} messages without waiting. */
    List<Held> take(int countMax) {
        Take take = ask(countMax, INVISIBLE_MS, 0);
        fixture.work();
        return take.held();
    }

    /** Starts a long poll. */
    Take ask(int countMax, long invisibleMs, long waitMs) {
        Take take = new Take(
                request(waitMs),
                new AcquireLeases.Options(countMax, 1 << 20, invisibleMs, null, null, null, perKeyMax));
        assertThat(fixture.shard().submit(take.command)).isTrue();
        fixture.work();
        return take;
    }

    /** Receives with these options. */
    List<Held> take(AcquireLeases.Options options) {
        Take take = new Take(request(0), options);
        assertThat(fixture.shard().submit(take.command)).isTrue();
        fixture.work();
        return take.held();
    }

    /** Waits until a message is available, without leasing it. */
    Notice notice(long waitMs) {
        Notice notice = new Notice();
        assertThat(fixture.shard().submit(new AwaitLeasable(fixture.shard().leases(), request(waitMs), notice)))
                .isTrue();
        fixture.work();
        return notice;
    }

    private LeasePoll.Request request(long waitMs) {
        return new LeasePoll.Request(
                group,
                topic,
                queueId,
                fromLatest,
                tagFilter::test,
                ordered ? Ordering.ALL : Ordering.NONE,
                withRetries,
                waitMs == 0 ? 0 : fixture.clock.time() + waitMs,
                member);
    }

    /** Returns another consumer of the group, in a lane. */
    Consuming inLane(String lane, String name) {
        Consuming consuming = new Consuming(fixture, group, topic);
        consuming.ordered = ordered;
        consuming.perKeyMax = perKeyMax;
        consuming.member = new LaneMember(lane, name);
        return consuming;
    }

    /** Leaves the group. */
    void leave() {
        fixture.<Boolean>ask(outcome -> fixture.shard().leases().leave(group, member.name(), outcome));
    }

    /** Leaves the lane of this topic. */
    void leaveLane() {
        fixture.<Boolean>ask(outcome -> fixture.shard().leases().leaveLane(group, topic, member, outcome));
    }

    LeaseStatus acknowledge(Held held) {
        return fixture.ask(outcome -> fixture.shard().leases().acknowledge(handle(held), outcome));
    }

    void acknowledge(List<Held> all) {
        all.forEach(this::acknowledge);
    }

    ChangedLease change(Held held, long invisibleMs) {
        return fixture.ask(outcome -> fixture.shard().leases().change(handle(held), invisibleMs, outcome));
    }

    void tryAgain(Held held, long delayMs, int retryMax) {
        fixture.<ChangedLease>ask(outcome ->
                fixture.shard().leases().nack(handle(held), new Settlement.Retried(delayMs, retryMax), outcome));
    }

    /** Builds an acknowledgement without running the shard. */
    Command acknowledgement(Held held, ShardFixture.Answer<LeaseStatus> answer) {
        return fixture.shard().leases().acknowledge(handle(held), answer);
    }

    void takeBack(Held held, long delayMs) {
        fixture.<LeaseStatus>ask(outcome -> fixture.shard().leases().revertDelivery(handle(held), delayMs, outcome));
    }

    void handOver(Held held, String toTopic) {
        fixture.<LeaseStatus>ask(outcome -> fixture.shard().leases().reserveForTopic(handle(held), toTopic, outcome));
    }

    void giveUp(Held held) {
        fixture.<LeaseStatus>ask(outcome -> fixture.shard().leases().deadLetterUndelivered(handle(held), outcome));
    }

    LeaseStatus bury(Held held) {
        return fixture.ask(outcome -> fixture.shard().leases().deadLetter(handle(held), "", outcome));
    }

    /** The group's committed offset. */
    long committed(int ofQueueId) {
        return fixture.<Long>ask(
                outcome -> StateCommands.readProgress(progress -> progress.get(group, topic, ofQueueId), outcome));
    }

    static List<String> bodies(List<Held> held) {
        return held.stream().map(Held::body).toList();
    }

    LeaseHandle handle(Held held) {
        QueueRef queue = new QueueRef(group, held.topic, held.queueId);
        return new LeaseHandle(queue, new long[] {held.offset}, held.popTimeMs);
    }

    /** A request for a notification. */
    static final class Notice implements PollOutcome<ReceiveOutcome.Kind> {
        boolean answered;
        private ReceiveOutcome.Kind result = ReceiveOutcome.Kind.NOTHING;

        ReceiveOutcome.Kind result() {
            return result;
        }

        @Override
        public void onCommitted(ReceiveOutcome.Kind kind) {
            answered = true;
            result = kind;
        }

        @Override
        public void onRejected(ErrorCode reason, String detail) {
            throw new AssertionError(detail);
        }
    }

    /** A request for leases. */
    final class Take implements PollOutcome<AcquireLeases> {
        final AcquireLeases command;
        boolean answered;
        boolean abandoned;

        @Nullable
        ErrorCode errorCode;

        Take(LeasePoll.Request request, AcquireLeases.Options options) {
            command = new AcquireLeases(fixture.shard().leases(), request, options, this);
        }

        ReceiveOutcome.Kind result() {
            return command.result();
        }

        /** Returns the bodies of the messages whose last lease expired. */
        List<String> expired() {
            List<Held> held = held();
            List<String> expired = new ArrayList<>();
            int index = 0;
            for (LeasedMessages messages : command.leased()) {
                for (boolean hasExpired : messages.expired()) {
                    if (hasExpired) {
                        expired.add(held.get(index).body());
                    }
                    index++;
                }
            }
            return expired;
        }

        List<Held> held() {
            List<Held> held = new ArrayList<>();
            for (LeasedMessages messages : command.leased()) {
                for (int i = 0; i < messages.offsets().length; i++) {
                    long offset = messages.offsets()[i];
                    String body = fixture.readOne(messages.topic(), messages.queueId(), offset);
                    held.add(new Held(
                            messages.topic(),
                            messages.queueId(),
                            offset,
                            messages.attempts()[i],
                            command.popTimeMs(),
                            body));
                }
            }
            return held;
        }

        @Override
        public boolean isAbandoned() {
            return abandoned;
        }

        @Override
        public void onCommitted(AcquireLeases leases) {
            answered = true;
        }

        @Override
        public void onRejected(ErrorCode reason, String detail) {
            errorCode = reason;
        }
    }
}
