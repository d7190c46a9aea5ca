package io.ternmq.examples;

import io.ternmq.Message;
import io.ternmq.ReceivedMessage;
import io.ternmq.TernMQ;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;

/** Sends an order with a one-second delay and waits until it is billed. */
public final class Orders {

    private static final String ADDRESS = "file:./example-data";

    private final CountDownLatch billed = new CountDownLatch(1);

    private Orders() {}

    /**
     * Runs the example.
     *
     * @param arguments the queue's address; {@code file:./example-data} by default
     * @throws InterruptedException if interrupted while waiting
     */
    public static void main(String[] arguments) throws InterruptedException {
        new Orders().run(arguments.length == 0 ? ADDRESS : arguments[0]);
    }

    private void run(String address) throws InterruptedException {
        try (TernMQ mq = TernMQ.open(address)) { // or tern://host:9876, or mem:
            mq.consumer("billing").on("orders", order -> charge(order)).start();
            mq.send(Message.to("orders").key("42").tag("paid").body("two books").delay(Duration.ofSeconds(1)));
            billed.await();
        }
    }

    private void charge(ReceivedMessage order) {
        System.out.println("charged " + order.key().orElse("?") + ": " + order.text());
        billed.countDown();
    }
}
