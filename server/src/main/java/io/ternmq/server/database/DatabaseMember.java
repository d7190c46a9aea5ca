package io.ternmq.server.database;

import io.ternmq.Lease;
import io.ternmq.OutcomeUnknownException;
import io.ternmq.Receiver;
import io.ternmq.TernMQ;
import io.ternmq.TernMQException;
import io.ternmq.UnavailableException;
import io.ternmq.runtime.message.Received;
import io.ternmq.server.client.GroupMember;
import io.ternmq.server.client.Outage;
import io.ternmq.server.client.QueueAccess;
import io.ternmq.server.client.ReceivedMessage;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/** A group member for a queue in a database. Not thread-safe; it waits in short intervals, so it needs no wake-up. */
final class DatabaseMember implements QueueAccess.Member {

    /** How long the next program in a pipe may take to read a message before it is redelivered to another member. */
    private static final Duration INVISIBLE = Duration.ofMinutes(5);

    private static final Duration WAIT_MAX = Duration.ofMillis(500);

    private final TernMQ queue;
    private final GroupMember.Wish wish;
    private final Consumer<String> notices;
    private final Outage outage;
    private @Nullable Receiver receiver;
    private @Nullable Lease current;

    DatabaseMember(TernMQ queue, GroupMember.Wish wish, Consumer<String> notices, NanoClock nanoClock) {
        this.queue = queue;
        this.wish = wish;
        this.notices = notices;
        this.outage = new Outage(notices, nanoClock);
    }

    @Override
    public void join() {
        receiver = queue.receiver(wish.group(), wish.topic())
                .filter(wish.filter())
                .startAt(wish.startAt())
                .open();
    }

    @Override
    public @Nullable ReceivedMessage next(Duration timeout) {
        done();
        Receiver open = receiver;
        if (open == null) {
            throw new IllegalStateException("not joined (expected: join() first)");
        }
        try {
            List<Lease> leases = open.receive(1, INVISIBLE, timeout.compareTo(WAIT_MAX) < 0 ? timeout : WAIT_MAX);
            outage.isOver();
            if (leases.isEmpty()) {
                return null;
            }
            current = leases.get(0);
            return StoredMessages.shown(((Received) current.message()).stored());
        } catch (UnavailableException | OutcomeUnknownException away) {
            outage.failed(String.valueOf(away.getMessage()));
            LockSupport.parkNanos(WAIT_MAX.toNanos());
            return null;
        }
    }

    @Override
    public void done() {
        Lease lease = current;
        current = null;
        if (lease != null) {
            try {
                lease.ack();
            } catch (TernMQException notTold) {
                notices.accept("message " + lease.message().id() + " may be redelivered: " + notTold.getMessage());
            }
        }
    }

    @Override
    public void wakeUp() {
        // not needed: waits last at most 500 ms
    }

    @Override
    public void close() {
        Lease lease = current;
        Receiver open = receiver;
        if (open == null) {
            return;
        }
        try (open) {
            if (lease != null) {
                lease.nack(Duration.ZERO);
            }
        } catch (TernMQException notTold) {
            notices.accept(
                    "a message will be redelivered after " + INVISIBLE.toMinutes() + " minutes: " + notTold.getMessage());
        }
    }
}
