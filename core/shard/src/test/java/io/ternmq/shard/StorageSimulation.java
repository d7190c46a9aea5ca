package io.ternmq.shard;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.log.CommitLog;
import io.ternmq.log.LogPin;
import io.ternmq.log.LogSettings;
import io.ternmq.log.MarkerSink;
import io.ternmq.log.ReadLimits;
import io.ternmq.log.ReadResult;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.TagFilter;
import io.ternmq.log.TestBatches;
import io.ternmq.log.TestBatches.Item;
import io.ternmq.log.segment.ReplicaDisks;
import io.ternmq.log.storage.FaultyDisk;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.RecordSink;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.receive.TransactionMarker;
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
import io.ternmq.shard.participant.MarkerOutcomes;
import io.ternmq.shard.participant.Participant;
import io.ternmq.shard.state.ErasureState;
import io.ternmq.shard.transaction.TransactionEnd.Verdict;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A shard that ages on a small disk, in virtual time. The seed draws  its sizes and its operations. After
 * each step, readers must get what the {@link StorageModel} allows. At rest, the log must be within its bound, accept
 * sends, and copy nothing. No start offset may move by itself, no file may keep an erased value, and a
 * follower must have the leader's files. Lookups must agree with reads, and a backup or an undo with the earlier state.
 */
final class StorageSimulation implements AutoCloseable {
    private static final long NEVER = Long.MAX_VALUE;
    private static final long MINUTE_MS = 60_000;
    private static final long LIMIT_BYTES = 60_000;

    /** A moved record has up to two more keys and its first position; a delta's row also gets a tail. */
    private static final int MOVED_HEADER_BYTES = 48;

    /** The most that a timed, delayed or half message takes besides its body. */
    private static final long WAITING_BYTES = 320;

    private static final long GRACE_MS = 3 * MINUTE_MS;

    private final Random random;

    /** Draws the lookups and backups, so that they do not change the steps of the seeds that have once failed. */
    private final Random observer;

    private final LogSettings settings;
    private final FaultyDisk disk;
    private final int segmentBytes;
    private final ShardFixture shard;
    private final SimulatedFollower follower;
    private final ReadScratch scratch = new ReadScratch();
    private final Map<String, StorageModel> models = new TreeMap<>();
    private final List<Request> open = new ArrayList<>();
    private final Map<String, Integer> sequences = new HashMap<>();
    /** The due times of the timers, by body, in the order of sending. */
    private final Map<String, Long> timers = new LinkedHashMap<>();

    private final Map<String, ShardFixture.Sent> halfMessages = new LinkedHashMap<>();
    private final List<String> committed = new ArrayList<>();
    private final List<String> delayed = new ArrayList<>();

    /** The topics of unique bodies, by body. */
    private final Map<String, StorageModel> secrets = new HashMap<>();

    private final Set<String> erased = new HashSet<>();
    private final Map<String, Long> starts = new HashMap<>();
    private final List<String> program = new ArrayList<>();
    private final int keyCount;
    private final long serverLimitBytes;
    private int transactionNumber;
    private int serial;
    private boolean isFinalized;
    private final boolean hasCompactionLag;

    /** The number of steps that are left when topics outside the models come and go; -1 for never. */
    private final int extraTopicsStep;

    StorageSimulation(long seed) throws IOException {
        random = new Random(new SplittableRandom(seed).nextLong());
        observer = new Random(seed);
        disk = new FaultyDisk(seed);
        extraTopicsStep = seed % 4 == 0 ? new SplittableRandom(-seed).nextInt(1, 60) : -1;
        segmentBytes = 16_384 << random.nextInt(3);
        keyCount = 50 << (2 * random.nextInt(4));
        isFinalized = random.nextInt(6) >= 2;
        hasCompactionLag = random.nextInt(3) == 0;
        serverLimitBytes = random.nextBoolean() ? NEVER : 2 * LIMIT_BYTES;
        settings = RetentionSimulation.SETTINGS
                .withSizes(segmentBytes, 4_096, 4_096)
                .withKeyRunEntries(4_096)
                .withSpace(
                        new LogSettings.RetentionPolicy(
                                100_000 * MINUTE_MS,
                                serverLimitBytes,
                                seed % 3 == 2 && serverLimitBytes == NEVER ? GRACE_MS : 0,
                                false,
                                (random.nextBoolean() ? 10 : 180) * MINUTE_MS),
                        32 << 20);
        shard = new ShardFixture(disk::root, settings, isFinalized ? FeatureLevel.NEWEST : FeatureLevel.OLDEST_SERVED);
        int followerSegmentBytes = 16_384 << random.nextInt(3);
        follower = new SimulatedFollower(seed, settings.withSizes(followerSegmentBytes, 4_096, 4_096), shard, disk);
    }

    /** Returns the steps so far. */
    List<String> program() {
        return program;
    }

    void run() throws IOException {
        List.of("archive", "clicks", "sized", "plain").forEach(this::create);
        for (String topic : List.of("timed", "delayed", "prepared")) {
            shard.ask(ShardFixture.put(topic, 1, Map.of("retention.time", "forever")));
        }
        createCompacted();
        for (int steps = 60 + random.nextInt(60); steps > 0; steps--) {
            StorageModel model = List.copyOf(models.values()).get(random.nextInt(models.size()));
            if (observer.nextInt(12) == 0) {
                stepDuringBackup(model);
            } else {
                step(model);
            }
            if (steps == extraTopicsStep) {
                scatterIndexBlocks();
                eraseInternalCopies();
            }
        }
        settle();
        endTransaction();
        while (!halfMessages.isEmpty()) {
            decideHalfMessage();
        }
        shard.run(200 * MINUTE_MS);
        settle();
        List<String> byDueTime = timers.keySet().stream()
                .sorted(Comparator.comparing(timers::get))
                .toList();
        assertThat(shard.read("timed")).containsExactlyElementsOf(byDueTime);
        assertThat(shard.read("delayed")).containsExactlyElementsOf(delayed);
        assertThat(shard.read("prepared")).containsExactlyElementsOf(committed);
        shard.run(200 * MINUTE_MS);
        settle();
        checkErasure();
        restart();
        shard.run(10 * MINUTE_MS);
        long end = shard.log().endPosition();
        shard.run(60 * MINUTE_MS);
        assertThat(shard.log().endPosition() - end).as("bytes written at rest").isZero();
        assertThat(WideTopic.indexFileCount(disk))
                .as("index files at rest")
                .isLessThanOrEqualTo(WideTopic.INDEX_FILES_AT_REST_MAX);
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
            if (hasCompactionLag) {
                attributes.put("max.compaction.lag.ms", "120000");
            }
        } else if (!topic.equals("plain")) {
            attributes.put("retention.time", topic.equals("clicks") ? "1s" : "forever");
        }
        if (topic.endsWith("sized")) {
            bytes = LIMIT_BYTES;
            attributes.put(topic.startsWith("compacted") ? "retention.bytes" : "retention.size", Long.toString(bytes));
        }
        shard.ask(ShardFixture.put(topic, 1, attributes));
        sequences.remove(topic);
        starts.remove(topic);
        models.put(
                topic,
                new StorageModel(
                        topic,
                        new StorageModel.Policy(
                                topic.equals("clicks") ? 1_000 : NEVER, bytes, topic.startsWith("compacted"))));
    }

    private void step(StorageModel model) throws IOException {
        switch (random.nextInt(48)) {
            case 0 -> undo(() -> purgeOrDelete(model));
            case 1, 2 -> restart();
            case 3 -> finalizeUpgrade();
            case 4, 38, 39 -> endTransaction();
            case 5, 40 -> sendTimed();
            case 41 -> cancelTimers();
            case 42 -> sendDelayed();
            case 43 -> prepareHalfMessage();
            case 44 -> decideHalfMessage();
            case 45, 46 -> sendSecret(model);
            case 47 -> interruptCopying();
            case 6 -> fillDisk();
            case 7, 8 -> follow();
            case 9, 10, 11, 36, 37 -> send(model, true);
            case 12, 13, 14, 15 -> flood();
            case 16, 17, 18, 19, 20, 21, 22, 23 -> advance(random);
            default -> send(model, false);
        }
    }

    /** Whatever happens while a backup runs, it restores the state at its start, unless the shard was restarted. */
    private void stepDuringBackup(StorageModel model) throws IOException {
        program.add("back up");
        Map<Integer, Map<Long, Read>> before = readAll();
        CommitLog pinned = shard.log();
        int fillCount = Collections.frequency(program, "fill");
        try (LogPin pin = pinned.pin()) {
            step(model);
            if (shard.log().equals(pinned) && Collections.frequency(program, "fill") == fillCount) {
                advance(observer);
                checkRestore(pin, NEVER, before);
            }
        }
    }

    /** Within the grace period, a later backup still restores the state from before a mistake. */
    private void undo(Runnable mistake) throws IOException {
        Map<Integer, Map<Long, Read>> before = readAll();
        long beforeMs = shard.log().lastTimeMs();
        shard.clock.advance(1);
        mistake.run();
        if (settings.retention().graceMs() > 0 && !program.contains("fill")) {
            program.add("undo");
            advance(observer);
            try (LogPin pin = shard.log().pin()) {
                checkRestore(pin, Math.max(beforeMs, shard.clock.time() - GRACE_MS / 2), before);
            }
        }
    }

    private Map<Integer, Map<Long, Read>> readAll() {
        return models.keySet().stream().collect(Collectors.toMap(this::queueNo, topic -> read(shard.log(), topic)));
    }

    private int queueNo(String topic) {
        return shard.shard().catalog().topic(topic).queueNo(0);
    }

    private void checkRestore(LogPin pin, long untilMs, Map<Integer, Map<Long, Read>> expected) throws IOException {
        try (ShardLog restored = SimulatedBackup.restore(pin, untilMs, settings, shard.clock)) {
            assertThat(restored.log().corruptionCount())
                    .as("corrupt ranges of the restore")
                    .isZero();
            expected.forEach((queueNo, messages) -> {
                Map<Long, Read> found = read(restored.log(), queueNo, false).messages;
                assertThat(found.equals(messages))
                        .as("the restore agrees on queue %d", queueNo)
                        .isTrue();
            });
        }
    }

    /** Leaves live blocks in the last of several index files, from which the index must move them to shrink. */
    private void scatterIndexBlocks() {
        program.add("scatter");
        WideTopic.create(shard);
        for (StorageModel model : models.values()) {
            List<Item> items = IntStream.range(0, WideTopic.MESSAGES_PER_QUEUE)
                    .mapToObj(i -> new Item("k" + random.nextInt(keyCount), "v" + serial++, ""))
                    .toList();
            assertThat(store(model, items, true, false)).isTrue();
        }
        shard.delete(WideTopic.NAME);
    }

    /** A topic is purged or deleted whose message has waited in an internal topic, and was retained there. */
    private void eraseInternalCopies() {
        program.add("erase copies");
        String body = "<secret " + serial++ + ">";
        shard.topic("copied", 1);
        shard.topic(Names.MQTT_RETAINED_TOPIC, 1, "COMPACTION");
        shard.sendTimed("copied", 0, body, shard.clock.time() + 1_000);
        shard.sendDelayed("copied", body, 1);
        shard.send(Names.MQTT_RETAINED_TOPIC, 0, body, Map.of(PropertyNames.KEYS, "/copied"));
        flood();
        shard.send(
                Names.MQTT_RETAINED_TOPIC,
                0,
                random.nextBoolean() ? "" : "next",
                Map.of(PropertyNames.KEYS, "/copied"));
        shard.advance(2_000);
        if (random.nextBoolean()) {
            shard.delete("copied");
        } else {
            assertThat(shard.purge("copied").result).isEqualTo(2);
        }
        erased.add(body);
    }

    private void purgeOrDelete(StorageModel model) {
        if (random.nextBoolean()) {
            program.add("purge " + model.topic);
            purge(model);
            check(false);
        } else {
            program.add("delete " + model.topic);
            shard.delete(model.topic);
            secrets.forEach((body, owner) -> {
                if (owner.equals(model)) {
                    erased.add(body);
                }
            });
            create(model.topic);
        }
    }

    private void purge(StorageModel model) {
        check(false);
        List<String> present = secrets.keySet().stream().filter(model::has).toList();
        assertThat(shard.purge(model.topic).errorCode).isNull();
        model.purge();
        present.stream().filter(body -> !model.has(body)).forEach(erased::add);
        starts.remove(model.topic);
    }

    private void sendSecret(StorageModel model) {
        program.add("secret to " + model.topic);
        String body = "<secret " + serial++ + ">";
        assertThat(store(model, List.of(new Item("k" + random.nextInt(keyCount), body, "")), false, false))
                .isTrue();
        secrets.put(body, model);
    }

    private void checkErasure() throws IOException {
        secrets.forEach((body, model) -> {
            if (hasCompactionLag && model.topic.equals("compacted") && !model.has(body)) {
                erased.add(body);
            }
        });
        for (FaultyDisk each : List.of(disk, follower.disk())) {
            assertThat(erased.stream().filter(RetentionSimulation.logText(each)::contains))
                    .as("erased values on the %s", each.equals(disk) ? "leader" : "follower")
                    .isEmpty();
        }
    }

    /** Crashes right after the first copies of an evacuation, which leaves their originals in the log. */
    private void interruptCopying() {
        program.add("interrupt");
        shard.advance(70_000);
        for (int i = 0; i < 200 && !isMoving(); i++) {
            shard.maintain();
            shard.advance(10);
        }
        restart();
    }

    private boolean isMoving() {
        return shard.<Boolean>ask(outcome -> StateCommand.read(
                outcome, decision -> ErasureState.of(decision.state()).movingPosition() != ErasureState.NOT_MOVING));
    }

    private void restart() {
        boolean losesIndex = random.nextBoolean();
        program.add(losesIndex ? "rebuild" : "crash");
        disk.crash();
        disk.paths().stream()
                .filter(path -> losesIndex && path.startsWith("index/"))
                .forEach(disk::lose);
        List<String> checkpoints = disk.paths().stream()
                .filter(path -> path.startsWith("checkpoint-"))
                .toList();
        if (checkpoints.size() == 2 && random.nextInt(4) == 0) {
            program.add("without the newest checkpoint");
            disk.lose(checkpoints.get(1));
            shard.reopenAfterCrash();
        } else {
            shard.recoverWithinBound();
        }
        shard.work();
        check(false);
        assertThat(shard.log().corruptionCount()).as("corrupt ranges").isZero();
    }

    private void finalizeUpgrade() {
        if (!isFinalized) {
            isFinalized = true;
            program.add("finalize");
            shard.finalizeUpgrade();
        }
    }

    /** Often with the due time of an earlier timer, so that a slot has timers in several segments. */
    private void sendTimed() {
        program.add("timers");
        long nowMs = shard.clock.time();
        long dueMs = timers.values().stream()
                .filter(earlier -> earlier > nowMs + 2_000 && random.nextBoolean())
                .findFirst()
                .orElse(nowMs + random.nextLong(2_000, 100 * MINUTE_MS));
        for (int i = random.nextInt(random.nextBoolean() ? 3 : 60); i >= 0; i--) {
            String body = "timer" + serial++;
            timers.put(body, dueMs);
            shard.sendTimed("timed", 0, body, dueMs);
            shard.work();
        }
    }

    private void cancelTimers() {
        program.add("cancel");
        for (String body : List.copyOf(timers.keySet())) {
            if (timers.get(body) > shard.clock.time() + 2_000 && random.nextInt(3) == 0) {
                assertThat(shard.recall("timed", body, timers.remove(body))).isOne();
            }
        }
    }

    private void sendDelayed() {
        program.add("delay");
        String body = "delayed" + serial++;
        delayed.add(body);
        shard.sendDelayed("delayed", body, 17);
    }

    private void prepareHalfMessage() {
        program.add("prepare");
        String body = "half" + serial++ + "h".repeat(random.nextInt(6_000));
        halfMessages.put(body, shard.prepare("prepared", body));
    }

    private void decideHalfMessage() {
        program.add("decide");
        halfMessages.keySet().stream().findFirst().ifPresent(body -> {
            boolean commits = random.nextBoolean();
            assertThat(shard.end(halfMessages.remove(body), commits ? Verdict.COMMIT : Verdict.ROLL_BACK).errorCode)
                    .isNull();
            if (commits) {
                committed.add(body);
            }
        });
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
    private void fillDisk() throws IOException {
        if (program.contains("fill") || shard.log().sizeBytes() > 20L * segmentBytes) {
            return;
        }
        program.add("fill");
        create("debug");
        // The full disk is either the leader's own, or that of a follower in its quorum.
        boolean isFollowers = observer.nextBoolean();
        if (isFollowers) {
            follower.catchUp(observer);
        }
        FaultyDisk small = isFollowers ? follower.disk() : disk;
        small.capacity(small.usedBytes() + (32 << 20) + 60L * segmentBytes);
        int count = 0;
        while (sendLarge(models.get(count++ % 6 == 0 ? "debug" : "archive"))) {
            shard.advance(200);
            if (isFollowers) {
                follower.followAndReportDisk();
            }
        }
        long before = RetentionSimulation.logFileBytes(small, shard.log());
        long deleted = models.remove("debug").liveBytes();
        shard.delete("debug");
        for (int i = 0; isFollowers && i < 5 * MINUTE_MS / 100; i++) {
            shard.advance(100);
            shard.maintain();
            follower.followAndReportDisk();
        }
        shard.run(isFollowers ? 0 : 5 * MINUTE_MS);
        assertThat(before - RetentionSimulation.logFileBytes(small, shard.log()))
                .as("bytes freed on a full disk, of %d", deleted)
                .isGreaterThan(deleted / 2 - 2L * segmentBytes);
        small.capacity(Long.MAX_VALUE / 2);
        shard.log().replicaDisks().setQuorum(ReplicaDisks.Follower.UNKNOWN);
        shard.run(MINUTE_MS);
        check(false);
        purge(models.get("archive"));
    }

    private void send(StorageModel model, boolean isTransactional) {
        boolean isBatch = random.nextInt(4) > 0;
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
                    .map(item -> shard.indexedMessage(model.topic, item.body(), item.key()))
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
        var marker = new StorageModel.Marker(1, commits, shard.log().lastTimeMs());
        models.values().forEach(model -> model.endTransaction(marker));
        open.forEach(request -> request.state = commits ? State.COMMITTED : State.ABORTED);
        open.clear();
        sequences.clear();
        transactionNumber++;
    }

    /** Often ends in the middle of a survey, of copying or of a checkpoint. */
    private void advance(Random source) {
        program.add("advance");
        shard.advance(source.nextBoolean() ? 70_000 : 10_000);
        for (int i = source.nextInt(120); i > 0; i--) {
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
            new LookupCheck(shard.log(), shard.shard().catalog(), topic, scratch).run(observer);
            new LookupCheck(follower.log(), follower.catalog(), topic, scratch).run(observer);
            assertThat(read(follower.log(), topic).equals(read(shard.log(), topic)))
                    .as("the follower agrees on %s", topic)
                    .isTrue();
            assertThat(readUncommitted(follower.log(), topic)
                            .messages
                            .equals(readUncommitted(shard.log(), topic).messages))
                    .as("the follower agrees on %s for read_uncommitted", topic)
                    .isTrue();
        }
    }

    private void settle() throws IOException {
        program.add("settle");
        shard.run(10 * MINUTE_MS);
        check(true);
        follow();
        long liveBytes =
                models.values().stream().mapToLong(StorageModel::liveBytes).sum()
                        + WAITING_BYTES * (timers.size() + delayed.size())
                        + Stream.concat(committed.stream(), halfMessages.keySet().stream())
                                .mapToLong(body -> body.length() + WAITING_BYTES)
                                .sum();
        assertThat(RetentionSimulation.logFileBytes(disk, shard.log()))
                .as("the log, with %d live bytes", liveBytes)
                .isLessThan(2 * liveBytes + 3L * segmentBytes);
    }

    private void check(boolean isSettled) {
        models.forEach((topic, model) -> model.check(read(shard.log(), topic), shard.clock.time(), isSettled));
        models.forEach((topic, model) -> {
            long start = shard.log()
                    .queues()
                    .minOffset(shard.shard().catalog().topic(topic).queueNo(0));
            Content all = readUncommitted(shard.log(), topic);
            model.checkUncommitted(all.messages, all.markers, start);
            if (isSettled) {
                model.checkAbortedAreDeleted(shard.clock.time());
            }
            if (model.keepsStart()) {
                assertThat(start).as("the start of %s", topic).isEqualTo(starts.computeIfAbsent(topic, any -> start));
            }
        });
    }

    private record Content(Map<Long, Read> messages, Map<Long, StorageModel.Marker> markers) {}

    private Content readUncommitted(CommitLog log, String topic) {
        return read(log, queueNo(topic), true);
    }

    private Map<Long, Read> read(CommitLog log, String topic) {
        return read(log, queueNo(topic), false).messages;
    }

    private Content read(CommitLog log, int queueNo, boolean isUncommitted) {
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
        var limits = new ReadLimits(1 << 20, 1 << 30, 1 << 20);
        List<TransactionMarker> markers = new ArrayList<>();
        MarkerSink markerSink = new MarkerOutcomes(log.reader()).sink(markers, limits.bytesMax(), scratch);
        while (result.end() == ReadResult.End.LIMIT) {
            result = isUncommitted
                    ? log.reader()
                            .readWithMarkers(queueNo, result.nextOffset(), limits, true, sink, markerSink, scratch)
                    : log.reader().read(queueNo, result.nextOffset(), limits, TagFilter.ALL, sink, scratch);
            assertThat(result.corruptCount()).isZero();
        }
        return new Content(
                found,
                markers.stream()
                        .collect(Collectors.toMap(
                                TransactionMarker::offset,
                                marker -> new StorageModel.Marker(
                                        marker.producerId(), marker.isCommit(), marker.timeMs()))));
    }

    @Override
    public void close() throws IOException {
        shard.close();
        follower.close();
        scratch.close();
    }
}
