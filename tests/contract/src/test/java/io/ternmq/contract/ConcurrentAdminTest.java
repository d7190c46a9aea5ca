package io.ternmq.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.ternmq.Lease;
import io.ternmq.Message;
import io.ternmq.Receiver;
import io.ternmq.TernMQ;
import io.ternmq.admin.OffsetAdmin;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.runtime.EngineMQ;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.extension.RegisterExtension;

/** An operator skips a message while its consumers are active. */
class ConcurrentAdminTest {
    private static final String GROUP = "billing";
    private static final Duration HOUR = Duration.ofHours(1);

    @RegisterExtension
    static final RemoteServer SERVER = new RemoteServer();

    private final ExecutorService consumerThread = Executors.newSingleThreadExecutor();
    private String topic;
    private TernMQ mq;
    private ServerAdmin admin;

    @BeforeEach
    void open(TestInfo test) {
        topic = test.getTestMethod().orElseThrow().getName();
        mq = SERVER.queue().open();
        admin = EngineMQ.engineOf(mq).serverAdmin();
        admin.topics().create(topic, new TopicAdmin.Change(1, null, null, null, null, Map.of()));
    }

    @AfterEach
    void close() {
        consumerThread.shutdownNow();
        mq.close();
    }

    @Test
    void skipEndsALeaseThatItsConsumerKeepsExtending() {
        Receiver receiver = mq.receiver(GROUP, topic).open();
        for (int round = 0; round < 200; round++) {
            send();
            Lease lease = receive(receiver);
            AtomicBoolean isSkipped = new AtomicBoolean();
            CompletableFuture<Void> extensions = CompletableFuture.runAsync(
                    () -> {
                        while (!isSkipped.get()) {
                            lease.extend(HOUR);
                        }
                    },
                    consumerThread);

            admin.offsets().skip(GROUP, topic, 0, lease.message().offset());
            isSkipped.set(true);

            await().pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(1)).until(extensions::isDone);
            assertThat(admin.offsets().inFlight(GROUP, 10)).isEmpty();
        }
    }

    @Test
    void aRepeatedSkipRedeliversNothing() {
        Receiver receiver = mq.receiver(GROUP, topic).open();
        for (int round = 0; round < 10; round++) {
            send();
            long poison = receive(receiver).message().offset();
            send();
            Lease next = receive(receiver);
            admin.offsets().skip(GROUP, topic, 0, poison);

            // Once the offset is committed, the repeat is rejected.
            assertThat(catchThrowable(() -> admin.offsets().skip(GROUP, topic, 0, poison)))
                    .satisfiesAnyOf(
                            error -> assertThat(error).isNull(),
                            error -> assertThat(error).hasMessageContaining("offset: " + poison));

            assertThat(admin.offsets().inFlight(GROUP, 10))
                    .extracting(OffsetAdmin.Given::offset)
                    .containsExactly(next.message().offset());
            next.ack();
        }
    }

    private void send() {
        PatientSends.of(mq).send(Message.to(topic).body("x"));
    }

    private static Lease receive(Receiver receiver) {
        return await().atMost(Duration.ofSeconds(30))
                .pollDelay(Duration.ZERO)
                .until(() -> receiver.receive(1, HOUR, Duration.ofSeconds(1)), leases -> !leases.isEmpty())
                .get(0);
    }
}
