package io.ternmq.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.Message;
import io.ternmq.MessageSelection;
import io.ternmq.ReceivedMessage;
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
        String order = "paid";
        place(mq, order);
        place(mq, "unpaid");
        mq.consumer("expiry")
                .on("timeouts", due -> cancelUnlessPaid(due.text()))
                .start();

        mq.cancel("timeouts", order); // when the order is paid
        clock.advance(Duration.ofMinutes(30));

        await().atMost(PATIENCE).untilAsserted(() -> assertThat(events).containsExactly("due unpaid"));
    }

    @Test
    void editsEverySecondAreIndexedEveryTenSeconds(TernMQ mq, TestClock clock) {
        String document = "doc-42";
        for (int second = 0; second < 20; second++) {
            mq.send(Message.to("reindex")
                    .replacing(document)
                    .body(document)
                    .delay(Duration.ofSeconds(2))
                    .atMost(Duration.ofSeconds(10)));
            clock.advance(Duration.ofSeconds(1));
        }

        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(mq.admin().messages("reindex").browse(MessageSelection.ALL))
                        .hasSize(2));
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

    private static void place(TernMQ mq, String order) {
        mq.send(Message.to("timeouts").replacing(order).body(order).delay(Duration.ofMinutes(30)));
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
