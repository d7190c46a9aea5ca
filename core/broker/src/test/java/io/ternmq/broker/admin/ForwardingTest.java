package io.ternmq.broker.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.admin.Page;
import io.ternmq.admin.common.DiscardReason;
import io.ternmq.broker.forward.Forwarder;
import io.ternmq.broker.send.ProduceOptions;
import io.ternmq.log.ReadLimits;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.TagFilter;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.partition.PartitionMap;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.shard.catalog.Partitioner;
import io.ternmq.shard.command.ShardCountChanges;
import io.ternmq.shard.copy.ForwardQueues;
import io.ternmq.shard.copy.ForwardedBatch;
import io.ternmq.shard.copy.ForwardedBatch.ForwardResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.agrona.concurrent.SystemEpochClock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The first of two real shards sends to a topic that is in the second, over a faulty link. */
class ForwardingTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    @TempDir
    private Path folder;

    private final List<String> sent = new ArrayList<>();
    private final List<ForwardedBatch> batches = new CopyOnWriteArrayList<>();
    private final Queue<Fault> faults = new ConcurrentLinkedQueue<>();
    private OpenShard first;
    private OpenShard second;

    enum Fault {
        LOST_REQUEST,
        LOST_RESPONSE,
        NO_RESPONSE
    }

    @BeforeEach
    void createTopic() {
        open("first", "second");
        first.run(admin -> admin.shard().change(decision -> ShardCountChanges.set(decision, 2)));
        create();
    }

    private void open(String firstFolder, String secondFolder) {
        first = new OpenShard(folder.resolve(firstFolder), 0);
        second = new OpenShard(folder.resolve(secondFolder), 1);
        first.join(second);
    }

    private void create() {
        first.run(admin -> admin.topics().createWithMap("orders", 1, "[1]"));
        replicate();
    }

    @AfterEach
    void close() {
        second.close();
        first.close();
    }

    @Test
    void lostAndRepeatedBatchesAreStoredOnce() {
        faults.addAll(List.of(Fault.LOST_REQUEST, Fault.LOST_RESPONSE));
        send(300);
        forwardAll();
        batches.forEach(batch -> deliver(1, batch));

        assertThat(stored(second)).isEqualTo(sent);
    }

    @Test
    void aNewLeaderDoesNotRepeatWhatArrivedWithoutAResponse() {
        faults.add(Fault.NO_RESPONSE);
        send(3);
        try (Forwarder forwarder = forwarder(first, 0)) {
            forwarder.start();
            await().atMost(PATIENCE).until(() -> stored(second).size() == 3);
        }
        first.restart();
        second.restart();
        send(2);
        forwardAll();

        assertThat(stored(second)).isEqualTo(sent);
    }

    @ParameterizedTest
    @ValueSource(strings = {"first", "second"})
    void nothingIsLostIfOneShardReturnsToAnEarlierState(String restored) throws IOException {
        send(2);
        forwardAll();
        close();
        Path original = folder.resolve(restored);
        try (Stream<Path> files = Files.walk(original)) {
            for (Path file : files.toList()) {
                Files.copy(file, folder.resolve("backup").resolve(original.relativize(file)));
            }
        }
        open("first", "second");
        send(2);
        forwardAll();
        close();

        open("first".replace(restored, "backup"), "second".replace(restored, "backup"));
        send(3);
        forwardAll();

        assertThat(stored(second)).isEqualTo(sent);
    }

    @Test
    void aMessageWhoseKeyHasMovedAgainIsPassedOn() {
        send(10);
        first.run(admin -> admin.topics().growToTotal("orders", 2));
        replicate();
        forwardAll();

        PartitionMap map = first.catalog().topic("orders").map();
        Map<Integer, List<String>> byShard = sent.stream()
                .collect(Collectors.groupingBy(key -> map.shard(Partitioner.partition(map, key, 1, true))));
        assertThat(Map.of(0, stored(first), 1, stored(second))).isEqualTo(byShard);
    }

    @Test
    void aMessageOfADeletedTopicDoesNotReachItsSuccessor() {
        send(2);
        first.run(admin -> admin.topics().delete("orders"));
        replicate();
        first.run(admin -> admin.tombstones().work());
        create();
        send(1);
        forwardAll();

        assertThat(stored(second)).containsExactly("k2");
        assertThat(first.broker().shard().discards().snapshot()).isEqualTo(Map.of(DiscardReason.TOPIC_DELETED, 2L));
    }

    private void replicate() {
        second.run(new MetadataReplicator(first, SystemEpochClock.INSTANCE)::work);
    }

    private void send(int count) {
        var producer =
                new InternalProducer(first.broker(), new ProduceOptions(HostAddress.of(new byte[4], 1), "", false));
        for (int i = 0; i < count; i++) {
            String key = "k" + sent.size();
            producer.sendEventually(new ResendRequest("orders", Map.of(PropertyNames.KEYS, key), new byte[1], 0, 0, 0)
                    .toProduceRequest());
            sent.add(key);
        }
        assertThat(pendingCount(first)).isPositive();
    }

    private static int pendingCount(OpenShard shard) {
        return shard.ask(admin -> Page.all(admin.timers()::pending)).size();
    }

    private void forwardAll() {
        try (Forwarder out = forwarder(first, 0);
                Forwarder back = forwarder(second, 1)) {
            out.start();
            back.start();
            await().atMost(PATIENCE).until(() -> pendingCount(first) + pendingCount(second) == 0);
        }
    }

    private Forwarder forwarder(OpenShard source, int number) {
        return new Forwarder(source.broker(), number, new Forwarder.Transport() {
            @Override
            public CompletableFuture<ForwardResult> send(int destination, ForwardedBatch batch) {
                batches.add(batch);
                Fault fault = batch.records().isEmpty() ? null : faults.poll();
                if (fault == null) {
                    return CompletableFuture.completedFuture(deliver(destination, batch));
                }
                if (fault != Fault.LOST_REQUEST) {
                    deliver(destination, batch);
                }
                return fault == Fault.NO_RESPONSE
                        ? new CompletableFuture<>()
                        : CompletableFuture.failedFuture(RejectedException.busy());
            }

            @Override
            public CompletableFuture<ForwardQueues.StoredAt> await(ForwardQueues.StoredAt waiting) {
                return new CompletableFuture<>();
            }
        });
    }

    private ForwardResult deliver(int destination, ForwardedBatch batch) {
        return new ShardAccess((destination == 0 ? first : second).broker()).execute(batch::command);
    }

    private static List<String> stored(OpenShard shard) {
        List<String> keys = new ArrayList<>();
        shard.broker()
                .shard()
                .reader()
                .read(
                        shard.catalog().topic("orders").queueNo(0),
                        0,
                        new ReadLimits(1_000, 1 << 20, 1_000),
                        TagFilter.ALL,
                        (buffer, index, length, offset) -> keys.add(
                                new MessageRecord().wrap(buffer, index, length).property(PropertyNames.KEYS)),
                        new ReadScratch());
        return keys;
    }
}
