package io.ternmq.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.Message;
import io.ternmq.Producer;
import io.ternmq.ReceivedMessage;
import io.ternmq.TernMQ;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import io.ternmq.server.PatientClient;
import java.io.IOException;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An application moves from a database to a cluster while it sends and consumes. */
@Tag("soak")
class CopyUnderLoadTest {
    private static final int SENDERS = 4;

    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    private final Queue<String> handled = new ConcurrentLinkedQueue<>();
    private final AtomicInteger sequence = new AtomicInteger();
    private final ExecutorService threads = Executors.newCachedThreadPool();

    @TempDir
    private Path directory;

    /** Sends until it is closed, some messages with a short delay. Each sender has its own keys. */
    private final class Shop implements AutoCloseable {
        private final TernMQ mq;
        private final List<Future<?>> senders = new ArrayList<>();
        private volatile boolean isClosed;

        Shop(String address) {
            mq = PatientClient.open(address);
            mq.consumer("billing")
                    .on("orders", order -> handled.add(order.text()))
                    .start();
            for (int i = 0; i < SENDERS; i++) {
                String sender = "sender" + i;
                senders.add(threads.submit(() -> send(sender)));
            }
        }

        private void send(String sender) {
            Producer producer = mq.producer().timeout(Duration.ofSeconds(60)).open();
            while (!isClosed) {
                int number = sequence.incrementAndGet();
                Message order = Message.to("orders").body(Integer.toString(number));
                producer.send(
                        number % 20 == 0
                                ? order.delay(Duration.ofMillis(1 + number * 37L % 5_000))
                                : order.key(sender + "-" + number % 5));
                acknowledged.add(Integer.toString(number));
            }
        }

        void stopSending() throws ExecutionException, InterruptedException {
            isClosed = true;
            for (Future<?> sender : senders) {
                sender.get();
            }
        }

        @Override
        public void close() {
            isClosed = true;
            mq.close();
        }
    }

    @Test
    void nothingIsLostOrCopiedTwiceDespiteAKillAndALeaderChange() throws Exception {
        String from = DatabaseServer.shared(DatabaseKind.POSTGRESQL).createDatabase("moving");
        try (var cluster = new DocumentedCluster(directory, 3);
                var keyboard = new PipedOutputStream()) {
            cluster.follow("## Start a cluster");
            String to = "tern://" + cluster.nodes();
            var tern = new CommandRun();
            Future<Integer> copy;
            try (TernMQ target = PatientClient.open(to)) {
                try (var shop = new Shop(from)) {
                    await().atMost(TestNode.TIMEOUT).until(() -> acknowledged.size() > 100);
                    Process killed = fork("copy", from, to, "--follow");
                    try {
                        awaitCopied(target, 300, killed::isAlive);
                    } finally {
                        killed.destroyForcibly().waitFor();
                    }
                    var in = new PipedInputStream(keyboard);
                    copy = threads.submit(() -> tern.runWithInput(in, "copy", from, to, "--follow"));
                    awaitCopied(target, acknowledged.size() + 100, () -> !copy.isDone());
                    cluster.transferTo(2);
                    cluster.transferTo(3);
                    shop.stopSending();
                }
                keyboard.write('\n');
                assertThat(copy.get(3, TimeUnit.MINUTES))
                        .as(tern.out() + tern.err())
                        .isZero();
                assertThat(tern.out()).contains("messages", "offsets", "same");

                int handledBefore = handled.size();
                try (var shop = new Shop(to)) {
                    int sentBefore = acknowledged.size();
                    await().atMost(TestNode.TIMEOUT).until(() -> acknowledged.size() > sentBefore + 100);
                    shop.stopSending();
                    await().atMost(TestNode.TIMEOUT)
                            .until(() -> Set.copyOf(handled).containsAll(acknowledged));
                }
                assertThat(handled.size() - acknowledged.size())
                        .as("handled twice")
                        .isLessThan(handledBefore / 2);
                List<ReceivedMessage> stored = CopyCommandTest.all(target, "orders");
                assertThat(stored.stream().map(ReceivedMessage::text).sorted().toList())
                        .isEqualTo(acknowledged.stream().sorted().toList());
                assertEachKeyIsInOrderInOnePartition(stored);
            }
        } finally {
            threads.shutdownNow();
        }
    }

    private static void assertEachKeyIsInOrderInOnePartition(List<ReceivedMessage> stored) {
        stored.stream()
                .filter(order -> order.key().isPresent())
                .collect(Collectors.groupingBy(ReceivedMessage::key))
                .forEach((key, orders) -> {
                    assertThat(orders)
                            .extracting(ReceivedMessage::partition)
                            .containsOnly(orders.get(0).partition());
                    assertThat(orders.stream()
                                    .map(order -> Integer.valueOf(order.text()))
                                    .toList())
                            .isSorted();
                });
    }

    private static void awaitCopied(TernMQ target, long count, BooleanSupplier isCopying) {
        DocumentedCluster.patiently()
                .failFast(() -> !isCopying.getAsBoolean())
                .until(() -> target.admin().topic("orders").orElseThrow().messages() >= count);
    }

    private static Process fork(String... arguments) throws IOException {
        List<String> command = TestNode.Forked.java();
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }
}
