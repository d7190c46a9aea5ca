package io.ternmq.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.Message;
import io.ternmq.Subscription;
import io.ternmq.TernMQ;
import io.ternmq.TernMQBuilder;
import io.ternmq.jdbc.server.DatabaseKind;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Administration of a queue in PostgreSQL. */
class PostgresAdminTest extends AdminContract {

    @Override
    TernMQBuilder queue() {
        return DatabaseQueue.of(DatabaseKind.POSTGRESQL, "administered_");
    }

    @Test
    @SuppressWarnings("try") // the subscriptions are only closed
    void aPauseHoldsInOtherProcessesOnceItHasReturned() {
        AtomicInteger handled = new AtomicInteger();
        try (TernMQ other = queue().set("beat", "1s").open();
                Subscription _ = other.consumer(group)
                        .on(topic, message -> handled.incrementAndGet())
                        .start()) {
            mq.send(Message.to(topic).body("before"));
            await().until(() -> handled.get() == 1);

            mq.admin().pauseGroup(group);
            other.send(Message.to(topic).body("during"));

            Waits.observe(Waits.BRIEFLY.multipliedBy(5));
            assertThat(handled).hasValue(1);
            mq.admin().resumeGroup(group);
            await().until(() -> handled.get() == 2);
        }
    }
}
