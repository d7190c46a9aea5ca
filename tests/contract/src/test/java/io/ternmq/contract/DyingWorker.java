package io.ternmq.contract;

import static org.awaitility.Awaitility.await;

import io.ternmq.ConsumerBuilder;
import io.ternmq.ReceivedMessage;
import io.ternmq.Retry;
import io.ternmq.TernMQ;
import io.ternmq.TernMQBuilder;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** A consumer that a message kills, while it is handling others of the same topic and of another one. */
final class DyingWorker {

    static final int KILLED = 137;
    static final int ATTEMPTS = 2;

    private DyingWorker() {}

    static TernMQ open(String address, String group) {
        TernMQBuilder builder = TernMQ.at(address);
        if (address.startsWith("jdbc:")) {
            builder.set("beat", "1s").set("prefix", group + "_");
        } else if (address.startsWith("tern:")) {
            builder.set("request.timeout", "30s");
        }
        return PatientSends.of(builder.open());
    }

    /** @param arguments the address, and the group. The consumer sets the limit unless the group's name is "group" */
    public static void main(String[] arguments) {
        String group = arguments[1];
        try (TernMQ mq = open(arguments[0], group)) {
            ConsumerBuilder consumer = mq.consumer(group)
                    .invisible(Duration.ofSeconds(10))
                    .on(group + "-a", DyingWorker::handle)
                    .on(group + "-b", DyingWorker::handle);
            if (!group.equals("group")) {
                consumer.retry(Retry.every(Duration.ofSeconds(1)).attempts(ATTEMPTS));
            }
            consumer.start();
            await().atMost(Duration.ofMinutes(4))
                    .pollInterval(Duration.ofMillis(500))
                    .until(() -> mq.admin().deadLetters(group).unresolved() > 0
                            && mq.admin().lag(group, group + "-a").messages() == 0
                            && mq.admin().lag(group, group + "-b").messages() == 0);
        }
    }

    /** The other messages take longer, so none that runs beside the poison finishes. */
    private static void handle(ReceivedMessage message) throws InterruptedException {
        boolean isPoison = message.text().equals("poison");
        var _ = new CountDownLatch(1).await(isPoison ? 300 : 600, TimeUnit.MILLISECONDS);
        System.out.println("handled " + message.text() + " in attempt " + message.attempt());
        if (isPoison) {
            Runtime.getRuntime().halt(KILLED);
        }
    }
}
