package io.ternmq.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.Message;
import io.ternmq.ReceivedMessage;
import io.ternmq.SendReceipt;
import io.ternmq.TernMQ;
import io.ternmq.junit.TestClock;
import io.ternmq.junit.WithTernMQ;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** The code of docs/learn/recipes.md that no other example has. */
@WithTernMQ
class RecipesTest {

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final List<String> events = new CopyOnWriteArrayList<>();

    @Test
    void onlyTheUnpaidOrderTimesOut(TernMQ mq, TestClock clock) {
        String handle = place(mq, "paid");
        String unused = place(mq, "unpaid");
        mq.consumer("expiry")
                .on("timeouts", due -> cancelUnlessPaid(due.text()))
                .start();

        mq.recall("timeouts", handle); // when the order is paid
        clock.advance(Duration.ofMinutes(30));

        await().atMost(PATIENCE).untilAsserted(() -> assertThat(events).containsExactly("due unpaid"));
    }

    @Test
    void theCanaryGetsOnlyItsLane(TernMQ mq) {
        mq.admin().putTopic("orders", 1);
        mq.consumer("billing").on("orders", this::charge).start();
        mq.consumer("billing").lane("v2").on("orders", this::chargeV2).start();
        mq.send(Message.to("orders").lane("v2").body("42"));
        mq.send(Message.to("orders").body("43"));

        await().atMost(PATIENCE).untilAsserted(() -> assertThat(events).containsExactlyInAnyOrder("v2 42", "v1 43"));
    }

    private static String place(TernMQ mq, String order) {
        SendReceipt timeout = mq.send(Message.to("timeouts").body(order).delay(Duration.ofMinutes(30)));
        return timeout.recallHandle().orElseThrow(); // store it with the order
    }

    private void cancelUnlessPaid(String order) {
        events.add("due " + order);
    }

    private void charge(ReceivedMessage order) {
        events.add("v1 " + order.text());
    }

    private void chargeV2(ReceivedMessage order) {
        events.add("v2 " + order.text());
    }
}
