package io.ternmq.runtime.name;

import static io.ternmq.runtime.name.Spelling.stored;

import io.ternmq.Filter;
import io.ternmq.Partition;
import io.ternmq.admin.NameEscaping;
import io.ternmq.engine.GroupMember;
import io.ternmq.engine.LeasedMessage;
import io.ternmq.engine.StoredMessage;
import io.ternmq.protocol.receive.DeliveryMode;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A group member of an {@link EscapingEngine}. Used only if a group or topic name needs converting. */
record EscapingMember(GroupMember member, Spelling spelling) implements GroupMember {
    @Override
    public String name() {
        return member.name();
    }

    @Override
    public Map<String, Map<String, Filter>> subscriptions() {
        return member.subscriptions();
    }

    @Override
    public CompletableFuture<Void> refreshMembers() {
        return member.refreshMembers();
    }

    @Override
    public List<String> members() {
        return member.members();
    }

    @Override
    public CompletableFuture<List<LeasedMessage>> receive(LeaseRequest request) {
        CompletableFuture<List<LeasedMessage>> received = member.receive(new LeaseRequest(
                NameEscaping.escape(request.topic()),
                request.countMax(),
                request.invisible(),
                request.waitAtMost(),
                request.attemptsMax(),
                request.perKeyMax()));
        CompletableFuture<List<LeasedMessage>> shown = new CompletableFuture<>();
        var unused = received.whenComplete((leases, failure) -> {
            if (failure != null) {
                shown.completeExceptionally(failure);
            } else if (!shown.complete(leases.stream().map(spelling::shown).toList())) {
                for (LeasedMessage lease : leases) { // a failed release is ignored, because the lease will expire
                    var unusedRelease = member.release(lease);
                }
            }
        });
        unused = shown.whenComplete((leases, failure) -> received.complete(List.of())); // cancels the receive
        return shown;
    }

    @Override
    public CompletableFuture<Void> ack(LeasedMessage lease) {
        return member.ack(stored(lease));
    }

    @Override
    public void ack(LeasedMessage lease, AckListener listener) {
        member.ack(stored(lease), listener);
    }

    @Override
    public CompletableFuture<Void> quiesce() {
        return member.quiesce();
    }

    @Override
    public void setPaused(boolean isPaused) {
        member.setPaused(isPaused);
    }

    @Override
    public boolean releasesFreely() {
        return member.releasesFreely();
    }

    @Override
    public DeliveryMode deliveryMode(String topic) {
        return member.deliveryMode(NameEscaping.escape(topic));
    }

    @Override
    public boolean ordersByKey() {
        return member.ordersByKey();
    }

    @Override
    public int receiveMax() {
        return member.receiveMax();
    }

    @Override
    public CompletableFuture<LeasedMessage> extend(LeasedMessage lease, Duration invisible) {
        return EscapingEngine.map(member.extend(stored(lease), invisible), spelling::shown);
    }

    @Override
    public CompletableFuture<Void> retry(LeasedMessage lease, Duration delay, int attemptsMax, String reason) {
        return member.retry(stored(lease), delay, attemptsMax, reason);
    }

    @Override
    public CompletableFuture<Void> release(LeasedMessage lease) {
        return member.release(stored(lease));
    }

    @Override
    public CompletableFuture<Void> deadLetter(LeasedMessage lease, String reason) {
        return member.deadLetter(stored(lease), reason);
    }

    @Override
    public CompletableFuture<Void> sendBack(StoredMessage message, Duration delay, int attemptsMax, String reason) {
        return member.sendBack(stored(message), delay, attemptsMax, reason);
    }

    @Override
    public void onReset(Consumer<Map<Partition, Long>> listener) {
        member.onReset(offsets -> {
            Map<Partition, Long> shown = new HashMap<>();
            offsets.forEach((partition, offset) -> shown.put(spelling.shown(partition), offset));
            listener.accept(shown);
        });
    }

    @Override
    public void close() {
        member.close();
    }
}
