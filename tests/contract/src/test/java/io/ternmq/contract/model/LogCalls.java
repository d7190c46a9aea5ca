package io.ternmq.contract.model;

import static io.ternmq.contract.Waits.BRIEFLY;
import static io.ternmq.contract.Waits.PATIENCE;
import static io.ternmq.contract.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.Admin;
import io.ternmq.BlockedKey;
import io.ternmq.Filter;
import io.ternmq.GroupTrace;
import io.ternmq.Health;
import io.ternmq.InvalidRequestException;
import io.ternmq.Lag;
import io.ternmq.Lease;
import io.ternmq.Message;
import io.ternmq.MessageSelection;
import io.ternmq.OffsetChange;
import io.ternmq.Partition;
import io.ternmq.Producer;
import io.ternmq.Reader;
import io.ternmq.ReaderBuilder;
import io.ternmq.ReceivedMessage;
import io.ternmq.Receiver;
import io.ternmq.ResetEffect;
import io.ternmq.Schedule;
import io.ternmq.Schedules;
import io.ternmq.SendReceipt;
import io.ternmq.StartAt;
import io.ternmq.TernMQ;
import io.ternmq.TopicMessages;
import io.ternmq.TopicPurge;
import io.ternmq.UnavailableException;
import io.ternmq.admin.EscapingAdmin;
import io.ternmq.admin.GroupAdmin;
import io.ternmq.admin.Owed;
import io.ternmq.contract.EngineFeature;
import io.ternmq.contract.model.LogModel.Entry;
import io.ternmq.runtime.EngineMQ;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Works on one topic, one call at a time, so that a {@link LogModel} knows the exact result of each: offsets, lag,
 * resets, lookups and what a reader gets next.
 */
final class LogCalls extends Part {

    private static final Duration LEASE = Duration.ofMinutes(10);

    enum Operation {
        SEND,
        SEND_LARGE_LIST,
        RESEND,
        SCHEDULE,
        RESIZE,
        PURGE,
        DELETE_TOPIC,
        FORBID_SENDS,
        CONSUME,
        SKIP,
        RESET,
        DISABLE_GROUP,
        DELETE_GROUP,
        READ,
        LOOK_UP
    }

    private final Instant startedAt = Instant.now().minusSeconds(1);
    private final LogModel model = new LogModel();
    private final String topic = run.name("log");
    private final String group = run.name("log-group");
    private final String schedule = "every." + target.name;
    private final @Nullable String readTag = random.nextBoolean() ? pick(TAGS) : null;
    private final Map<Partition, Long> committedInGroup = new HashMap<>();
    private final Map<Partition, Long> committedInFile = new HashMap<>();
    private final Map<String, Partition> partitionOfKey = new HashMap<>();
    private final Set<Entry> handledOnce = new HashSet<>();
    private TernMQ mq = run.operator();
    private @Nullable Boolean isSchedulePaused;
    private int count;

    LogCalls(Run run) {
        super(run);
        mq.admin().putTopic(topic, 1 + random.nextInt(3));
        createGroup();
    }

    /** A step makes several calls, because most need earlier ones to show anything. */
    void callSeveral() throws Exception {
        mq = run.operator();
        for (int i = 0; i < 3; i++) {
            call(pick(List.of(Operation.SEND, Operation.SEND, Operation.CONSUME)));
            call(pick(List.of(Operation.values())));
        }
    }

    private void call(Operation operation) throws Exception {
        switch (operation) {
            case SEND -> send();
            case SEND_LARGE_LIST -> sendLargeList();
            case RESEND -> any(model.entries()).ifPresent(this::resend);
            case SCHEDULE -> schedule();
            case RESIZE -> resize();
            case PURGE -> {
                TopicPurge plan = mq.admin().planPurge(topic);
                assertThat(plan.messages())
                        .as("the plan of %s, before %s", plan.topic(), plan.before())
                        .isEqualTo(model.entries().size());
                assertThat(mq.admin().previewRetention(topic, Map.of("retention.time", "forever")))
                        .isZero();
                assertThat(
                                random.nextBoolean()
                                        ? mq.admin().purgeTopic(plan)
                                        : mq.admin().purgeTopic(topic))
                        .as("purged")
                        .isEqualTo(model.entries().size());
                model.purge();
            }
            case DELETE_TOPIC -> deleteTopic();
            case FORBID_SENDS -> forbidSends();
            case CONSUME -> consume(random.nextInt(model.waiting().size() + 1), false);
            case SKIP -> skip();
            case RESET -> reset();
            case DISABLE_GROUP -> disableGroup();
            case DELETE_GROUP -> deleteGroup();
            case READ -> read();
            case LOOK_UP -> lookUp();
        }
        eventually(() -> assertThat(mq.admin().lag(group, topic).messages())
                .as("lag after %s", operation)
                .isEqualTo(model.waiting().size()));
        eventually(() -> checkOwed(operation));
    }

    /** A group is owed a topic's messages once it has an offset there. */
    private void checkOwed(Operation operation) {
        GroupAdmin groups =
                EscapingAdmin.of(EngineMQ.engineOf(mq).serverAdmin()).groups();
        boolean hasOffsets = groups.get(group).topics().stream()
                .anyMatch(each -> each.topic().equals(topic) && !each.offsets().isEmpty());
        if (hasOffsets) {
            assertThat(groups.owed(group).stream()
                            .filter(owed -> owed.topic().equals(topic))
                            .mapToLong(Owed::unconsumed)
                            .sum())
                    .as("owed after %s", operation)
                    .isEqualTo(model.waiting().size());
        }
    }

    void finish() throws Exception {
        mq = run.operator();
        consume(model.waiting().size(), true);
        lookUp();
        if (isSchedulePaused != null) {
            mq.admin().schedules().delete(schedule);
        }
    }

    private void createGroup() {
        assertThat(mq.admin()
                        .configureGroup(group, settings -> settings.attempts(1_000))
                        .attempts())
                .isEqualTo(1_000);
    }

    private Producer producer() {
        return mq.producer().timeout(PATIENCE).open();
    }

    private Message message() {
        return Message.to(topic)
                .id(target.name + '-' + count)
                .key("k" + random.nextInt(6))
                .tag(pick(TAGS))
                .body("m" + count++);
    }

    private void send() {
        List<Message> messages =
                Stream.generate(this::message).limit(1 + random.nextInt(6)).toList();
        Message first = messages.get(0);
        switch (random.nextInt(5)) {
            case 0 -> stored(first, producer().send(first));
            case 1 -> stored(messages, producer().send(messages));
            case 2 -> stored(messages, producer().sendAsync(messages).join());
            case 3 -> {
                producer().sendOneWay(first);
                arrived(first.id().orElseThrow(), first);
            }
            default -> {
                List<Partition> offered = new ArrayList<>();
                SendReceipt receipt = mq.producer()
                        .timeout(PATIENCE)
                        .selector((message, partitions) -> {
                            offered.add(0, partitions.get(partitions.size() - 1));
                            return offered.get(0);
                        })
                        .open()
                        .send(first);
                assertThat(append(receipt.id(), first).partition())
                        .isEqualTo(receipt.partition())
                        .isEqualTo(offered.get(0));
            }
        }
    }

    /** Within one shard or database, a list with an invalid message leaves nothing behind, whatever its size. */
    private void sendLargeList() {
        String padding = " ".repeat(pick(List.of(1, 120_000)));
        List<Message> messages = Stream.generate(this::message)
                .limit(12)
                .map(each -> each.body(each.body() + padding))
                .toList();
        boolean isAsync = random.nextBoolean();
        if (random.nextBoolean()
                || partitions().stream().map(Partition::broker).distinct().count() > 1) {
            stored(
                    messages,
                    isAsync ? producer().sendAsync(messages).join() : producer().send(messages));
            return;
        }
        List<Message> invalid = new ArrayList<>(messages);
        invalid.add(message().property("RETRY_TOPIC", "reserved"));
        if (isAsync) {
            assertThatThrownBy(producer().sendAsync(invalid)::join).hasCauseInstanceOf(InvalidRequestException.class);
        } else {
            assertThatThrownBy(() -> producer().send(invalid)).isInstanceOf(InvalidRequestException.class);
        }
    }

    private void stored(List<Message> messages, List<SendReceipt> receipts) {
        IntStream.range(0, messages.size())
                .boxed()
                .sorted(Comparator.comparingLong(index -> receipts.get(index).offset()))
                .forEach(index -> stored(messages.get(index), receipts.get(index)));
    }

    private void stored(Message message, SendReceipt receipt) {
        Entry entry = arrived(receipt.id(), message);
        assertThat(receipt)
                .isEqualTo(new SendReceipt(
                        message.id().orElseThrow(), entry.partition(), entry.offset(), Optional.empty()));
    }

    private Entry arrived(String id, Message message) {
        Entry entry = append(id, message);
        assertThat(partitionOfKey.computeIfAbsent(entry.key(), key -> entry.partition()))
                .as("partition of the key of %s", id)
                .isEqualTo(entry.partition());
        return entry;
    }

    private Entry append(String id, Message message) {
        TopicMessages messages = mq.admin().messages(topic);
        eventually(() -> assertThat(messages.find(id)).as("message %s", id).isPresent());
        ReceivedMessage found = messages.find(id).orElseThrow();
        var entry = new Entry(
                id,
                message.keys().get(0),
                message.tag().orElseThrow(),
                message.body().toString().strip(),
                found.partition(),
                model.end(found.partition()),
                found.storedAt());
        assertThat(entry(found)).isEqualTo(entry);
        model.append(entry);
        return entry;
    }

    private Entry entry(ReceivedMessage message) {
        assertThat(message.topic()).isEqualTo(topic);
        assertThat(message.keys()).hasSize(1);
        assertThat(message.priority()).isZero();
        assertThat(message.properties()).doesNotContainKeys("KEYS", "TAGS");
        assertThat(message.sentAt()).isBetween(startedAt, Instant.now().plusSeconds(1));
        assertThat(message.as(String.class))
                .isEqualTo(message.asType(String.class))
                .isEqualTo(new String(message.body(), StandardCharsets.UTF_8));
        return new Entry(
                message.id(),
                message.key().orElseThrow(),
                message.tag().orElseThrow(),
                message.text().strip(),
                message.partition(),
                message.offset(),
                message.storedAt());
    }

    private void resend(Entry original) {
        String id = mq.admin().messages(topic).resend(original.id());
        assertThat(id).isNotEqualTo(original.id());
        Message copy = Message.to(topic).key(original.key()).tag(original.tag()).body(original.body());
        if (mq.admin()
                .messages(topic)
                .find(original.id())
                .orElseThrow()
                .orderingGroup()
                .isPresent()) {
            append(id, copy); // its ordering key selects the partition
        } else {
            arrived(id, copy);
        }
    }

    private void schedule() {
        Schedules schedules = mq.admin().schedules();
        Message tick = Message.to(topic).key("k0").tag(TAGS.get(0)).body("tick");
        if (isSchedulePaused == null) {
            assertThatThrownBy(() -> schedules.run(schedule)).isInstanceOf(InvalidRequestException.class);
        }
        switch (isSchedulePaused == null ? 0 : random.nextInt(6)) {
            case 0 -> {
                schedules.put(
                        random.nextBoolean()
                                ? Schedule.every(schedule, Duration.ofDays(1), tick)
                                : Schedule.cron(schedule, Schedule.CronForm.UNIX, "0 0 29 2 *", tick)
                                        .timeZone(ZoneId.of("Asia/Shanghai"))
                                        .missed(Schedule.MissedTicks.NONE));
                isSchedulePaused = Boolean.TRUE.equals(isSchedulePaused);
            }
            case 1, 2 -> {
                isSchedulePaused = random.nextBoolean();
                assertThat((isSchedulePaused ? schedules.pause(schedule) : schedules.resume(schedule)).paused())
                        .isEqualTo(isSchedulePaused);
            }
            case 3 -> {
                assertThat(schedules.delete(schedule).topic()).isEqualTo(topic);
                isSchedulePaused = null;
            }
            default -> {
                Optional<String> before = schedules.get(schedule).orElseThrow().messageId();
                schedules.run(schedule);
                eventually(
                        () -> assertThat(schedules.get(schedule).orElseThrow().messageId())
                                .isPresent()
                                .isNotEqualTo(before));
                arrived(schedules.get(schedule).orElseThrow().messageId().orElseThrow(), tick);
            }
        }
        assertThat(schedules.list().stream().filter(status -> status.name().equals(schedule)))
                .allMatch(status -> status.next().isEmpty() == status.paused())
                .map(status -> status.paused())
                .isEqualTo(Stream.ofNullable(isSchedulePaused).toList());
    }

    private List<Partition> partitions() {
        return mq.admin().topic(topic).orElseThrow().partitions();
    }

    private void resize() {
        Admin admin = mq.admin();
        int partitions = 1 + random.nextInt(4);
        switch (random.nextInt(4)) {
            case 0 -> admin.putTopic(topic, partitions);
            case 1 -> admin.putTopic(topic, partitions, Map.of("retention.time", "48h"));
            case 2 ->
                admin.configureTopic(
                        topic, settings -> settings.partitions(partitions).defaultRetention());
            default -> {
                int total = admin.partitionNumbers(topic).size() + partitions;
                admin.putTopicWithTotal(topic, total, Map.of());
                eventually(() -> assertThat(partitions()).hasSize(total));
                partitionOfKey.clear();
                return;
            }
        }
        assertThat(admin.topicSettings(topic).orElseThrow().partitions()).isEqualTo(partitions);
        partitionOfKey.clear();
    }

    private void deleteTopic() throws Exception {
        Admin admin = mq.admin();
        assertThat(admin.deleteTopic(topic)).isTrue();
        assertThat(admin.deleteTopic(topic)).isFalse();
        assertThat(admin.topics()).doesNotContain(topic);
        assertThat(admin.topic(topic)).isEmpty();
        assertThat(admin.lag(group, topic)).isEqualTo(Lag.NONE);
        admin.putTopic(topic, 1 + random.nextInt(3));
        model.deleteTopic();
        isSchedulePaused = null;
        partitionOfKey.clear();
        committedInGroup.clear();
        committedInFile.clear();
        Files.deleteIfExists(offsetsFile());
    }

    private void forbidSends() {
        // A database would wait for two heartbeats of every other process.
        if (target.has(EngineFeature.WRITE_ONLY)) {
            mq.admin().configureTopic(topic, settings -> settings.writable(false));
            if (random.nextBoolean()) { // which must change nothing else
                mq.admin().putTopic(topic, 1 + random.nextInt(4));
                partitionOfKey.clear();
            }
            assertThatThrownBy(() ->
                            mq.producer().timeout(PATIENCE).attempts(1).open().send(message()))
                    .isInstanceOf(
                            target.has(EngineFeature.READ_ONLY_IS_OUTAGE)
                                    ? UnavailableException.class
                                    : InvalidRequestException.class);
            mq.admin().configureTopic(topic, settings -> settings.writable(true));
        }
    }

    /** Leases so many messages, and acknowledges most or all of them. */
    private void consume(int wanted, boolean acknowledgesAll) throws Exception {
        List<Entry> waiting = new ArrayList<>(model.waiting());
        List<Lease> leases = new ArrayList<>();
        // It holds all leases at once, also those of one ordering key.
        try (Receiver receiver = mq.receiver(group, topic).unordered().open()) {
            eventually(() -> {
                leases.addAll(receiver.receiveAsync(1 + random.nextInt(8), LEASE, BRIEFLY)
                        .join());
                assertThat(leases.size()).as("leases, of %s", waiting).isGreaterThanOrEqualTo(wanted);
            });
            for (Lease lease : leases) {
                Entry entry = entry(lease.message());
                assertThat(waiting.remove(entry)).as("%s was waiting", entry).isTrue();
                assertThat(lease.message().attempt()).as("attempt of %s", entry).isEqualTo(model.deliver(entry));
                assertThat(lease.deadline()).isAfter(Instant.now());
                once(entry, lease.message());
                if (acknowledgesAll || random.nextInt(3) > 0) {
                    lease.ack();
                    model.acknowledge(entry);
                } else {
                    lease.nack(Duration.ZERO);
                }
            }
        }
    }

    private void once(Entry entry, ReceivedMessage message) throws Exception {
        if (!target.has(EngineFeature.JOINING) || random.nextInt(3) > 0) {
            return;
        }
        boolean isFirst = !handledOnce.contains(entry);
        if (random.nextBoolean()) {
            assertThat(mq.handleOnce(message, target::connect, connection -> {}))
                    .as("first time for %s", entry)
                    .isEqualTo(isFirst);
            handledOnce.add(entry);
        } else {
            try (Connection connection = target.connect()) {
                assertThat(mq.once(message, connection))
                        .as("first time for %s", entry)
                        .isEqualTo(isFirst);
                connection.rollback();
            }
        }
    }

    /** An ordered group holds a key's first message, finds the key blocked, and skips that message. */
    private void skip() {
        String ordered = group + count;
        Admin admin = mq.admin();
        try (Receiver receiver =
                mq.receiver(ordered, topic).ordered().startAt(StartAt.LATEST).open()) {
            List<Message> messages = Stream.generate(() -> message().orderingGroup("hot"))
                    .limit(2)
                    .toList();
            List<Entry> entries = messages.stream()
                    .map(each -> append(producer().send(each).id(), each))
                    .toList();
            assertThat(entry(next(receiver).message())).isEqualTo(entries.get(0));
            eventually(() -> {
                assertThat(receiver.receive(1, LEASE, BRIEFLY)).isEmpty();
                assertThat(admin.blockedKeys(ordered))
                        .isEqualTo(admin.blockedKeys(ordered, 1))
                        .containsExactly(new BlockedKey(
                                "hot",
                                entries.get(0).partition(),
                                entries.get(0).offset(),
                                1,
                                1));
            });
            admin.skip(ordered, entries.get(0).partition(), entries.get(0).offset());
            Lease second = next(receiver);
            assertThat(entry(second.message())).isEqualTo(entries.get(1));
            second.ack();
        }
    }

    private static Lease next(Receiver receiver) {
        List<Lease> leases = new ArrayList<>();
        eventually(() -> {
            leases.addAll(receiver.receive(1, LEASE));
            assertThat(leases).as("leases").isNotEmpty();
        });
        return leases.get(0);
    }

    private Instant someTime() {
        return random.nextInt(3) == 0
                ? pick(List.of(Instant.EPOCH, Instant.now().plusSeconds(3_600)))
                : any(model.entries()).map(Entry::storedAt).orElse(Instant.EPOCH);
    }

    private static Map<Partition, Long> offsets(List<Partition> partitions, ToLongFunction<Partition> offset) {
        return partitions.stream().distinct().collect(Collectors.toMap(partition -> partition, offset::applyAsLong));
    }

    private void reset() {
        Admin admin = mq.admin();
        Optional<Entry> entry = random.nextBoolean() ? any(model.entries()) : Optional.empty();
        Map<Partition, Long> offsets;
        if (entry.isPresent()) {
            Partition partition = entry.get().partition();
            long offset = entry.get().offset() + random.nextInt(2);
            offsets = Map.of(partition, offset);
            ResetEffect effect = model.preview(offsets);
            eventually(() ->
                    assertThat(admin.previewReset(group, partition, offset)).isEqualTo(effect));
            assertThat(admin.reset(group, partition, offset)).isEqualTo(effect);
        } else {
            Instant time = someTime();
            offsets = offsets(
                    model.entries().stream().map(Entry::partition).toList(),
                    partition -> model.offsetAt(partition, time));
            eventually(() -> assertThat(admin.previewReset(group, topic, time)).isEqualTo(model.preview(offsets)));
            if (random.nextBoolean()) {
                admin.reset(group, topic, time);
            } else {
                OffsetChange plan = admin.planReset(group, topic, time);
                OffsetChange done = admin.reset(group, topic, plan.offsets());
                assertThat(done.effect()).isEqualTo(plan.effect());
                assertThat(done.undo()).isEqualTo(plan.undo());
            }
        }
        model.reset(offsets);
        if (target.has(EngineFeature.JOINING)) { // an outbox remembers the id instead
            handledOnce.removeIf(each -> each.offset() >= offsets.getOrDefault(each.partition(), Long.MAX_VALUE));
        }
    }

    private void disableGroup() {
        switch (random.nextInt(3)) {
            case 0 -> mq.admin().pauseGroup(group);
            case 1 -> mq.admin().pauseGroup(group, Duration.ofDays(365));
            default -> mq.admin().configureGroup(group, settings -> settings.enabled(false));
        }
        try (Receiver receiver = mq.receiver(group, topic).open()) {
            assertThat(receiver.receive(8, LEASE, BRIEFLY))
                    .as("leases of a disabled group")
                    .isEmpty();
        }
        mq.admin().resumeGroup(group);
    }

    private void deleteGroup() {
        Admin admin = mq.admin();
        eventually(() -> assertThat(admin.group(group).orElseThrow().members()).isEmpty());
        assertThat(admin.deleteGroup(group)).isTrue();
        assertThat(admin.groups()).doesNotContain(group);
        assertThat(admin.deleteGroup(group)).isFalse();
        createGroup();
        model.deleteGroup();
        if (target.has(EngineFeature.JOINING)) {
            handledOnce.clear();
        }
    }

    private Path offsetsFile() throws Exception {
        return Files.createDirectories(target.folder).resolve("offsets");
    }

    private void read() throws Exception {
        ReaderBuilder builder = mq.reader(topic).filter(readTag == null ? Filter.all() : Filter.tags(readTag));
        int kind = random.nextInt(4);
        Map<Partition, Long> committed = kind == 0 ? committedInGroup : committedInFile;
        Instant time = someTime();
        ToLongFunction<Partition> start = switch (kind) {
            case 0, 1 -> partition -> committed.getOrDefault(partition, 0L);
            case 2 -> model::end;
            default -> partition -> model.offsetAt(partition, time);
        };
        try (Reader reader = (switch (kind) {
                    case 0 -> builder.group(group + "-reader");
                    case 1 -> builder.offsetsIn(offsetsFile());
                    case 2 -> builder.startAt(StartAt.LATEST);
                    default -> builder.startAt(time);
                })
                .open()) {
            assertThat(reader.partitions())
                    .containsAll(model.entries().stream().map(Entry::partition).toList());
            var reading = new Reading(reader, offsets(reader.partitions(), start));
            for (int i = 0; i < 8; i++) {
                reading.step();
                if (kind < 2 && random.nextInt(4) == 0) {
                    reader.commit();
                    committed.putAll(reading.positions);
                }
            }
        }
    }

    /** An open reader with the positions that it must have. */
    private final class Reading {
        private final Reader reader;
        private final Map<Partition, Long> positions;
        private final Set<Partition> paused = new HashSet<>();

        Reading(Reader reader, Map<Partition, Long> positions) {
            this.reader = reader;
            this.positions = positions;
        }

        void step() {
            Partition partition = pick(List.copyOf(positions.keySet()));
            switch (random.nextInt(10)) {
                case 0 -> {
                    long offset = random.nextInt((int) model.end(partition) + 3);
                    reader.seek(partition, offset);
                    positions.put(partition, Math.min(offset, model.end(partition)));
                }
                case 1 -> {
                    Instant time = someTime();
                    reader.seek(time);
                    positions.replaceAll((each, before) -> model.offsetAt(each, time));
                }
                case 2 -> {
                    reader.seekToBeginning();
                    positions.replaceAll((each, before) -> 0L);
                }
                case 3 -> {
                    reader.seekToEnd();
                    positions.replaceAll((each, before) -> model.end(each));
                }
                case 4 -> {
                    if (paused.add(partition)) {
                        reader.pause(partition);
                    } else {
                        paused.remove(partition);
                        reader.resume(partition);
                    }
                }
                case 5 -> send();
                default -> read(1 + random.nextInt(5));
            }
            positions.forEach((each, offset) -> assertThat(unread(each, reader.position(each)))
                    .as("unread in %s", each)
                    .isEqualTo(unread(each, offset)));
            if (readTag == null && paused.isEmpty()) {
                assertThat(reader.lag().messages()).as("reader's lag").isEqualTo(unreadCount());
            }
        }

        private void read(int countMax) {
            List<ReceivedMessage> messages = reader.read(countMax, unreadCount() == 0 ? BRIEFLY : PATIENCE);
            assertThat(messages.size())
                    .as("read, of %s", unreadCount())
                    .isBetween(Math.min(1, unreadCount()), countMax);
            for (ReceivedMessage message : messages) {
                Partition partition = message.partition();
                assertThat(paused).doesNotContain(partition);
                assertThat(unread(partition, positions.getOrDefault(partition, 0L)))
                        .startsWith(entry(message));
                positions.put(partition, message.offset() + 1);
            }
        }

        private List<Entry> unread(Partition partition, long offset) {
            return model.from(partition, offset).stream()
                    .filter(entry -> readTag == null || entry.tag().equals(readTag))
                    .toList();
        }

        private int unreadCount() {
            return positions.entrySet().stream()
                    .filter(position -> !paused.contains(position.getKey()))
                    .mapToInt(position ->
                            unread(position.getKey(), position.getValue()).size())
                    .sum();
        }
    }

    private void lookUp() {
        Admin admin = mq.admin();
        TopicMessages messages = admin.messages(topic);
        String key = "k" + random.nextInt(6);
        String tag = pick(TAGS);
        Instant time = someTime();
        List<Entry> ofKey = model.where(entry -> entry.key().equals(key));
        assertThat(messages.withKey(key, 1_000)).map(this::entry).containsExactlyInAnyOrderElementsOf(ofKey);
        assertThat(messages.withBinaryKey(key.getBytes(StandardCharsets.UTF_8), 1_000))
                .map(this::entry)
                .containsExactlyInAnyOrderElementsOf(ofKey);
        assertThat(messages.browse(MessageSelection.ALL))
                .map(this::entry)
                .containsExactlyInAnyOrderElementsOf(model.entries());
        assertThat(messages.browse(MessageSelection.ALL.tag(tag).from(time).newestFirst()))
                .map(this::entry)
                .isSortedAccordingTo(Comparator.comparing(Entry::storedAt).reversed())
                .containsExactlyInAnyOrderElementsOf(model.where(
                        entry -> entry.tag().equals(tag) && !entry.storedAt().isBefore(time)));
        assertThat(messages.find(target.name + "-missing")).isEmpty();
        any(model.entries()).ifPresent(entry -> {
            int number = admin.partitionNumbers(topic).getOrDefault(entry.partition(), -1);
            assertThat(messages.find(number, entry.offset()).map(this::entry)).contains(entry);
            boolean isDone = !model.waiting().contains(entry);
            eventually(() -> {
                assertThat(messages.trace(entry.id()).stream()
                                .anyMatch(
                                        trace -> trace.group().equals(group) && trace.state() == GroupTrace.State.DONE))
                        .as("traced as done: %s", entry)
                        .isEqualTo(isDone);
                if (isDone) {
                    assertThat(admin.lags(topic).getOrDefault(group, Lag.NONE).messages())
                            .as("lags")
                            .isEqualTo(model.waiting().size());
                }
            });
        });
        assertThat(admin.topics()).contains(topic);
        assertThat(admin.groups()).contains(group);
        assertThat(admin.health().status()).isNotEqualTo(Health.Status.DOWN);
        assertThat(admin.problems())
                .extracting(Health.Problem::kind)
                .doesNotContain("unavailable", "shard-stopped", "corruption", "read-only");
    }
}
