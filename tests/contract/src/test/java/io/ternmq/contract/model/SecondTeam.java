package io.ternmq.contract.model;

import static io.ternmq.contract.Waits.PATIENCE;
import static io.ternmq.contract.Waits.eventually;
import static io.ternmq.contract.Waits.observe;
import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.Lease;
import io.ternmq.Message;
import io.ternmq.Producer;
import io.ternmq.Receiver;
import io.ternmq.TernMQ;
import io.ternmq.contract.EngineFeature;
import io.ternmq.contract.Target;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/** A team with a topic and a user of its own, which relies on the server's retention. Nothing may stop it. */
final class SecondTeam extends Part {

    private final String topic = User.PAYROLL.prefix() + '-' + target.name;

    SecondTeam(Run run) {
        super(run);
    }

    private void asPayroll(Consumer<TernMQ> work) {
        Target.Instance own = target.has(EngineFeature.SHARING) ? run.open(User.PAYROLL) : null;
        work.accept(own == null ? run.operator() : own.mq);
        if (own != null) {
            own.close();
        }
    }

    void work() {
        run.admin().putTopic(topic, 1);
        asPayroll(mq -> {
            Producer producer = mq.producer().timeout(PATIENCE).open();
            try (Receiver receiver = mq.receiver(topic, topic).open()) {
                producer.send(Message.to(topic).body("salary"));
                eventually(() -> {
                    List<Lease> leases = receiver.receive(32, Duration.ofMinutes(1), Duration.ofSeconds(1));
                    assertThat(leases)
                            .as("%s: the second team's messages", Rule.THE_HEALTHY_GO_ON)
                            .isNotEmpty();
                    leases.forEach(Lease::ack);
                });
            }
        });
    }

    /** Sends until retention has deleted the first of these messages, and so has moved whatever must stay. */
    void outliveRetention() {
        String topic = this.topic + "-log"; // without a group, which would hold it
        run.admin().putTopic(topic, 1);
        asPayroll(mq -> {
            Producer producer = mq.producer().timeout(PATIENCE).open();
            String first = producer.send(Message.to(topic).body("first")).id();
            byte[] body = new byte[300_000];
            random.nextBytes(body);
            eventually(() -> {
                producer.send(Message.to(topic).body(body));
                observe(Duration.ofMillis(300));
                assertThat(run.admin().messages(topic).find(first))
                        .as("%s: the second team's expired message", Rule.THE_HEALTHY_GO_ON)
                        .isEmpty();
            });
        });
    }
}
