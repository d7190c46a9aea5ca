package io.ternmq.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.Message;
import io.ternmq.RetryLaterException;
import io.ternmq.Subscription;
import io.ternmq.TernMQ;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What consumers depend on is down for a minute by the server's clock, and each message fails. The server has the heap of its start script. */
@Tag("soak")
class OutageTest {
    private static final int BACKLOG = 20_000;
    private static final int TOPICS = 5;
    private static final int AT_ONCE = 1_000;
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Duration RETRY = Duration.ofSeconds(20);

    @TempDir
    private Path folder;

    private final AtomicBoolean isDown = new AtomicBoolean(true);
    private final AtomicIntegerArray isBilled = new AtomicIntegerArray(BACKLOG);
    private final AtomicInteger billedCount = new AtomicInteger();
    private final AtomicInteger failedCount = new AtomicInteger();
    private Process server;
    private PrintStream clock;
    private String address;

    @BeforeEach
    void start() throws IOException {
        server = new ProcessBuilder(ChildJvm.command(
                        "128m",
                        ChildJvm.CLASS_PATH,
                        HurriedServer.class.getName(),
                        folder.resolve("data").toString()))
                .redirectError(folder.resolve("log").toFile())
                .start();
        clock = new PrintStream(server.getOutputStream(), true, StandardCharsets.US_ASCII);
        address = "tern://127.0.0.1:"
                + server.inputReader(StandardCharsets.US_ASCII).readLine();
    }

    @AfterEach
    void stop() throws InterruptedException {
        clock.close();
        assertThat(server.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void aServerHoldsThroughAnOutageOfItsConsumersAndLosesNothing() {
        try (TernMQ mq = PatientClient.open(address)) {
            store(mq);
            try (Subscription billing = subscribe(mq)) {
                await().atMost(PATIENCE).until(() -> failedCount.get() >= BACKLOG);
                othersNoticeNothing(mq);
                for (int seconds = 20; seconds <= 60; seconds += 20) {
                    int before = failedCount.get();
                    clock.println(seconds * 1_000);
                    await().atMost(PATIENCE).until(() -> failedCount.get() >= before + AT_ONCE);
                }
                isDown.set(false);
                clock.println(90_000);
                await().atMost(PATIENCE).until(() -> billedCount.get() == BACKLOG);
                assertThat(billing.group()).isEqualTo("billing");
            }
        }
        assertThat(server.isAlive()).isTrue();
    }

    private void bill(int number) {
        if (isDown.get()) {
            failedCount.incrementAndGet();
            throw new RetryLaterException(RETRY);
        }
        if (isBilled.getAndSet(number, 1) == 0) {
            billedCount.incrementAndGet();
        }
    }

    private static void othersNoticeNothing(TernMQ mq) {
        var producer = mq.producer().timeout(PATIENCE).open();
        AtomicInteger received = new AtomicInteger();
        try (Subscription other = mq.consumer("shipping")
                .on("parcels", parcel -> received.incrementAndGet())
                .start()) {
            for (int i = 0; i < 100; i++) {
                producer.send(Message.to("parcels").body("p" + i));
            }
            await().atMost(PATIENCE).until(() -> received.get() == 100);
            assertThat(other.group()).isEqualTo("shipping");
        }
    }

    private Subscription subscribe(TernMQ mq) {
        var consumer = mq.consumer("billing").concurrency(64);
        for (int topic = 0; topic < TOPICS; topic++) {
            consumer.on("orders-" + topic, order -> bill(Integer.parseInt(order.text())));
        }
        return consumer.start();
    }

    private static void store(TernMQ mq) {
        var producer = mq.producer().timeout(PATIENCE).open();
        List<Message> some = new ArrayList<>(AT_ONCE);
        for (int number = 0; number < BACKLOG; number++) {
            some.add(Message.to("orders-" + number / AT_ONCE % TOPICS).body(Integer.toString(number)));
            if (some.size() == AT_ONCE) {
                producer.send(some);
                some.clear();
            }
        }
    }
}
