package io.ternmq.broker.access;

import io.ternmq.broker.access.ConsumerCourier.Addressee;
import io.ternmq.broker.account.Authorizer;
import io.ternmq.broker.claim.Connection;
import io.ternmq.broker.command.Refusal;
import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.member.ConsumerGroupView;
import io.ternmq.broker.member.Member;
import io.ternmq.broker.member.Membership;
import io.ternmq.protocol.message.MessageRecord;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** Sends admin requests to consumers of any protocol. Thread-safe and non-blocking. */
public final class ConsumerQuestions {
    private final Membership membership;
    private final Authorizer authorizer;
    private final List<ConsumerCourier> couriers = new CopyOnWriteArrayList<>();

    ConsumerQuestions(Membership membership, Authorizer authorizer) {
        this.authorizer = authorizer;
        this.membership = membership;
    }

    public void askThrough(ConsumerCourier courier) {
        couriers.add(courier);
    }

    /**
     * Requests a consumer's runtime status. The future fails with a {@link RefusedException} if the consumer is not
     * connected or does not respond.
     *
     * @param withThreads whether to include a thread dump
     */
    public CompletableFuture<ConsumerReport> describe(String group, String clientId, boolean withThreads) {
        Addressee consumer = find(group, clientId);
        return answer(consumer, answer -> {
            if (consumer.member().connection() instanceof AskedConsumer other) {
                other.threadStack(threads -> answer.accept(
                        threads == null
                                ? null
                                : new ConsumerReport(Map.of(), List.of(), List.of(), List.of(), threads)));
            } else {
                courier(consumer.member().connection()).describe(consumer, withThreads, answer);
            }
        });
    }

    /**
     * Makes a consumer consume a message directly, without changing the group's offsets. Fails like {@link #describe}.
     *
     * @param record the encoded message; must not be modified afterwards
     */
    public CompletableFuture<ConsumerTrial> consume(String group, String clientId, byte[] record) {
        Addressee consumer = find(group, clientId);
        requireDeliver(consumer.member(), group, record);
        return answer(consumer, answer -> {
            if (consumer.member().connection() instanceof AskedConsumer other) {
                other.consume(
                        record,
                        verdict -> answer.accept(verdict == null ? null : new ConsumerTrial(verdict, null, null)));
            } else {
                courier(consumer.member().connection()).consume(consumer, record, answer);
            }
        });
    }

    /**
     * Notifies all members of a group of an offset reset, because pull consumers track their own position.
     *
     * @param offsets the new offsets, by partition
     */
    public void goOnAt(String group, String topic, Map<Integer, Long> offsets) {
        ConsumerGroupView members = membership.consumers(group);
        if (members == null) {
            return;
        }
        for (Member member : members.members()) {
            for (ConsumerCourier courier : couriers) {
                if (courier.reaches(member.connection())) {
                    courier.goOnAt(new Addressee(group, member), topic, offsets);
                }
            }
        }
    }

    /**
     * Throws {@link RefusedException} unless the member's user may receive the message that an operator sends to it.
     */
    public void requireDeliver(Member member, String group, byte[] record) {
        String topic = new MessageRecord()
                .wrap(new UnsafeBuffer(record), 0, record.length)
                .topic();
        if (!authorizer.mayDeliver(member.principal(), topic, group)) {
            throw new RefusedException(
                    Refusal.NOT_PERMITTED,
                    "client: " + member.clientId() + " (expected: one whose user may receive from the topic '" + topic
                            + "')");
        }
    }

    private Addressee find(String group, String clientId) {
        Member member = membership.consumer(group, clientId);
        if (member == null) {
            throw new RefusedException(
                    Refusal.UNKNOWN_NAME,
                    "client: " + clientId + " (expected: a connected member of the group " + group + ")");
        }
        return new Addressee(group, member);
    }

    private ConsumerCourier courier(Connection connection) {
        return couriers.stream()
                .filter(courier -> courier.reaches(connection))
                .findFirst()
                .orElseThrow(() -> new RefusedException(
                        Refusal.ILLEGAL,
                        "protocol: " + connection.protocol() + " (expected: one that supports requests to clients)"));
    }

    private static <T> CompletableFuture<T> answer(Addressee consumer, Consumer<Consumer<@Nullable T>> question) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        question.accept(told -> {
            if (told == null) {
                answer.completeExceptionally(new RefusedException(
                        Refusal.BUSY, "the consumer " + consumer.member().clientId() + " did not respond in time"));
            } else {
                answer.complete(told);
            }
        });
        return answer;
    }
}
