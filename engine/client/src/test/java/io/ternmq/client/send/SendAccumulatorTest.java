package io.ternmq.client.send;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.BusyException;
import io.ternmq.Message;
import io.ternmq.Partition;
import io.ternmq.SendReceipt;
import io.ternmq.client.message.Bodies;
import io.ternmq.client.route.NameServers;
import io.ternmq.client.route.RouteCache;
import io.ternmq.client.route.ServerClock;
import io.ternmq.client.wire.ConnectionLimits;
import io.ternmq.client.wire.ConnectionSettings;
import io.ternmq.client.wire.Connections;
import io.ternmq.client.wire.LocalBroker;
import io.ternmq.client.wire.LocalServer;
import io.ternmq.client.wire.LocalServer.Answer;
import io.ternmq.client.wire.LocalServer.Asked;
import io.ternmq.engine.OutgoingMessage;
import io.ternmq.protocol.message.BatchBody;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.protocol.remoting.StoredOffset;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;

/** The clock stands still, so no request times out. */
class SendAccumulatorTest {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int REQUESTS_MAX = 3_000;
    private static final int BATCHES_IN_FLIGHT = 4;
    private static final int COMPRESSED_FROM_BYTES = 300 * 1024;

    private final LocalServer server = new LocalServer(asked -> null);
    private final Connections connections = new Connections(
            new ConnectionSettings(
                    1,
                    new ConnectionLimits(REQUESTS_MAX, 1 << 24, ConnectionLimits.DEFAULT.frames(), 60_000, 1, 1),
                    Optional.empty(),
                    Optional.empty()),
            () -> 0);
    private final RouteCache routes = new RouteCache(
            new NameServers(connections, List.of(server.address())),
            connections,
            () -> 0,
            new ServerClock(System::currentTimeMillis),
            1_000);
    private final SendClient client =
            new SendClient(new SendContext("producers", 1_000, routes), new Bodies(COMPRESSED_FROM_BYTES), () -> 7);
    private final List<String> log = Collections.synchronizedList(new ArrayList<>());
    private Partition partition;

    @BeforeEach
    void findRoute() {
        behave(asked -> null);
        partition = routes.writable("orders").join().get(0);
    }

    @AfterEach
    void close() {
        server.close();
        connections.close();
    }

    @Test
    void sendsThatWaitTogetherShareARequestAndGetTheirOwnOffsets() {
        fillPipeline();
        List<CompletableFuture<SendReceipt>> sent = List.of(send("a"), send("b"), send("c"));

        server.answer(sends().get(0), stored(0));
        Asked batch = awaitSend(BATCHES_IN_FLIGHT);
        server.answer(batch, stored(10));

        assertThat(bodies(batch)).containsExactly("a", "b", "c");
        assertThat(batch.fields()).containsEntry("g", "7");
        assertThat(sent)
                .extracting(each -> each.join().id() + each.join().offset())
                .containsExactly("a10", "b11", "c12");
    }

    @Test
    void aLaterSendDoesNotJoinABatchAheadOfAListInSeveralPartitions() {
        var second = new Partition("orders", partition.broker(), 1);
        routes.invalidate("orders"); // whose server offers no such lists
        connections.schedule(
                Duration.ZERO,
                () -> { // so that the event loop writes nothing in between
                    client.submit(second, message("early"), (receipt, failure) -> {});
                    var _ = client.sendAcross(List.of(partition, second), List.of(message("a"), message("b")));
                    client.submit(second, message("late"), (receipt, failure) -> {});
                });

        await().atMost(PATIENCE)
                .until(() -> sends().stream().anyMatch(send -> bodies(send).contains("late")));
        assertThat(sends()).flatMap(SendAccumulatorTest::bodies).containsExactly("early", "a", "b", "late");
    }

    @Test
    void aDeduplicatedMessageGetsThePlaceOfItsOriginal() {
        fillPipeline();
        List<CompletableFuture<SendReceipt>> sent = List.of(send("a"), send("b"));

        server.answer(sends().get(0), stored(0));
        server.answer(awaitSend(BATCHES_IN_FLIGHT), Answer.ok(Map.of(StoredOffset.FIELD, "0:9,3:2")));

        assertThat(sent.get(0).join().offset()).isEqualTo(9);
        assertThat(sent.get(1).join().partition().id()).isEqualTo(3);
        assertThat(sent.get(1).join().offset()).isEqualTo(2);
    }

    @Test
    void aBatchEndsAtItsSizeLimitAndWhereCompressionChanges() {
        fillPipeline();

        // A batch that begins with a large message would not be held back.
        for (int kib : new int[] {10, 200, 100, 300, 1}) {
            var _ = send("x".repeat(kib * 1024));
        }
        client.sendOneWay(partition, message("last"));

        assertThat(bodies(awaitSend(BATCHES_IN_FLIGHT + 4))).containsExactly("last");
        assertThat(sends().subList(BATCHES_IN_FLIGHT, BATCHES_IN_FLIGHT + 4))
                .extracting(
                        each -> bodies(each).size() + (each.fields().get("f").equals("0") ? "" : " compressed"))
                .containsExactly("2", "1", "1 compressed", "1");
    }

    @Test
    void everyMessageOfABatchCountsTowardsTheLimitUntilItsOutcomeIsKnown() {
        for (Answer answer : List.of(stored(0), new Answer(ResponseCode.SYSTEM_BUSY, Map.of()), stored(0))) {
            behave(asked -> null);
            server.asked().clear();
            List<CompletableFuture<SendReceipt>> admitted =
                    IntStream.range(0, REQUESTS_MAX).mapToObj(i -> send("m")).toList();

            assertThat(admitted).noneMatch(CompletableFuture::isDone);
            assertThat(send("one too many"))
                    .failsWithin(Duration.ZERO)
                    .withThrowableOfType(ExecutionException.class)
                    .withCauseInstanceOf(BusyException.class);

            behave(asked -> answer);
            await().atMost(PATIENCE).until(() -> {
                sends().forEach(earlier -> server.answer(earlier, answer)); // a second response is ignored
                return admitted.stream().allMatch(CompletableFuture::isDone);
            });
            assertThat(admitted).allMatch(each -> each.isCompletedExceptionally() == (answer.code() != 0));
        }
    }

    @RepeatedTest(30)
    void eachThreadsMessagesAreStoredInOrderHoweverTheyAreSent() {
        behave(asked -> {
            int offset = log.size();
            log.addAll(bodies(asked));
            return asked.oneWay() ? null : stored(offset);
        });

        List<CompletableFuture<List<String>>> senders = IntStream.range(0, 4)
                .mapToObj(thread ->
                        CompletableFuture.supplyAsync(() -> sendMixed(thread), task -> new Thread(task).start()))
                .toList();

        senders.forEach(sender -> assertThat(sender).succeedsWithin(PATIENCE));
        for (int thread = 0; thread < senders.size(); thread++) {
            String prefix = thread + ":";
            assertThat(log.stream().filter(text -> text.startsWith(prefix)).toList())
                    .isEqualTo(senders.get(thread).join());
        }
    }

    private List<String> sendMixed(int thread) {
        var random = new Random(thread);
        List<String> texts = new ArrayList<>();
        List<CompletableFuture<SendReceipt>> receipts = new ArrayList<>();
        for (int i = 0; i < 700; i++) {
            String text = thread + ":" + i;
            texts.add(text);
            switch (random.nextInt(30)) {
                case 0 -> client.sendOneWay(partition, message(text));
                case 1 ->
                    receipts.add(client.send(partition, List.of(message(text))).thenApply(all -> all.get(0)));
                case 2 -> receipts.add(client.send(partition, message(text), Map.of("TTL", "1")));
                case 3 -> receipts.add(client.send(partition, message(text)));
                default -> receipts.add(send(text));
            }
        }
        texts.add(thread + ":end");
        receipts.add(send(thread + ":end"));
        for (CompletableFuture<SendReceipt> receipt : receipts) {
            assertThat(receipt.join().id())
                    .isEqualTo(log.get((int) receipt.join().offset()));
        }
        return texts;
    }

    /** Leaves so many requests without a response that the next batch is held back. */
    private void fillPipeline() {
        for (int i = 0; i < BATCHES_IN_FLIGHT; i++) {
            var _ = send("first");
            assertThat(awaitSend(i).code()).isEqualTo(RequestCode.SEND_MESSAGE_V2);
        }
    }

    private void behave(LocalServer.Behaviour behaviour) {
        server.behave(LocalBroker.routes(Map.of("a", server.address()), behaviour));
    }

    private CompletableFuture<SendReceipt> send(String text) {
        var result = new CompletableFuture<SendReceipt>();
        client.submit(partition, message(text), (receipt, failure) -> {
            var _ = failure == null ? result.complete(receipt) : result.completeExceptionally(failure);
        });
        return result;
    }

    private static OutgoingMessage message(String text) {
        String id = text.substring(0, Math.min(text.length(), 32));
        return new OutgoingMessage(id, Message.to("orders"), text.getBytes(UTF_8));
    }

    private static Answer stored(long offset) {
        return Answer.ok(Map.of("queueId", "0", "queueOffset", Long.toString(offset)));
    }

    private List<Asked> sends() {
        return server.asked().stream()
                .filter(asked -> asked.code() != RequestCode.GET_ROUTEINFO_BY_TOPIC)
                .toList();
    }

    private Asked awaitSend(int number) {
        return await().atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(5))
                .until(this::sends, sends -> sends.size() > number)
                .get(number);
    }

    private static List<String> bodies(Asked send) {
        if (send.code() != RequestCode.SEND_BATCH_MESSAGE) {
            return List.of(new String(send.body(), UTF_8));
        }
        List<String> bodies = new ArrayList<>();
        BatchBody batch = new BatchBody().wrap(new UnsafeBuffer(send.body()), 0, send.body().length);
        while (batch.next()) {
            bodies.add(new String(send.body(), batch.bodyIndex(), batch.bodyLength(), UTF_8));
        }
        return Collections.unmodifiableList(bodies);
    }
}
