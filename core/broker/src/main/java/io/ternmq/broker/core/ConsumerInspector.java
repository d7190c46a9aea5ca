package io.ternmq.broker.core;

import io.ternmq.admin.ConsumerReport;
import io.ternmq.admin.ConsumerTrial;
import io.ternmq.broker.account.Authorizer;
import io.ternmq.broker.core.ConsumerRequestSender.Target;
import io.ternmq.broker.member.ConsumerGroupView;
import io.ternmq.broker.member.Member;
import io.ternmq.broker.member.Membership;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.shard.claim.Connection;
import io.ternmq.shard.command.ErrorCode;
import io.ternmq.shard.command.RejectedException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** Sends admin requests to consumers of any protocol. Thread-safe and non-blocking. */
public final class ConsumerInspector {
    private final Membership membership;
    private final Authorizer authorizer;
    private final List<ConsumerRequestSender> senders = new CopyOnWriteArrayList<>();

    ConsumerInspector(Membership membership, Authorizer authorizer) {
        this.authorizer = authorizer;
        this.membership = membership;
    }

    public void register(ConsumerRequestSender sender) {
        senders.add(sender);
    }

    /**
     * Requests a consumer's runtime status. The future fails with a {@link RejectedException} if the consumer is not
     * connected or does not respond.
     *
     * @param withThreads whether to include a thread dump
     */
    public CompletableFuture<ConsumerReport> describe(String group, String clientId, boolean withThreads) {
        Target consumer = find(group, clientId);
        return request(consumer, callback -> {
            if (consumer.member().connection() instanceof InspectableConsumer other) {
                other.threadStack(threads -> callback.accept(
                        threads == null
                                ? null
                                : new ConsumerReport(Map.of(), List.of(), List.of(), List.of(), threads)));
            } else {
                senderFor(consumer.member().connection()).describe(consumer, withThreads, callback);
            }
        });
    }

    /**
     * Makes a consumer consume a message directly, without changing the group's offsets. Fails like {@link #describe}.
     *
     * @param record the encoded message; must not be modified afterwards
     */
    public CompletableFuture<ConsumerTrial> consume(String group, String clientId, byte[] record) {
        Target consumer = find(group, clientId);
        requireDeliver(consumer.member(), group, record);
        return request(consumer, callback -> {
            if (consumer.member().connection() instanceof InspectableConsumer other) {
                other.consume(
                        record,
                        verdict -> callback.accept(verdict == null ? null : new ConsumerTrial(verdict, null, null)));
            } else {
                senderFor(consumer.member().connection()).consume(consumer, record, callback);
            }
        });
    }

    /**
     * Notifies all members of a group of an offset reset, because pull consumers track their own position.
     *
     * @param offsets the new offsets, by partition
     */
    public void resetOffsets(String group, String topic, Map<Integer, Long> offsets) {
        ConsumerGroupView members = membership.consumers(group);
        if (members == null) {
            return;
        }
        for (Member member : members.members()) {
            for (ConsumerRequestSender sender : senders) {
                if (sender.supports(member.connection())) {
                    sender.resetOffsets(new Target(group, member), topic, offsets);
                }
            }
        }
    }

    /**
     * Throws {@link RejectedException} unless the member's user may receive the message that an operator sends to it.
     */
    public void requireDeliver(Member member, String group, byte[] record) {
        String topic = new MessageRecord()
                .wrap(new UnsafeBuffer(record), 0, record.length)
                .topic();
        if (!authorizer.mayDeliver(member.principal(), topic, group)) {
            throw new RejectedException(
                    ErrorCode.NOT_PERMITTED,
                    "client: " + member.clientId() + " (expected: one whose user may receive from the topic '" + topic
                            + "')");
        }
    }

    private Target find(String group, String clientId) {
        Member member = membership.consumer(group, clientId);
        if (member == null) {
            throw new RejectedException(
                    ErrorCode.UNKNOWN_NAME,
                    "client: " + clientId + " (expected: a connected member of the group " + group + ")");
        }
        return new Target(group, member);
    }

    private ConsumerRequestSender senderFor(Connection connection) {
        return senders.stream()
                .filter(sender -> sender.supports(connection))
                .findFirst()
                .orElseThrow(() -> new RejectedException(
                        ErrorCode.ILLEGAL,
                        "protocol: " + connection.protocol() + " (expected: one that supports requests to clients)"));
    }

    private static <T> CompletableFuture<T> request(Target consumer, Consumer<Consumer<@Nullable T>> call) {
        CompletableFuture<T> callback = new CompletableFuture<>();
        call.accept(response -> {
            if (response == null) {
                callback.completeExceptionally(new RejectedException(
                        ErrorCode.BUSY, "the consumer " + consumer.member().clientId() + " did not respond in time"));
            } else {
                callback.complete(response);
            }
        });
        return callback;
    }
}
