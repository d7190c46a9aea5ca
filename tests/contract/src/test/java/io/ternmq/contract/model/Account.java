package io.ternmq.contract.model;

import static io.ternmq.contract.Waits.PATIENCE;
import static io.ternmq.contract.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.Lease;
import io.ternmq.Message;
import io.ternmq.Receiver;
import io.ternmq.TernMQ;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.EscapingAdmin;
import io.ternmq.admin.Owed;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.common.GroupDeletionPlan;
import io.ternmq.runtime.EngineMQ;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

/**
 * Keeps an exact ledger of what one group is owed. After every step of any row, the queue's record and its views must
 * agree with it.
 */
final class Account extends Part {
    private static final Duration HOUR = Duration.ofHours(1);

    private final String topic = run.name("account");
    private final String group = run.name("account-group");
    private int waitingCount;
    private int retryingCount;
    private int deadCount;

    /** The group subscribes before the first message, and has consumed nothing at the first check. */
    Account(Run run) {
        super(run);
        run.admin().putTopic(topic, 1 + random.nextInt(3));
        try (Receiver receiver = run.operator().receiver(group, topic).open()) {
            assertThat(receiver.receive(1, HOUR, Duration.ZERO)).isEmpty();
        }
        send();
    }

    /** Passes through every state, and leaves messages in some of them for the events that follow. */
    void change() {
        send();
        check("a send");
        deadCount += take(1 + random.nextInt(2), Lease::deadLetter);
        check("dead-lettering");
        retryingCount += take(random.nextInt(2), lease -> lease.nack(HOUR));
        int _ = take(random.nextInt(2), Lease::ack);
        if (random.nextInt(3) > 0) {
            assertThat(run.admin().deadLetters(group).retryAll()).isEqualTo(deadCount);
            waitingCount += deadCount;
            deadCount = 0;
        }
    }

    private void send() {
        int count = 5 + random.nextInt(3);
        run.operator().send(Collections.nCopies(count, Message.to(topic).body("owed")));
        waitingCount += count;
    }

    /** Returns the count. */
    private int take(int count, Consumer<Lease> settle) {
        try (Receiver receiver = run.operator().receiver(group, topic).open()) {
            for (int i = 0; i < count; i++) {
                List<Lease> leases = receiver.receive(1, HOUR, PATIENCE);
                assertThat(leases)
                        .as("%s: a message that is owed", Rule.MESSAGES_ARE_CONSERVED)
                        .hasSize(1);
                settle.accept(leases.getFirst());
            }
        }
        waitingCount -= count;
        return count;
    }

    void check(Object cause) {
        eventually(() -> {
            ServerAdmin admin = admin(run.operator());
            List<Owed> parts = admin.groups().owed(group);
            Owed owed = parts.stream().reduce(Owed.nothing(group, topic), Owed::merge);
            String rule = Rule.FIGURES_AGREE + ": " + parts + " after " + cause;
            assertThat(owed.unread()).as(rule).isEqualTo(waitingCount);
            assertThat(owed.leased() + owed.retrying()).as(rule).isEqualTo(retryingCount);
            assertThat(owed.dead()).as(rule).isEqualTo(deadCount);
            assertThat(owed.bytes()).as(rule).isPositive();
            assertThat(admin.groups().get(group).lagMessages()).as(rule).isEqualTo(owed.lag());
            assertThat(GroupDeletionPlan.of(admin, group).unconsumed()).as(rule).isEqualTo(owed.unconsumed());
        });
    }

    /** Call while a shard is unreachable. A count that lacks it must not become a plan or a deletion. */
    void checkIncomplete(TernMQ operator) {
        assertThatThrownBy(() -> GroupDeletionPlan.of(admin(operator), group))
                .as("%s: a plan without a shard", Rule.RESULTS_ARE_TRUE)
                .isInstanceOf(AdminException.class);
        assertThatThrownBy(() -> admin(operator).groups().delete(group))
                .as("%s: a deletion without a shard", Rule.MESSAGES_ARE_CONSERVED)
                .isInstanceOf(AdminException.class);
    }

    private static ServerAdmin admin(TernMQ mq) {
        return EscapingAdmin.of(EngineMQ.engineOf(mq).serverAdmin());
    }
}
