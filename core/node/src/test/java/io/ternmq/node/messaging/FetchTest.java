package io.ternmq.node.messaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ternmq.protocol.message.BatchedRecords;
import io.ternmq.protocol.receive.OffsetReadResult;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.shard.catalog.TopicConfig;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class FetchTest {
    private static final int SHARDS = 2;
    private static final int PARTITIONS = 3;
    private static final int UNLIMITED = Integer.MAX_VALUE;

    private static MessagingFixture open(boolean isRemote) {
        var node = new MessagingFixture(SHARDS, isRemote);
        node.topic(TopicConfig.of("orders", PARTITIONS));
        return node;
    }

    /** Alternates between the shards. */
    private static Fetch.Position position(int i, long offset, int bytesMax) {
        return new Fetch.Position(i % SHARDS, "orders", i / SHARDS, offset, bytesMax);
    }

    private static List<Fetch.Position> beginnings() {
        return IntStream.range(0, SHARDS * PARTITIONS)
                .mapToObj(i -> position(i, 0, UNLIMITED))
                .toList();
    }

    private static void send(MessagingFixture node, int i, String... bodies) {
        List<Outgoing> messages = Stream.of(bodies)
                .map(body -> new Outgoing(body.getBytes(StandardCharsets.UTF_8), Map.of(), 0, 1))
                .toList();
        var send = new Send(Profile.HTTP, "orders", MessagingFixture.brokerName(i % SHARDS), i / SHARDS, messages);
        node.<Sent>run((messaging, caller, callback) -> messaging.send(caller, send, callback))
                .join();
    }

    private static CompletableFuture<Fetched> fetch(
            MessagingFixture node, List<Fetch.Position> positions, int bytesMax, long waitMs) {
        return node.run((messaging, caller, callback) -> {
            var _ = messaging.fetch(caller, new Fetch(Profile.GRPC, "billing", positions, bytesMax, waitMs), callback);
        });
    }

    private static List<String> bodies(Fetched.Part part) {
        List<String> bodies = new ArrayList<>();
        for (var records = new BatchedRecords(part.records()); records.next(); ) {
            bodies.add(records.buffer().getStringWithoutLengthUtf8(records.bodyIndex(), records.bodyLength()));
        }
        return bodies;
    }

    private static void awaitWatches(MessagingFixture node, int shard, int count) {
        await().until(() -> node.brokers.get(shard).stats().waitingConsumers() == count);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theByteLimitSkipsNoRecord(boolean isRemote) {
        var random = new Random(52);
        try (var node = open(isRemote)) {
            Map<Integer, List<String>> sent = new HashMap<>();
            for (int n = 0; n < 120; n += 4) { // several in one send, so that the limit also ends inside a batch
                int i = random.nextInt(SHARDS * PARTITIONS);
                String[] bodies = IntStream.range(n, n + 4)
                        .mapToObj(id -> id + "x".repeat(random.nextInt(10) == 0 ? 3_000 : random.nextInt(300)))
                        .toArray(String[]::new);
                send(node, i, bodies);
                sent.computeIfAbsent(i, missing -> new ArrayList<>()).addAll(List.of(bodies));
            }

            Map<Integer, List<String>> read = new HashMap<>();
            long[] offsets = new long[SHARDS * PARTITIONS];
            for (int count = 0; count < 120; ) {
                int bytesMax = 1 + random.nextInt(4_000);
                List<Fetch.Position> positions = IntStream.range(0, offsets.length)
                        .mapToObj(i -> position(i, offsets[i], 1 + random.nextInt(1_500)))
                        .toList();
                List<Fetched.Part> parts =
                        fetch(node, positions, bytesMax, 0).join().parts();

                int records =
                        parts.stream().mapToInt(part -> bodies(part).size()).sum();
                assertThat(records).as("a fetch makes progress").isPositive();
                assertThat(parts.stream()
                                .mapToInt(part -> part.records().remaining())
                                .sum())
                        .isLessThanOrEqualTo(records == 1 ? UNLIMITED : bytesMax);
                for (int i = 0; i < offsets.length; i++) {
                    Fetched.Part part = parts.get(i);
                    assertThat(part.records().remaining())
                            .isLessThanOrEqualTo(
                                    bodies(part).size() == 1
                                            ? UNLIMITED
                                            : positions.get(i).bytesMax());
                    for (var entry = new BatchedRecords(part.records()); entry.next(); ) {
                        assertThat(entry.offset()).isEqualTo(offsets[i]++);
                    }
                    assertThat(part.result().nextOffset()).isEqualTo(offsets[i]);
                    read.computeIfAbsent(i, missing -> new ArrayList<>()).addAll(bodies(part));
                }
                count += records;
            }

            assertThat(read).isEqualTo(sent);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void oneLongPollPerShardEndsWithAMessageInAnyPartition(boolean isRemote) {
        try (var node = open(isRemote)) {
            CompletableFuture<Fetched> waiting = fetch(node, beginnings(), UNLIMITED, 60_000);
            awaitWatches(node, 0, 1);
            awaitWatches(node, 1, 1);

            send(node, 5, "last");

            assertThat(waiting.join().parts())
                    .map(FetchTest::bodies)
                    .containsExactly(List.of(), List.of(), List.of(), List.of(), List.of(), List.of("last"));
            awaitWatches(node, 1, 0);
        }
    }

    @Test
    void aFetchWithoutMessagesEndsAtItsDeadline() {
        try (var node = open(true)) {
            CompletableFuture<Fetched> waiting = fetch(node, beginnings(), UNLIMITED, 50);

            await().until(() -> node.nodeTimeMs.addAndGet(50) > 0 && waiting.isDone());

            assertThat(waiting.join().parts())
                    .extracting(Fetched.Part::result)
                    .usingRecursiveFieldByFieldElementComparatorIgnoringFields("queueNo", "epochs")
                    .containsOnly(new OffsetReadResult(OffsetReadResult.Kind.NOTHING, 0, 0, 0));
        }
    }

    @Test
    void aPartitionThatCannotBeReadDoesNotHoldUpTheOthers() {
        try (var node = open(true)) {
            send(node, 0, "first");
            node.cutOff(1);
            List<Fetch.Position> positions = List.of(
                    position(1, 7, UNLIMITED),
                    new Fetch.Position(0, "missing", 0, 0, UNLIMITED),
                    position(2, 9, UNLIMITED),
                    position(0, 0, UNLIMITED));

            List<Fetched.Part> parts =
                    fetch(node, positions, UNLIMITED, 60_000).join().parts();

            assertThat(parts)
                    .extracting(Fetched.Part::error)
                    .containsExactly(ErrorCode.STOPPED, ErrorCode.UNKNOWN_TOPIC, null, null);
            assertThat(parts.get(0).result().nextOffset()).isEqualTo(7);
            assertThat(parts.get(2).result().kind()).isEqualTo(OffsetReadResult.Kind.OUT_OF_RANGE);
            assertThat(bodies(parts.get(3))).containsExactly("first");
        }
    }

    @Test
    void theNumberOfPartitionsIsLimited() {
        try (var node = open(false)) {
            List<Fetch.Position> most = Collections.nCopies(Fetch.POSITIONS_MAX, position(0, 0, 1));
            assertThat(fetch(node, most, 1, 0).join().parts()).hasSameSizeAs(most);

            List<Fetch.Position> tooMany = Collections.nCopies(Fetch.POSITIONS_MAX + 1, position(0, 0, 1));
            assertThatThrownBy(fetch(node, tooMany, 1, 0)::join)
                    .hasRootCauseMessage("partitions: 4097 (expected: 1..4096)");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aGroupsOffsetIsCommittedAndFetchedThroughAnyNode(boolean isRemote) {
        try (var node = open(isRemote)) {
            send(node, 1, "first");
            assertThat(committed(node, 1)).isEqualTo(Messaging.NONE);

            node.<Long>run((messaging, caller, callback) ->
                            messaging.commit(caller, messaging.router.shard(1), "billing", "orders", 0, 1, callback))
                    .join();

            assertThat(committed(node, 1)).isEqualTo(1);
            assertThat(committed(node, 0)).isEqualTo(Messaging.NONE);
        }
    }

    private static long committed(MessagingFixture node, int shard) {
        return node.<Long>run((messaging, caller, callback) ->
                        messaging.committed(caller, messaging.router.shard(shard), "billing", "orders", 0, callback))
                .join();
    }
}
