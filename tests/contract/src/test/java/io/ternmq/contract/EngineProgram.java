package io.ternmq.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.ConsumerBuilder;
import io.ternmq.DeadLetterQueue;
import io.ternmq.DelayedQueue;
import io.ternmq.Filter;
import io.ternmq.Lease;
import io.ternmq.Message;
import io.ternmq.MessageHeader;
import io.ternmq.MessageSelection;
import io.ternmq.OutcomeUnknownException;
import io.ternmq.PartlyHandledException;
import io.ternmq.Producer;
import io.ternmq.Reader;
import io.ternmq.RecallResult;
import io.ternmq.ReceivedMessage;
import io.ternmq.Receiver;
import io.ternmq.ReservedSend;
import io.ternmq.Retry;
import io.ternmq.RetryLaterException;
import io.ternmq.SendReceipt;
import io.ternmq.StartAt;
import io.ternmq.Subscription;
import io.ternmq.TernMQ;
import io.ternmq.TernMQBuilder;
import io.ternmq.Transaction;
import io.ternmq.TransactionChecker;
import io.ternmq.UnavailableException;
import io.ternmq.contract.QueueModel.Item;
import io.ternmq.contract.QueueModel.Member;
import io.ternmq.contract.QueueModel.Outcome;
import io.ternmq.contract.QueueModel.State;
import java.io.IOException;
import java.sql.Connection;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.jspecify.annotations.Nullable;

/** Runs random steps of the Java API on several instances of one queue, and compares them with a {@link QueueModel}. */
final class EngineProgram implements AutoCloseable {

    private static final Duration PATIENCE = Duration.ofSeconds(Long.getLong("ternmq.patience", 100));
    private static final Duration SHORT_LEASE = Duration.ofSeconds(10);
    private static final Duration RETRY_DELAY = Duration.ofMillis(20);
    private static final List<String> TAGS = List.of("paid", "refunded", "shipped");
    private static final byte[] BYTES = {0, -1};
    private static final int INSTANCES = 3;

    enum Operation {
        SEND,
        SEND_LIST,
        SEND_ASYNC,
        DELAY_BRIEFLY,
        DELAY,
        MOVE,
        CANCEL,
        PREPARE,
        DECIDE,
        JOIN_TRANSACTIONS,
        START,
        STOP,
        PAUSE_OR_RESUME,
        BLOCK_HANDLERS,
        RETRY_DEAD_LETTERS,
        RESIZE,
        SETTLE,
        /** Takes half a minute. */
        OUTLAST_LEASES
    }

    /** A step draws its arguments from its own seed, so that other steps can be removed. */
    record Step(Operation operation, int seed) {
        @Override
        public String toString() {
            return operation.name();
        }
    }

    /**
     * @param isShared whether several instances can open the queue
     * @param database opens a connection whose transactions sends can join; null if the engine has none
     */
    record Target(
            Supplier<TernMQBuilder> queue,
            boolean isShared,
            @Nullable Callable<Connection> database) {}

    private record Running(Member member, Subscription subscription) {}

    private record Timer(Item item, SendReceipt receipt) {}

    private record Prepared(Item item, Transaction transaction) {}

    private final Target target;
    private final List<Step> steps;
    private final String group;
    private final List<String> topics;
    private final boolean isOrdered;
    private final boolean changesFilters;
    private final StartAt start;
    private final int keyCount;
    private final QueueModel model;
    private final TernMQ mq;
    private final Producer producer;
    private final Map<Integer, TernMQ> instances = new HashMap<>();
    private final List<Running> running = new ArrayList<>();
    private final List<Timer> timers = new ArrayList<>();
    private final List<Timer> firedTimers = new ArrayList<>();
    private final List<Prepared> prepared = new ArrayList<>();
    private volatile CountDownLatch gate = new CountDownLatch(0);
    private Random random;
    private int itemCount;

    /** @param name unique within the queue */
    EngineProgram(Target target, String name, long seed, List<Step> steps) {
        this.target = target;
        this.steps = steps;
        random = new Random(new SplittableRandom(seed).nextLong());
        List<String> prefixes = List.of("orders-", "order.created.", "订单");
        group = pick(prefixes) + name;
        topics = Stream.of("a", "b")
                .limit(1 + random.nextInt(2))
                .map(suffix -> pick(prefixes) + name + suffix)
                .toList();
        isOrdered = random.nextInt(3) > 0;
        changesFilters = random.nextBoolean();
        start = random.nextInt(3) == 0 ? StartAt.LATEST : StartAt.EARLIEST;
        keyCount = pick(List.of(1, 4, 40));
        model = new QueueModel(isOrdered, start == StartAt.LATEST);
        mq = target.queue
                .get()
                .transactions("shop-" + name, message -> TransactionChecker.Decision.UNKNOWN)
                .open();
        producer = mq.producer().timeout(PATIENCE).attempts(10).open();
    }

    /** Each program favours some operations and lacks others, so that the favoured ones meet often. */
    static List<Step> generate(long seed, int count, boolean mayOutlastLeases) {
        var random = new SplittableRandom(~seed);
        List<Operation> drawn =
                new ArrayList<>(List.of(Operation.START, Operation.START, Operation.SEND_LIST, Operation.SETTLE));
        for (Operation operation : EnumSet.range(Operation.SEND, Operation.SETTLE)) {
            drawn.addAll(Collections.nCopies(random.nextInt(4), operation));
        }
        List<Step> steps = new ArrayList<>();
        while (steps.size() < count) {
            steps.add(new Step(drawn.get(random.nextInt(drawn.size())), random.nextInt()));
        }
        if (mayOutlastLeases) {
            // Handlers stay blocked during the steps in between.
            List<Step> slow = steps.subList(random.nextInt(count / 4), count / 2);
            slow.removeIf(step -> step.operation == Operation.STOP || step.operation == Operation.SETTLE);
            slow.add(0, new Step(Operation.BLOCK_HANDLERS, 0));
            slow.add(new Step(Operation.OUTLAST_LEASES, 0));
        }
        return steps;
    }

    /** Returns the number of different pairs of operations that met on one message. */
    long run() throws Exception {
        for (Step step : steps) {
            random = new Random(step.seed);
            run(step.operation);
            model.record(step.operation.name());
            assertThat(model.violations()).isEmpty();
        }
        drain();
        return model.pairCount();
    }

    private void run(Operation operation) throws Exception {
        switch (operation) {
            case SEND -> producer.send(published(pick(topics), QueueModel.DIRECT));
            case SEND_LIST -> producer.send(several(QueueModel.DIRECT));
            case SEND_ASYNC -> {
                List<CompletableFuture<?>> sends = new ArrayList<>();
                several(QueueModel.DIRECT).forEach(message -> sends.add(producer.sendAsync(message)));
                sends.add(producer.sendAsync(several(QueueModel.DIRECT)));
                sends.forEach(CompletableFuture::join);
            }
            case DELAY_BRIEFLY -> delayBriefly();
            case DELAY -> delay();
            case MOVE -> take(timers).ifPresent(this::move);
            case CANCEL -> take(timers).ifPresent(this::cancel);
            case PREPARE -> prepare();
            case DECIDE -> take(prepared).ifPresent(this::decide);
            case JOIN_TRANSACTIONS -> joinTransactions();
            case START -> start(subset(topics), changesFilters ? subset(TAGS) : Set.copyOf(TAGS));
            case STOP -> take(running).ifPresent(this::stop);
            case PAUSE_OR_RESUME -> take(running).ifPresent(this::pauseOrResume);
            case BLOCK_HANDLERS -> gate = gate.getCount() == 0 ? new CountDownLatch(1) : gate;
            case RETRY_DEAD_LETTERS -> retryDeadLetters();
            case RESIZE -> mq.admin().putTopic(pick(topics), 1 + random.nextInt(7));
            case SETTLE -> settle();
            case OUTLAST_LEASES -> observe(SHORT_LEASE.multipliedBy(3));
        }
    }

    private Item item(String topic) {
        List<Outcome> failures = switch (random.nextInt(16)) {
            case 0, 1 -> List.of(Outcome.RETRY);
            case 2 -> List.of(Outcome.RETRY, Outcome.DEAD_LETTER);
            case 3 -> List.of(Outcome.DEAD_LETTER, Outcome.DEAD_LETTER, Outcome.RETRY, Outcome.DEAD_LETTER);
            default -> List.of();
        };
        var item = new Item(
                "m" + itemCount++, topic, "k" + random.nextInt(keyCount), pick(TAGS), random.nextInt(4) == 0, failures);
        model.add(item);
        return item;
    }

    private static boolean hasOrderingKey(Item item) {
        return !item.key.endsWith("1");
    }

    private static Message message(Item item) {
        Message plain =
                Message.to(item.topic).tag(item.tag).property("name", item.name).property("kind", item.tag);
        Message keyed = hasOrderingKey(item) ? plain.orderingGroup(item.key) : plain.key(item.key);
        if (!item.isBinary) {
            return keyed.body(item.name);
        }
        return (hasOrderingKey(item) ? keyed.binaryKey(BYTES) : keyed)
                .header("schema", BYTES)
                .nullBody();
    }

    private Item identify(ReceivedMessage message) {
        Item item = model.item(message.property("name").orElseThrow());
        model.check(
                message.topic().equals(item.topic)
                        && message.tag().equals(Optional.of(item.tag))
                        && (hasOrderingKey(item) ? message.orderingGroup() : message.key())
                                .equals(Optional.of(item.key))
                        && message.text().equals(item.isBinary ? "" : item.name)
                        && message.isBodyNull() == item.isBinary
                        && Arrays.equals(message.binaryKey().orElse(null), BYTES)
                                == (item.isBinary && hasOrderingKey(item))
                        && message.headers().contains(MessageHeader.of("schema", BYTES)) == item.isBinary,
                "fields of " + item.name + " changed: " + message);
        return item;
    }

    private Message published(String topic, String path) {
        Item item = item(topic);
        model.publish(item, path);
        return message(item);
    }

    private List<Message> several(String path) {
        String topic = pick(topics);
        return IntStream.range(0, 1 + random.nextInt(16))
                .mapToObj(i -> published(topic, path))
                .toList();
    }

    private void delayBriefly() {
        Instant due = Instant.now().plusSeconds(1);
        String topic = pick(topics);
        for (int i = 0; i < 6; i++) {
            Item item = item(topic);
            model.publish(item, QueueModel.UNORDERED);
            producer.send(message(item).deliverAt(due));
            if (Instant.now().plusMillis(100).isBefore(due)) { // an overdue message is sent directly
                model.setPath(item, "due " + due);
            }
        }
    }

    private void delay() {
        Item item = item(pick(topics));
        Message message = message(item).delay(Duration.ofMinutes(pick(List.of(15, 90, 50_000))));
        if (random.nextBoolean()) {
            timers.add(new Timer(item, producer.send(message)));
        } else {
            ReservedSend reserved = producer.reserve(message);
            timers.add(new Timer(item, reserved.receipt()));
            reserved.send();
        }
    }

    private void move(Timer timer) {
        DelayedQueue delayed = mq.admin().delayed(timer.item.topic);
        DelayedQueue.Entry entry = delayed.find(timer.receipt.id()).orElseThrow();
        assertThat(identify(entry.message())).isSameAs(timer.item);
        long delayMs = pick(List.of(-1_000L, 200L, 1_000_000L, 9_000_000L, 9_000_000_000L));
        if (delayMs < 1_000) {
            model.publish(timer.item, QueueModel.UNORDERED);
            firedTimers.add(timer);
        } else {
            timers.add(timer);
        }
        assertThat(delayed.move(entry, Instant.now().plusMillis(delayMs))).isTrue();
    }

    private void cancel(Timer timer) {
        DelayedQueue delayed = mq.admin().delayed(timer.item.topic);
        switch (random.nextInt(3)) {
            case 0 ->
                assertThat(delayed.cancel(delayed.find(timer.receipt.id()).orElseThrow()))
                        .isTrue();
            case 1 -> assertThat(mq.recall(timer.receipt)).isEqualTo(RecallResult.CANCELLED);
            default ->
                assertThat(producer.recall(
                                timer.item.topic, timer.receipt.recallHandle().orElseThrow()))
                        .isEqualTo(RecallResult.CANCELLED);
        }
        model.forbid(timer.item);
        assertThat(delayed.next(1_000))
                .as("waiting after a cancellation")
                .extracting(entry -> identify(entry.message()))
                .doesNotContain(timer.item);
    }

    private void prepare() {
        Item item = item(pick(topics));
        try {
            prepared.add(new Prepared(item, mq.prepare(message(item))));
        } catch (OutcomeUnknownException | UnavailableException timeout) { // its timeout cannot be raised
            model.forbid(item);
        }
    }

    private void decide(Prepared open) {
        try (Transaction transaction = open.transaction) {
            if (random.nextInt(3) == 0) {
                model.forbid(open.item);
                transaction.rollback();
            } else {
                model.publish(open.item, "prepared");
                transaction.commit();
            }
        }
    }

    /** Runs transactions one after the other. While one stays open, another connection commits. */
    private void joinTransactions() throws Exception {
        if (target.database == null) {
            return;
        }
        try (Connection own = target.database.call();
                Connection other = target.database.call()) {
            own.setAutoCommit(false);
            other.setAutoCommit(false);
            for (int i = 0; i < 4; i++) {
                Item item = item(pick(topics));
                mq.joining(own).send(message(item));
                for (int rounds = pick(List.of(0, 0, 0, 1, 7)); rounds > 0; rounds--) {
                    mq.joining(other).send(published(pick(topics), "joined by another"));
                    other.commit();
                    observe(Duration.ofMillis(200));
                }
                if (random.nextInt(5) == 0) {
                    model.forbid(item);
                    own.rollback();
                } else {
                    model.publish(item, "joined");
                    own.commit();
                }
            }
        }
    }

    private void start(Set<String> subscribed, Set<String> tags) {
        if (running.size() == INSTANCES) {
            stop(running.remove(0));
        }
        int number = IntStream.range(0, INSTANCES)
                .filter(free -> running.stream().noneMatch(each -> each.member.instance() == free))
                .findFirst()
                .orElseThrow();
        // The members of one instance must agree on their filter.
        var member = new Member(
                number,
                subscribed,
                target.isShared || running.isEmpty()
                        ? tags
                        : running.get(0).member.tags());
        Filter filter = filter(member.tags(), random.nextInt(3) == 0 && target.isShared);
        TernMQ instance = target.isShared
                ? instances.computeIfAbsent(number, absent -> target.queue.get().open())
                : mq;
        ConsumerBuilder consumer = instance.consumer(group)
                .startAt(start)
                .concurrency(pick(List.of(1, 4, 32)))
                .closeTimeout(PATIENCE)
                .handlerTimeout(Duration.ofHours(1))
                .retry(Retry.every(RETRY_DELAY).attempts(1_000).deadLetterOn(IOException.class));
        if (steps.stream().anyMatch(step -> step.operation == Operation.OUTLAST_LEASES)) {
            consumer.invisible(SHORT_LEASE);
        }
        int batchSize = pick(List.of(1, 1, 5, 1_000));
        for (String topic : subscribed) {
            if (batchSize == 1) {
                consumer.on(topic, filter, message -> handle(member, List.of(message)));
            } else {
                consumer.onBatch(topic, filter, batchSize, batch -> handle(member, batch));
            }
        }
        model.join(member);
        running.add(new Running(member, (isOrdered ? consumer.ordered() : consumer).start()));
    }

    private static Filter filter(Set<String> tags, boolean isSql) {
        if (tags.size() == TAGS.size()) {
            return Filter.all();
        }
        return isSql
                ? Filter.sql("kind IN ('" + String.join("', '", tags) + "')")
                : Filter.tags(tags.toArray(String[]::new));
    }

    private void handle(Member member, List<ReceivedMessage> batch) throws InterruptedException {
        Map<String, Throwable> failures = new HashMap<>();
        for (ReceivedMessage message : batch) {
            Item item = identify(message);
            Outcome outcome = model.begin(member, item);
            gate.await();
            model.end(item, outcome);
            if (outcome != Outcome.ACKNOWLEDGE) {
                failures.put(
                        message.id(),
                        outcome == Outcome.RETRY ? new RetryLaterException(RETRY_DELAY) : new IOException("invalid"));
                if (isOrdered) {
                    break;
                }
            }
        }
        if (!failures.isEmpty()) {
            throw new PartlyHandledException(failures);
        }
    }

    private void stop(Running stopped) {
        gate.countDown();
        model.leave(stopped.member);
        stopped.subscription.close();
        if (random.nextBoolean() && target.isShared) {
            instances.remove(stopped.member.instance()).close();
        }
        eventually(() ->
                assertThat(mq.admin().group(group).orElseThrow().members()).hasSizeLessThanOrEqualTo(running.size()));
    }

    private void pauseOrResume(Running chosen) {
        running.add(chosen);
        if (chosen.subscription.isPaused()) {
            chosen.subscription.resume();
        } else {
            chosen.subscription.pause();
        }
        model.setPaused(chosen.member, chosen.subscription.isPaused());
    }

    private void retryDeadLetters() {
        DeadLetterQueue letters = mq.admin().deadLetters(group);
        List<Item> dead = model.in(State.DEAD);
        Map<Item, String> handles = new HashMap<>();
        eventually(() -> {
            letters.browse(MessageSelection.ALL)
                    .filter(letter -> !letter.resolved())
                    .forEach(letter -> handles.put(identify(letter.message()), letter.handle()));
            assertThat(handles.keySet()).as("dead letters").containsAll(dead);
        });
        for (Item item : dead) {
            model.publish(item, QueueModel.UNORDERED);
            letters.retry(handles.get(item));
        }
    }

    /** The patience applies to each message, because a database's processes may have to take turns. */
    private void settle() {
        gate.countDown();
        for (List<Item> owed = model.owed();
                !owed.isEmpty() && model.violations().isEmpty();
                owed = model.owed()) {
            List<Item> before = owed;
            eventually(() -> assertThat(model.owed().containsAll(before))
                    .withFailMessage(() -> "owed from " + start + " to "
                            + running.stream().map(Running::member).toList() + ": " + before.get(0))
                    .isFalse());
        }
        assertThat(model.violations()).isEmpty();
    }

    /** Ends all that is open. Every message must then arrive, and the lag must return to 0. */
    private void drain() {
        timers.forEach(this::cancel);
        prepared.forEach(this::decide);
        settle();
        while (!running.isEmpty()) {
            stop(running.remove(0));
        }
        start(Set.copyOf(topics), Set.copyOf(TAGS));
        do {
            retryDeadLetters();
            settle();
        } while (!model.in(State.DEAD).isEmpty());
        topics.forEach(this::checkContent);
        eventually(() -> assertThat(running.get(0).subscription.lag().messages())
                .as("lag")
                .isZero());
        firedTimers.forEach(timer -> assertThat(mq.recall(timer.receipt))
                .as("recall of %s", timer.item)
                .isEqualTo(RecallResult.DELIVERED));
        assertThat(model.violations()).isEmpty();
    }

    /** A reader, another group and the admin API must all see the published messages, and no others. */
    private void checkContent(String topic) {
        Set<String> expected = model.contentOf(topic);
        if (expected.isEmpty()) {
            return;
        }
        Set<String> read = new HashSet<>();
        Set<String> received = new HashSet<>();
        try (TernMQ fresh = target.isShared ? target.queue.get().open() : null;
                Reader reader = (fresh == null ? mq : fresh)
                        .reader(topic)
                        .startAt(StartAt.EARLIEST)
                        .open();
                Receiver receiver = (fresh == null ? mq : fresh)
                        .receiver("audit-" + group, topic)
                        .open()) {
            eventually(() -> {
                reader.read(256, RETRY_DELAY).forEach(message -> read.add(identify(message).name));
                for (Lease lease : receiver.receive(32, SHORT_LEASE.multipliedBy(6), RETRY_DELAY)) {
                    received.add(identify(lease.message()).name);
                    if (received.size() == 1) {
                        lease.extend(SHORT_LEASE);
                        lease.ack();
                    }
                }
                assertThat(read).as("read").isEqualTo(expected);
                assertThat(received).as("received").isEqualTo(expected);
            });
        }
        assertThat(mq.admin().messages(topic).browse(MessageSelection.ALL).map(message -> identify(message).name))
                .as("browsed")
                .hasSameElementsAs(expected);
    }

    private void observe(Duration duration) {
        await().pollDelay(duration)
                .atMost(duration.plus(PATIENCE))
                .dontCatchUncaughtExceptions()
                .until(() -> true);
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(50))
                .pollInSameThread()
                .dontCatchUncaughtExceptions()
                .untilAsserted(assertion);
    }

    private <T> T pick(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }

    private <T> Optional<T> take(List<T> values) {
        return values.isEmpty() ? Optional.empty() : Optional.of(values.remove(random.nextInt(values.size())));
    }

    private Set<String> subset(List<String> values) {
        return values.stream().map(any -> pick(values)).collect(Collectors.toCollection(TreeSet::new));
    }

    @Override
    public void close() {
        gate.countDown();
        instances.values().forEach(TernMQ::close);
        mq.close();
    }
}
