package io.ternmq.client;

import io.ternmq.Filter;
import io.ternmq.Partition;
import io.ternmq.UnsupportedException;
import io.ternmq.client.lease.PopClient;
import io.ternmq.client.member.ClientRegistration;
import io.ternmq.client.member.OffsetResetListeners;
import io.ternmq.engine.GroupMember;
import io.ternmq.engine.LeasedMessage;
import io.ternmq.engine.MemberOptions;
import io.ternmq.engine.StoredMessage;
import io.ternmq.protocol.receive.DeliveryMode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;

/** A group member on a remote server: its membership and its leases. */
final class ServerGroupMember implements GroupMember {

    private final String name;
    private final MemberOptions options;
    private final ClientRegistration.Membership membership;
    private final PopClient popClient;
    private final OffsetResetListeners resetListeners;
    private final Queue<Runnable> unsubscribers = new ConcurrentLinkedQueue<>();

    ServerGroupMember(
            String name,
            MemberOptions options,
            ClientRegistration.Membership membership,
            PopClient popClient,
            OffsetResetListeners resetListeners) {
        this.name = name;
        this.options = options;
        this.membership = membership;
        this.popClient = popClient;
        this.resetListeners = resetListeners;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public Map<String, Map<String, Filter>> subscriptions() {
        return membership.subscriptions();
    }

    @Override
    public CompletableFuture<Void> refreshMembers() {
        return membership.refresh();
    }

    @Override
    public List<String> members() {
        return membership.clients();
    }

    @Override
    public CompletableFuture<List<LeasedMessage>> receive(LeaseRequest request) {
        return options.mode() == MemberOptions.Mode.LEASED
                ? popClient.receive(request)
                : CompletableFuture.failedFuture(new UnsupportedException(
                        "receive: by a member that is " + options.mode() + " (expected: one that is LEASED)"));
    }

    @Override
    public CompletableFuture<Void> ack(LeasedMessage lease) {
        return popClient.ack(lease);
    }

    @Override
    public void ack(LeasedMessage lease, AckListener listener) {
        popClient.ack(lease, listener);
    }

    @Override
    public CompletableFuture<Void> quiesce() {
        return popClient.quiesce();
    }

    @Override
    public void setPaused(boolean isPaused) {
        if (isPaused) {
            var _ = popClient.quiesce(); // pending long polls may still fill its buffer
        }
    }

    @Override
    public boolean releasesFreely() {
        return popClient.releasesFreely();
    }

    @Override
    public DeliveryMode deliveryMode(String topic) {
        return popClient.deliveryMode(topic);
    }

    @Override
    public boolean ordersByKey() {
        return popClient.ordersByKey();
    }

    @Override
    public int receiveMax() {
        return PopClient.RECEIVE_MAX;
    }

    @Override
    public CompletableFuture<LeasedMessage> extend(LeasedMessage lease, Duration invisible) {
        return popClient.extend(lease, invisible);
    }

    @Override
    public CompletableFuture<Void> retry(LeasedMessage lease, Duration delay, int attemptsMax, String reason) {
        return popClient.retry(lease, delay, attemptsMax, reason);
    }

    @Override
    public CompletableFuture<Void> release(LeasedMessage lease) {
        return popClient.release(lease);
    }

    @Override
    public CompletableFuture<Void> deadLetter(LeasedMessage lease, String reason) {
        return popClient.deadLetter(lease, reason);
    }

    @Override
    public CompletableFuture<Void> sendBack(StoredMessage message, Duration delay, int attemptsMax, String reason) {
        return popClient.sendBack(message, delay, attemptsMax, reason);
    }

    /**
     * Registers the listener only for a partitioned member. The other modes need no notice of an offset reset: a
     * broadcast member stores its own offsets, and the broker tracks the offsets of a member that consumes by lease.
     */
    @Override
    public void onReset(Consumer<Map<Partition, Long>> listener) {
        if (options.mode() == MemberOptions.Mode.PARTITIONED) {
            unsubscribers.add(resetListeners.listen(options.group(), listener));
        }
    }

    @Override
    public void close() {
        for (Runnable end = unsubscribers.poll(); end != null; end = unsubscribers.poll()) {
            end.run();
        }
        popClient.close();
        var _ = membership.leave();
    }
}
