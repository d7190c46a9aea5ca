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

/** Asks consumers what operators want to know of them, whichever protocol they speak. Thread-safe; nothing waits. */
public final class ConsumerQuestions {
    private final Membership membership;
    private final Authorizer authorizer;
    private final List<ConsumerCourier> couriers = new CopyOnWriteArrayList<>();

    ConsumerQuestions(Membership membership, Authorizer authorizer) {
        this.authorizer = authorizer;
        this.membership = membership;
    }

    /** From now on consumers of one more protocol are asked. */
    public void askThrough(ConsumerCourier courier) {
        couriers.add(courier);
    }

    /**
     * Asks a consumer how it is.
     *
     * @param withThreads whether it also tells what its threads do
     * @return what it says; fails with a {@link RefusedException} when it is not there or does not answer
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
     * Has a consumer try a message. The group's progress stays as it is.
     *
     * @param record the whole message; not to be changed afterwards
     * @return how it went; fails as {@link #describe} does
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
     * Tells all members of a group where it goes on: those that read by offset keep their place themselves.
     *
     * @param offsets of the topic, by partition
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

    /** Throws {@link RefusedException} unless the member's user may receive the message that an operator hands to it. */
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
                    "client: " + clientId + " (expected: a member of the group " + group + " that is connected)");
        }
        return new Addressee(group, member);
    }

    private ConsumerCourier courier(Connection connection) {
        return couriers.stream()
                .filter(courier -> courier.reaches(connection))
                .findFirst()
                .orElseThrow(() -> new RefusedException(
                        Refusal.ILLEGAL,
                        "protocol: " + connection.protocol() + " (expected: one whose clients answer)"));
    }

    private static <T> CompletableFuture<T> answer(Addressee consumer, Consumer<Consumer<@Nullable T>> question) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        question.accept(told -> {
            if (told == null) {
                answer.completeExceptionally(new RefusedException(
                        Refusal.BUSY, "the consumer " + consumer.member().clientId() + " did not answer in time"));
            } else {
                answer.complete(told);
            }
        });
        return answer;
    }
}
