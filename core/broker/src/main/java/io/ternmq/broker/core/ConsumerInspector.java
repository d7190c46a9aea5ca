package io.ternmq.broker.core;

import io.ternmq.admin.ConsumerReport;
import io.ternmq.admin.ConsumerTrial;
import io.ternmq.broker.account.Authorizer;
import io.ternmq.broker.member.ConsumerGroupView;
import io.ternmq.broker.member.Membership;
import io.ternmq.protocol.member.DuplexConnection;
import io.ternmq.protocol.member.Member;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** Sends admin requests to consumers of any protocol. Thread-safe and non-blocking. */
public final class ConsumerInspector {
    private final Membership membership;
    private final Authorizer authorizer;

    ConsumerInspector(Membership membership, Authorizer authorizer) {
        this.authorizer = authorizer;
        this.membership = membership;
    }

    /**
     * Requests a consumer's runtime status. The future fails with a {@link RejectedException} if the consumer is not
     * connected or does not respond.
     *
     * @param withThreads whether to include a thread dump
     */
    public CompletableFuture<ConsumerReport> describe(String group, String clientId, boolean withThreads) {
        Member member = find(group, clientId);
        return request(member, callback -> connectionOf(member).describe(group, member, withThreads, callback));
    }

    /**
     * Makes a consumer consume a message directly, without changing the group's offsets. Fails like {@link #describe}.
     *
     * @param record the encoded message; must not be modified afterwards
     */
    public CompletableFuture<ConsumerTrial> consume(String group, String clientId, byte[] record) {
        Member member = find(group, clientId);
        requireDeliver(member, group, record);
        return request(member, callback -> connectionOf(member).consume(group, member, record, callback));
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
            if (member.connection() instanceof DuplexConnection consumer) {
                consumer.resetOffsets(group, member, topic, offsets);
            }
        }
    }

    /**
     * Checks a message that an operator wants to send to a member. Throws {@link RejectedException} unless the
     * member's user may receive that message.
     */
    public void requireDeliver(Member member, String group, byte[] record) {
        MessageRecord message = new MessageRecord().wrap(new UnsafeBuffer(record), 0, record.length);
        if (!authorizer.mayDeliver(member.principal(), message, group)) {
            throw new RejectedException(
                    ErrorCode.NOT_PERMITTED,
                    "client: " + member.clientId() + " (expected: one whose user may receive this message of '"
                            + message.topic() + "')");
        }
    }

    private Member find(String group, String clientId) {
        Member member = membership.consumer(group, clientId);
        if (member == null) {
            throw new RejectedException(
                    ErrorCode.UNKNOWN_NAME,
                    "client: " + clientId + " (expected: a connected member of the group " + group + ")");
        }
        return member;
    }

    private static DuplexConnection connectionOf(Member member) {
        if (member.connection() instanceof DuplexConnection connection) {
            return connection;
        }
        throw new RejectedException(
                ErrorCode.ILLEGAL,
                "protocol: " + member.connection().protocol() + " (expected: one that supports requests to clients)");
    }

    private static <T> CompletableFuture<T> request(Member member, Consumer<Consumer<@Nullable T>> call) {
        CompletableFuture<T> callback = new CompletableFuture<>();
        call.accept(response -> {
            if (response == null) {
                callback.completeExceptionally(new RejectedException(
                        ErrorCode.BUSY, "the consumer " + member.clientId() + " did not respond in time"));
            } else {
                callback.complete(response);
            }
        });
        return callback;
    }
}
