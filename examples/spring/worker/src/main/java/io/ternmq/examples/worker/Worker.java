package io.ternmq.examples.worker;

import io.ternmq.ReceivedMessage;
import io.ternmq.spring.TernDeadLetterHandler;
import io.ternmq.spring.TernListener;
import io.ternmq.spring.TernRetry;
import io.ternmq.spring.TernTemplate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;

/** Packs the orders of the order service. Several workers share the load. */
@SpringBootApplication
public class Worker {

    private static final Logger LOG = LoggerFactory.getLogger(Worker.class);

    private final TernTemplate messages;

    Worker(TernTemplate messages) {
        this.messages = messages;
    }

    /**
     * The fields of an order that the worker needs.
     *
     * @param id the order id
     * @param books the number of books
     */
    public record Order(String id, int books) {}

    public static void main(String[] arguments) {
        SpringApplication.run(Worker.class, arguments);
    }

    @TernListener(topics = "orders", retry = @TernRetry(attempts = "3", delay = "1s", multiplier = "5"))
    void pack(Order order) {
        if (order.books() < 1) {
            throw new IllegalArgumentException("nothing to pack for order " + order.id());
        }
        LOG.info("Packed {} books for order {}", order.books(), order.id());
        messages.send("parcels", order.id());
    }

    @TernDeadLetterHandler
    void giveUp(ReceivedMessage order) {
        LOG.error("Cannot pack {}", order.text());
    }
}
