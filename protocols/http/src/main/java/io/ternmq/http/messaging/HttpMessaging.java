package io.ternmq.http.messaging;

import io.ternmq.admin.MessageView;
import io.ternmq.http.call.ProblemException;
import io.ternmq.node.Caller;
import io.ternmq.node.SiteGate;
import io.ternmq.node.messaging.PollingMember;
import io.ternmq.node.messaging.Send;
import io.ternmq.node.messaging.Sent;
import io.ternmq.protocol.member.TopicSubscription;
import io.ternmq.protocol.receive.LeaseStatus;
import io.ternmq.protocol.receive.Settlement;
import io.ternmq.protocol.request.Callback;
import java.util.BitSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends and receives messages and updates their leases for the REST API. Checks the caller's permissions. Thread-safe.
 * Call each method on the client's event loop. The callback runs once, on the same loop.
 */
public interface HttpMessaging {

    int shardCount();

    /** @throws io.ternmq.protocol.request.RejectedException if no shard has that broker name */
    int shardNumber(String brokerName);

    /** Returns the number that a shard's queue has in its topic; null if it is not known. */
    default @Nullable Integer partitionNumber(String topic, String brokerName, int queueId) {
        return queueId;
    }

    /** Returns null for a queue that cannot have a standby. */
    default @Nullable SiteGate siteGate() {
        return null;
    }

    void send(Caller caller, Send send, Callback<Sent> callback);

    /**
     * Starts a receive, and returns an action that cancels it. If a cancelled receive still gets messages, they are
     * released.
     */
    Runnable receive(Caller caller, Take take, Callback<Taken> callback);

    /** @param shard the shard to use if the lease text has no shard number */
    void settle(
            Caller caller,
            String lease,
            int shard,
            Settlement settlement,
            PollingMember member,
            Callback<Settled> callback);

    /**
     * Acknowledges as many of the leases as can be acknowledged together, which is far cheaper than {@link #settle}.
     *
     * @param callback gets their indexes. Only {@link #settle} tells the outcome of the others
     */
    void acknowledgeTogether(Caller caller, List<String> leases, int shard, Consumer<BitSet> callback);

    /** @param shard empty for all shards */
    record Take(
            String group,
            TopicSubscription subscription,
            int count,
            long waitMs,
            long leaseMs,
            PollingMember member,
            OptionalInt shard) {}

    /** @param missing the broker names of the unreachable shards; set only if there are no messages */
    record Taken(List<Leased> messages, List<String> missing) {}

    /** @param attempt the delivery count, including this delivery */
    record Leased(String lease, long untilMs, int attempt, MessageView message) {}

    /** The result of a lease update. {@code lease} and {@code untilMs} apply only if the lease was extended. */
    record Settled(LeaseStatus status, String lease, long untilMs) {}

    static RuntimeException invalidLease(String text) {
        return ProblemException.invalid("lease", text, "the lease of a received message");
    }
}
