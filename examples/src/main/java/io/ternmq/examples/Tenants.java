package io.ternmq.examples;

import io.ternmq.Message;
import io.ternmq.ReceivedMessage;
import io.ternmq.TernMQ;
import java.util.Collections;
import java.util.concurrent.CountDownLatch;

/** Shows fair keys: a small tenant's job does not wait for the backlog of a large one. */
public final class Tenants {
    private static final int BACKLOG = 1_000;

    private final CountDownLatch unfinished = new CountDownLatch(BACKLOG + 1);

    private Tenants() {}

    /**
     * Runs the example.
     *
     * @param arguments the queue's address; {@code mem:} by default
     * @throws InterruptedException if interrupted while waiting
     */
    public static void main(String[] arguments) throws InterruptedException {
        try (TernMQ mq = TernMQ.open(arguments.length == 0 ? "mem:" : arguments[0])) {
            new Tenants().run(mq);
        }
    }

    private void run(TernMQ mq) throws InterruptedException {
        mq.admin().putTopic("pages", 1);
        Message page = Message.to("pages").property("tenant", "acme").body("catalogue");
        mq.send(Collections.nCopies(BACKLOG, page));
        mq.send(Message.to("pages").property("tenant", "bob").body("invoice"));

        mq.admin().configureGroup("render", group -> group.fairBy("tenant").concurrencyPerKey(4));
        mq.consumer("render").on("pages", this::render).start();
        unfinished.await();
    }

    private void render(ReceivedMessage page) {
        if (page.text().equals("invoice")) {
            System.out.println("bob's invoice overtook " + (unfinished.getCount() - 1) + " pages of acme");
        }
        unfinished.countDown();
    }
}
