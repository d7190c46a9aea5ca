package io.ternmq.shard;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.log.CommitLog;
import io.ternmq.log.LogSettings;
import io.ternmq.log.ReadLimits;
import io.ternmq.log.ReadResult;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.TagFilter;
import io.ternmq.log.TestBatches;
import io.ternmq.log.TestBatches.Item;
import io.ternmq.log.storage.FaultyDisk;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.RecordSink;
import io.ternmq.protocol.send.ProducerSequence;
import io.ternmq.protocol.send.ProducerTransaction;
import io.ternmq.protocol.upgrade.FeatureLevel;
import io.ternmq.shard.StorageModel.Read;
import io.ternmq.shard.StorageModel.Request;
import io.ternmq.shard.StorageModel.State;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.AppendRule;
import io.ternmq.shard.command.EncodedMessage;
import io.ternmq.shard.command.FormerPosition;
import io.ternmq.shard.command.StateCommand;
import io.ternmq.shard.dedup.ProducerBatchRule;
import io.ternmq.shard.participant.Participant;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * A shard that ages on a small disk, in virtual time. The seed draws its level, its sizes and its operations. After
 * each step, readers must get what the {@link StorageModel} allows. At rest, the log must be within its bound, accept
 * sends, and copy nothing.
 */
final class StorageSimulation implements AutoCloseable {
    private static final long NEVER = Long.MAX_VALUE;
    private static final long MINUTE_MS = 60_000;
    private static final long LIMIT_BYTES = 60_000;

    /** A moved record has up to two more keys and its first position; a delta's row also gets a tail. */
    private static final int MOVED_HEADER_BYTES = 48;

    private final Random random;
    private final FaultyDisk disk;
    private final int segmentBytes;
    private final ShardFixture shard;
    private final SimulatedFollower follower;
    private final ReadScratch scratch = new ReadScratch();
    private final Map<String, StorageModel> models = new TreeMap<>();
    private final List<Request> open = new ArrayList<>();
    private final Map<String, Integer> sequences = new HashMap<>();
    private final List<String> timers = new ArrayList<>();
    private final List<String> program = new ArrayList<>();
    private final int keyCount;
    private final long serverLimitBytes;
    private int transactionNumber;
    private boolean isFinalized;

    StorageSimulation(long seed) throws IOException {
        random = new Random(new SplittableRandom(seed).nextLong());
        disk = new FaultyDisk(seed);
        segmentBytes = 16_384 << random.nextInt(3);
        keyCount = 50 << (2 * random.nextInt(4));
        isFinalized = random.nextInt(3) > 0;
        serverLimitBytes = random.nextBoolean() ? NEVER : 2 * LIMIT_BYTES;
        LogSettings settings = RetentionSimulation.SETTINGS
                .withSizes(segmentBytes, 4_096, 4_096)
                .withKeyRunEntries(4_096)
                .withSpace(new LogSettings.RetentionPolicy(100_000 * MINUTE_MS, serverLimitBytes), 32 << 20);
        shard = new ShardFixture(disk::root, settings, isFinalized ? FeatureLevel.V0_2 : FeatureLevel.V0_1);
        follower = new SimulatedFollower(seed, settings, shard, disk);
    }

    /** Returns the steps so far. */
    List<String> program() {
        return program;
    }

    void run() throws IOException {
        List.of("archive", "clicks", "sized", "plain").forEach(this::create);
        shard.ask(ShardFixture.put("timed", 1, Map.of("retention.time", "forever")));
        if (isFinalized) {
            createCompacted();
        }
        for (int steps = 60 + random.nextInt(60); steps > 0; steps--) {
            step(List.copyOf(models.values()).get(random.nextInt(models.size())));
        }
        settle();
        endTransaction();
        shard.run(200 * MINUTE_MS);
        settle();
        assertThat(shard.read("timed")).containsExactlyInAnyOrderElementsOf(timers);
        long end = shard.log().endPosition();
        shard.run(60 * MINUTE_MS);
        assertThat(shard.log().endPosition() - end).as("bytes written at rest").isZero();
        assertThat(shard.events).noneMatch(event -> event.startsWith("failed"));
    }

    private void createCompacted() {
        create("compacted");
        create("compacted-sized");
    }

    private void create(String topic) {
        Map<String, String> attributes = new HashMap<>();
        long bytes = topic.equals("plain") ? serverLimitBytes : NEVER;
        if (topic.startsWith("compacted")) {
            attributes.put("cleanup.policy", topic.endsWith("sized") ? "compact,delete" : "compact");
            attributes.putAll(
                    Map.of("min.cleanable.dirty.ratio", "0", "delete.retention.ms", "1000", "segment.ms", "1000"));
        } else if (!topic.equals("plain")) {
            attributes.put("retention.time", topic.equals("clicks") ? "1s" : "forever");
        }
        if (topic.endsWith("sized")) {
            bytes = LIMIT_BYTES;
            attributes.put(topic.startsWith("compacted") ? "retention.bytes" : "retention.size", Long.toString(bytes));
        }
        shard.ask(ShardFixture.put(topic, 1, attributes));
        sequences.remove(topic);
        models.put(
                topic,
                new StorageModel(
                        topic,
                        new StorageModel.Policy(
                                topic.equals("clicks") ? 1_000 : NEVER, bytes, topic.startsWith("compacted"))));
    }

    private void step(StorageModel model) throws IOException {
        switch (random.nextInt(40)) {
            case 0 -> purgeOrDelete(model);
            case 1, 2 -> restart();
            case 3 -> finalizeUpgrade();
            case 4 -> endTransaction();
            case 5 -> sendTimed();
            case 6 -> fillDisk();
            case 7, 8 -> follow();
            case 9, 10, 11 -> send(model, isFinalized);
            case 12, 13, 14, 15 -> flood();
            case 16, 17, 18, 19, 20, 21, 22, 23 -> advance();
            default -> send(model, false);
        }
    }

    private void purgeOrDelete(StorageModel model) {
        if (random.nextBoolean()) {
            program.add("purge " + model.topic);
            assertThat(shard.purge(model.topic).errorCode).isNull();
            model.purge();
        } else {
            program.add("delete " + model.topic);
            shard.delete(model.topic);
            create(model.topic);
        }
    }

    private void restart() {
        boolean losesIndex = random.nextBoolean();
        program.add(losesIndex ? "rebuild" : "crash");
        disk.crash();
        disk.paths().stream()
                .filter(path -> losesIndex && path.startsWith("index/"))
                .forEach(disk::lose);
        shard.reopenAfterCrash();
        shard.work();
        check(false);
    }

    private void finalizeUpgrade() {
        if (!isFinalized) {
            program.add("finalize");
            isFinalized = true;
            shard.finalizeUpgrade();
            createCompacted();
        }
    }

    private void sendTimed() {
        program.add("timer");
        String body = "timer" + timers.size();
        timers.add(body);
        shard.sendTimed("timed", 0, body, shard.clock.time() + random.nextLong(2_000, 100 * MINUTE_MS));
        shard.work();
    }

    private void flood() {
        program.add("flood");
        for (int i = random.nextInt(24); i >= 0; i--) {
            assertThat(sendLarge(models.get("clicks"))).isTrue();
        }
    }

    private boolean sendLarge(StorageModel model) {
        return store(model, List.of(new Item("large", "x".repeat(8_000), "")), false, false);
    }

    /** Fills the disk with the archive and a topic of a sixth of its size, whose deletion must let sends resume. */
    private void fillDisk() {
        if (program.contains("fill") || shard.log().endPosition() - shard.log().startPosition() > 20L * segmentBytes) {
            return;
        }
        program.add("fill");
        create("debug");
        disk.capacity(disk.usedBytes() + (32 << 20) + 60L * segmentBytes);
        int count = 0;
        while (sendLarge(models.get(count++ % 6 == 0 ? "debug" : "archive"))) {
            shard.advance(200);
        }
        long before = RetentionSimulation.logFileBytes(disk, shard.log());
        long deleted = models.remove("debug").liveBytes();
        shard.delete("debug");
        shard.run(5 * MINUTE_MS);
        assertThat(before - RetentionSimulation.logFileBytes(disk, shard.log()))
                .as("bytes freed on a full disk, of %d", deleted)
                .isGreaterThan(deleted / 2 - 2L * segmentBytes);
        disk.capacity(Long.MAX_VALUE / 2);
        shard.run(MINUTE_MS);
        check(false);
        shard.purge("archive");
        models.get("archive").purge();
    }

    private void send(StorageModel model, boolean isTransactional) {
        boolean isBatch = isFinalized && random.nextInt(4) > 0;
        int count = 1 + random.nextInt(random.nextInt(4) == 0 ? 3 : isBatch ? 600 : 150);
        int bodyBytes = random.nextInt(random.nextBoolean() ? 20 : 200);
        int tagRun = random.nextBoolean() ? count : 1 + random.nextInt(50);
        program.add("%s %d %s to %s"
                .formatted(isTransactional ? "transact" : "send", count, isBatch ? "batched" : "single", model.topic));
        List<Item> items = IntStream.range(0, count)
                .mapToObj(i -> new Item(
                        "k" + random.nextInt(keyCount),
                        model.compacts() && random.nextInt(20) == 0 ? "" : random.nextInt() + "v".repeat(bodyBytes),
                        i / tagRun % 2 == 0 ? "" : "red"))
                .toList();
        assertThat(store(model, items, isBatch, isTransactional)).isTrue();
    }

    private boolean store(StorageModel model, List<Item> items, boolean isBatch, boolean isTransactional) {
        Topic topic = shard.shard().catalog().topic(model.topic);
        EncodedMessage[] records;
        if (isBatch) {
            var batch = TestBatches.whole(model.topic, 0, random.nextInt(4) > 0, items);
            records = new EncodedMessage[] {
                EncodedMessage.ofBatch(batch.buffer(), 0, batch.buffer().capacity(), batch.summary())
            };
        } else {
            records = items.stream()
                    .map(item -> shard.message(model.topic, 0, item.body(), Map.of("KEYS", item.key())))
                    .toArray(EncodedMessage[]::new);
        }
        var sent = new ShardFixture.Sent(
                isTransactional ? transactional(topic, items.size()) : AppendRule.NONE, topic.queueNo(0), records);
        assertThat(shard.shard().submit(sent)).isTrue();
        shard.work();
        if (sent.stored) {
            var request = new Request(
                    sent.storeTimeMs(),
                    bytesMax(records, items.size(), model.compacts()),
                    isTransactional ? State.OPEN : State.COMMITTED);
            for (int i = 0; i < items.size(); i++) {
                model.add(
                        records[0].queueOffset() + i,
                        new StorageModel.Message(
                                items.get(i).key(), items.get(i).body(), request));
            }
            if (isTransactional) {
                open.add(request);
            }
        }
        return sent.stored;
    }

    /** Returns the most that the records may take. A delta becomes a full record if compaction removes its neighbour. */
    private static long bytesMax(EncodedMessage[] records, int count, boolean isCompacted) {
        EncodedMessage last = records[records.length - 1];
        long stored = isCompacted
                ? Arrays.stream(records).mapToLong(EncodedMessage::length).sum()
                : last.position() + last.length() - records[0].position();
        return stored + (long) MOVED_HEADER_BYTES * records.length + 6L * count;
    }

    private AppendRule transactional(Topic topic, int count) {
        shard.<Boolean>ask(outcome -> StateCommand.write(outcome, decision -> {
            Participant.begin(decision, new ProducerTransaction("id", 1, transactionNumber, transactionNumber, 0));
            return true;
        }));
        var sequence =
                new ProducerSequence(1, transactionNumber, sequences.merge(topic.name(), count, Integer::sum) - count);
        var rule = new ProducerBatchRule(shard.shard().producerSequences(), AppendRule.NONE, topic, 0, sequence, count);
        rule.setTransactional(true);
        return rule;
    }

    private void endTransaction() {
        boolean commits = random.nextBoolean();
        program.add(commits ? "commit" : "abort");
        shard.<Boolean>ask(outcome ->
                StateCommand.write(outcome, decision -> Participant.end(decision, 1, transactionNumber, commits, 0)));
        open.forEach(request -> request.state = commits ? State.COMMITTED : State.ABORTED);
        open.clear();
        sequences.clear();
        transactionNumber++;
    }

    /** Often ends in the middle of a survey, of copying or of a checkpoint. */
    private void advance() {
        program.add("advance");
        shard.advance(random.nextBoolean() ? 70_000 : 10_000);
        for (int i = random.nextInt(120); i > 0; i--) {
            for (int k = 0; k == 0 || (k < 8 && shard.log().isCheckpointing()); k++) {
                shard.maintain();
                shard.work();
            }
            shard.advance(10);
        }
        check(false);
    }

    private void follow() throws IOException {
        program.add("follow");
        follower.catchUp(random);
        for (String topic : models.keySet()) {
            assertThat(read(follower.log(), topic).equals(read(shard.log(), topic)))
                    .as("the follower agrees on %s", topic)
                    .isTrue();
        }
    }

    private void settle() throws IOException {
        program.add("settle");
        shard.run(10 * MINUTE_MS);
        check(true);
        follow();
        long liveBytes =
                models.values().stream().mapToLong(StorageModel::liveBytes).sum();
        assertThat(RetentionSimulation.logFileBytes(disk, shard.log()))
                .as("the log, with %d live bytes", liveBytes)
                .isLessThan(2 * liveBytes + 3L * segmentBytes);
    }

    private void check(boolean isSettled) {
        models.forEach((topic, model) -> model.check(read(shard.log(), topic), shard.clock.time(), isSettled));
    }

    private Map<Long, Read> read(CommitLog log, String topic) {
        int queueNo = shard.shard().catalog().topic(topic).queueNo(0);
        Map<Long, Read> found = new HashMap<>();
        var record = new MessageRecord();
        RecordSink sink = (buffer, index, length, offset) -> {
            record.wrap(buffer, index, length);
            String fields = FormerPosition.first(record) + " " + record.storeTimestamp() + " " + record.bornTimestamp()
                    + " " + record.flag() + " " + record.property(PropertyNames.UNIQUE_KEY) + " "
                    + record.property(PropertyNames.TAGS);
            return found.put(
                            offset,
                            new Read(record.property(PropertyNames.KEYS), new String(record.body(), UTF_8), fields))
                    == null;
        };
        var result = new ReadResult(log.queues().minOffset(queueNo), 0, 0, 0, ReadResult.End.LIMIT);
        while (result.end() == ReadResult.End.LIMIT) {
            result = log.reader()
                    .read(
                            queueNo,
                            result.nextOffset(),
                            new ReadLimits(1 << 20, 1 << 30, 1 << 20),
                            TagFilter.ALL,
                            sink,
                            scratch);
            assertThat(result.corruptCount()).isZero();
        }
        return found;
    }

    @Override
    public void close() throws IOException {
        shard.close();
        follower.close();
        scratch.close();
    }
}
