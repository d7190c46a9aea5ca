package io.ternmq.tests.console;

import io.ternmq.Filter;
import io.ternmq.Message;
import io.ternmq.ReceivedMessage;
import io.ternmq.Retry;
import io.ternmq.SendReceipt;
import io.ternmq.Subscription;
import io.ternmq.TernMQ;
import io.ternmq.Transaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;

/** A shop whose programs use the queue: orders are packed, mails fail now and then, and billing has stopped. */
final class Shop implements AutoCloseable {
    private static final List<String> REGIONS = List.of("north", "south", "east");
    private static final List<String> REASONS = List.of(
            "connection refused by smtp.internal:587",
            "connection refused by smtp.internal:587",
            "no address: customer 5512");
    private static final int MAILS_THAT_FAIL = 7;

    private final Console console;
    private final TernMQ mq;
    private final Random random = new Random(7);
    private final Transaction undecided;
    private final List<Subscription> running = new ArrayList<>();
    private int sold;

    Shop(Console console) {
        this.console = console;
        mq = console.connect();
        mq.admin().putTopic("orders", 8);
        mq.admin().putTopic("payments", 4);
        mq.admin().putTopic("mail", 4);
        running.add(mq.consumer("warehouse").on("orders", order -> {}).start());
        running.add(mq.consumer("ledger").on("payments", payment -> {}).start());
        undecided =
                mq.prepare(Message.to("payments").key("order-88001").body("{\"order\":88001,\"total\":\"129.00\"}"));
    }

    /** Sells so much, each with an order, and every other one with a payment; returns once all is stored. */
    void sell(int count) {
        List<CompletableFuture<SendReceipt>> sent = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            int order = 88_000 + sold++;
            String key = "order-" + order;
            String total = (5 + random.nextInt(200)) + ".00";
            int books = 1 + random.nextInt(4);
            sent.add(mq.sendAsync(Message.to("orders")
                    .key(key)
                    .tag(random.nextInt(4) == 0 ? "open" : "paid")
                    .property("region", REGIONS.get(random.nextInt(REGIONS.size())))
                    .body("{\"order\":" + order + ",\"books\":" + books + ",\"total\":\"" + total + "\"}")));
            if (i % 2 == 0) {
                String payment = "{\"order\":" + order + ",\"total\":\"" + total + "\"}";
                sent.add(mq.sendAsync(Message.to("payments").key(key).body(payment)));
            }
        }
        sent.forEach(CompletableFuture::join);
    }

    /** Billing handles an order and is stopped; whatever is sold later waits for it. */
    void stopBilling() throws InterruptedException {
        CountDownLatch billed = new CountDownLatch(1);
        var billing =
                mq.consumer("billing").on("orders", order -> billed.countDown()).start();
        mq.send(Message.to("orders").key("order-1").tag("paid").body("{\"order\":1,\"books\":1,\"total\":\"9.00\"}"));
        billed.await();
        billing.close();
    }

    /** Sends mails that cannot be delivered, and waits until each was tried as often as it may. */
    void failToMail() throws InterruptedException {
        CountDownLatch dead = new CountDownLatch(MAILS_THAT_FAIL);
        running.add(mq.consumer("mailer")
                .retry(Retry.every(Duration.ofMillis(10)).attempts(3))
                .on("mail", this::mail)
                .start());
        running.add(mq.consumer("post-office")
                .on(mq.admin().deadLetterTopic("mailer"), Filter.all(), letter -> dead.countDown())
                .start());
        for (int i = 0; i < MAILS_THAT_FAIL; i++) {
            int order = 88_100 + i;
            mq.send(Message.to("mail")
                    .key("order-" + order)
                    .property("reason", REASONS.get(i % REASONS.size()))
                    .body("{\"to\":\"a.customer@example.com\",\"template\":\"order-paid\",\"order\":" + order + "}"));
        }
        dead.await();
    }

    private void mail(ReceivedMessage mail) {
        mail.property("reason").ifPresent(reason -> {
            throw new IllegalStateException(reason);
        });
    }

    /** Reminds customers later. */
    void remindLater(int count) {
        for (int i = 0; i < count; i++) {
            mq.send(Message.to("mail")
                    .key("order-" + (88_200 + i))
                    .delay(Duration.ofMinutes(40L + 25L * i))
                    .body("{\"template\":\"please-pay\",\"order\":" + (88_200 + i) + "}"));
        }
    }

    /** The queue, for what only one test needs. */
    TernMQ mq() {
        return mq;
    }

    @Override
    public void close() {
        running.forEach(Subscription::close);
        undecided.close();
        console.disconnect(mq);
    }
}
