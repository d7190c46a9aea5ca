package io.ternmq.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.AllocationStrategies;
import io.ternmq.AllocationStrategy;
import io.ternmq.ConsumerBuilder;
import io.ternmq.DeadLetterQueue;
import io.ternmq.DelayedQueue;
import io.ternmq.Filter;
import io.ternmq.GroupDescription;
import io.ternmq.Lag;
import io.ternmq.Lease;
import io.ternmq.Message;
import io.ternmq.MessageHeader;
import io.ternmq.MessageSelection;
import io.ternmq.OutcomeUnknownException;
import io.ternmq.PartlyHandledException;
import io.ternmq.Producer;
import io.ternmq.ProducerBuilder;
import io.ternmq.Reader;
import io.ternmq.RecallResult;
import io.ternmq.ReceivedMessage;
import io.ternmq.Receiver;
import io.ternmq.ReceiverBuilder;
import io.ternmq.RequestFailedException;
import io.ternmq.RequestHandler;
import io.ternmq.ReservedSend;
import io.ternmq.Retry;
import io.ternmq.RetryLaterException;
import io.ternmq.SendInterceptor;
import io.ternmq.SendReceipt;
import io.ternmq.StartAt;
import io.ternmq.Subscription;
import io.ternmq.TernMQ;
import io.ternmq.Transaction;
import io.ternmq.TransactionChecker.Decision;
import io.ternmq.UnavailableException;
import io.ternmq.contract.QueueModel.Item;
import io.ternmq.contract.QueueModel.Member;
import io.ternmq.contract.QueueModel.Mode;
import io.ternmq.contract.QueueModel.Outcome;
import io.ternmq.contract.QueueModel.State;
import java.io.IOException;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.SQLException;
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
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One group, whose instances join, pause, change and die while messages arrive in every way; see {@link QueueModel}. */
final class DeliveryProgram extends Program {

    private static final Duration SHORT_LEASE = Duration.ofSeconds(10);
    private static final Duration RETRY_DELAY = Duration.ofMillis(20);
    private static final String LANE = "v2";
    private static final int INSTANCES = 3;
    private static final List<String> TENANTS = List.of("", "acme", "b=c d", "大客户");

    /** With this many messages in one partition, a fair key is parked. */
    private static final int FLOOD_COUNT = 300;

    enum Operation {
        SEND,
        SEND_LIST,
        SEND_ASYNC,
        SEND_ONE_WAY,
        DELAY_BRIEFLY,
        DELAY,
        MOVE,
        CANCEL,
        PREPARE,
        DECIDE,
        JOIN_TRANSACTIONS,
        REQUEST,
        START,
        STOP,
        PAUSE_OR_RESUME,
        BROADCAST,
        BLOCK_HANDLERS,
        RETRY_DEAD_LETTERS,
        RESIZE,
        SETTLE,
        // The others make a program wait for leases or transaction checks.
        LEAVE_TO_CHECKER,
        CRASH_CONSUMER,
        CRASH_SENDER,
        OUTLAST_LEASES,
        // These are only for fair groups.
        FLOOD,
        PAUSE_OR_RESUME_KEY,
        CHANGE_WEIGHT_AND_RATE
    }

    /** @param subscription null for a receiver */
    private record Running(Member member, @Nullable Subscription subscription, Runnable stop) {}

    private record Timer(Item item, SendReceipt receipt) {}

    private record Prepared(Item item, Transaction transaction) {}

    private final boolean isSlow;
    private final boolean isFair;
    private final String group = name("group");
    private final List<String> topics =
            Stream.of("a", "b").limit(1 + random.nextInt(2)).map(this::name).toList();
    private final Mode mode;
    private final boolean changesFilters = random.nextBoolean();
    private final boolean hasLanes;
    private final StartAt start = random.nextInt(3) == 0 ? StartAt.LATEST : StartAt.EARLIEST;
    private final int keyCount = pick(List.of(1, 4, 40));
    private final AllocationStrategy strategy =
            pick(List.of(AllocationStrategies.average(), AllocationStrategies.circular()));
    private final QueueModel model;
    private final Map<Integer, Target.Instance> instances = new HashMap<>();
    private final List<Running> running = new ArrayList<>();
    private final List<Timer> timers = new ArrayList<>();
    private final List<Timer> firedTimers = new ArrayList<>();
    private final List<Prepared> prepared = new ArrayList<>();
    private final Map<String, Decision> decisions = new ConcurrentHashMap<>();
    private final List<Set<String>> interruptedLists = new ArrayList<>();
    private final Set<String> broadcast = ConcurrentHashMap.newKeySet();
    private final ExecutorService threads = Executors.newCachedThreadPool();

    /** The handlers of a dead instance wait here, so that they report nothing. */
    private final CountDownLatch ended = new CountDownLatch(1);

    private volatile CountDownLatch gate = new CountDownLatch(0);
    private Target.Instance sender;
    private TernMQ mq;
    private Producer producer;
    private @Nullable Subscription broadcasting;
    private int itemCount;
    private int memberCount;
    private int crashCount;

    DeliveryProgram(Target target, long seed, boolean isSlow) {
        super(target, seed);
        this.isSlow = isSlow;
        this.isFair = isFair(seed);
        Mode drawn = pick(List.of(Mode.LEASES, Mode.ORDERED_LEASES, Mode.ORDERED_LEASES, Mode.OFFSETS));
        mode = drawn == Mode.OFFSETS && (isFair || !target.has(EngineFeature.ALLOCATION)) ? Mode.LEASES : drawn;
        hasLanes = random.nextBoolean() && !changesFilters && mode != Mode.OFFSETS;
        model = new QueueModel(mode, start == StartAt.LATEST);
        openSender();
        if (hasLanes) { // a lane opens with its consumer only if the topic exists
            topics.forEach(topic -> mq.admin().putTopic(topic, 2));
        }
        if (isFair) {
            makeFair();
        }
    }

    /** The property {@code ternmq.fair} makes every group fair. */
    private static boolean isFair(long seed) {
        return Math.floorMod(seed, 4) == 3 || Boolean.getBoolean("ternmq.fair");
    }

    private void makeFair() {
        int common = pick(List.of(0, 0, 2, 8));
        int own = pick(List.of(0, 1, 3));
        String special = pick(TENANTS);
        mq.admin()
                .configureGroup(
                        group,
                        settings -> settings.fairBy("tenant")
                                .concurrencyPerKey(common)
                                .keyConcurrency(special, own));
        for (String tenant : TENANTS) {
            int limit = tenant.equals(special) ? own : common;
            if (limit > 0) {
                model.limitConcurrency(tenant, limit);
            }
        }
    }

    private void openSender() {
        sender = target.open(builder -> builder.transactions(
                "shop-" + target.name, message -> decisions.getOrDefault(identify(message).name, Decision.UNKNOWN)));
        mq = sender.mq;
        producer = mq.producer().timeout(PATIENCE).attempts(10).open();
    }

    static List<Step> generate(long seed, int count, boolean isSlow) {
        var random = new SplittableRandom(~seed);
        List<Enum<?>> always = new ArrayList<>(
                List.of(Operation.START, Operation.START, Operation.START, Operation.SEND_LIST, Operation.SETTLE));
        if (isSlow) {
            always.add(Operation.CRASH_CONSUMER);
        }
        List<Step> steps = generate(
                random,
                count,
                always,
                EnumSet.range(Operation.SEND, isSlow ? Operation.CRASH_SENDER : Operation.SETTLE));
        if (isFair(seed)) {
            Stream.of(
                            Operation.FLOOD,
                            Operation.PAUSE_OR_RESUME_KEY,
                            Operation.PAUSE_OR_RESUME_KEY,
                            Operation.CHANGE_WEIGHT_AND_RATE,
                            Operation.BLOCK_HANDLERS)
                    .flatMap(operation -> Stream.of(operation, operation))
                    .forEach(operation ->
                            steps.add(random.nextInt(steps.size()), new Step(operation, random.nextInt())));
        }
        if (isSlow && random.nextInt(4) == 0) {
            // Handlers stay blocked during the steps in between.
            List<Step> slow = steps.subList(random.nextInt(count / 4), count / 2);
            slow.removeIf(step -> step.operation() == Operation.STOP || step.operation() == Operation.SETTLE);
            slow.add(0, new Step(Operation.BLOCK_HANDLERS, 0));
            slow.add(new Step(Operation.OUTLAST_LEASES, 0));
        }
        return steps;
    }

    @Override
    void run(Enum<?> operation) throws Exception {
        switch ((Operation) operation) {
            case SEND -> send();
            case SEND_LIST -> producer.send(several(QueueModel.DIRECT));
            case SEND_ASYNC -> {
                List<CompletableFuture<?>> sends = new ArrayList<>();
                for (int i = 0; i < 2; i++) {
                    several(QueueModel.DIRECT).forEach(message -> sends.add(producer.sendAsync(message)));
                    sends.add(producer.sendAsync(several(QueueModel.DIRECT)));
                }
                sends.forEach(CompletableFuture::join);
            }
            case SEND_ONE_WAY -> {
                Item item = item(pick(topics));
                model.publishMaybe(item);
                producer.sendOneWay(message(item));
            }
            case DELAY_BRIEFLY -> delayBriefly();
            case DELAY -> delay();
            case MOVE -> take(timers).ifPresent(this::move);
            case CANCEL -> take(timers).ifPresent(this::cancel);
            case PREPARE -> prepare();
            case DECIDE -> take(prepared).ifPresent(this::decide);
            case JOIN_TRANSACTIONS -> joinTransactions();
            case REQUEST -> request();
            case START ->
                start(
                        subset(topics),
                        changesFilters ? subset(TAGS) : Set.copyOf(TAGS),
                        hasLanes && random.nextInt(3) == 0 ? LANE : "",
                        random.nextInt(5) == 0);
            case STOP -> take(running).ifPresent(this::stop);
            case PAUSE_OR_RESUME -> any(running).ifPresent(this::pauseOrResume);
            case BROADCAST -> toggleBroadcast();
            case BLOCK_HANDLERS -> gate = gate.getCount() == 0 ? new CountDownLatch(1) : gate;
            case RETRY_DEAD_LETTERS -> retryDeadLetters();
            case RESIZE -> mq.admin().putTopic(pick(topics), 1 + random.nextInt(7));
            case SETTLE -> settle();
            case LEAVE_TO_CHECKER ->
                take(prepared).ifPresent(open -> {
                    decideInChecker(open);
                    open.transaction.leaveToChecker();
                });
            case CRASH_CONSUMER -> crashConsumer();
            case CRASH_SENDER -> crashSender();
            case OUTLAST_LEASES -> observe(SHORT_LEASE.multipliedBy(3));
            case FLOOD -> flood();
            case PAUSE_OR_RESUME_KEY -> pauseOrResumeKey(pick(TENANTS));
            case CHANGE_WEIGHT_AND_RATE ->
                mq.admin()
                        .configureGroup(
                                group,
                                settings -> settings.keyWeight(pick(TENANTS), pick(List.of(1, 5, 1_000)))
                                        .keyRate(pick(TENANTS), pick(List.of(0, 200))));
        }
        model.record(operation.name());
        assertThat(model.violations()).isEmpty();
    }

    private Item item(String topic) {
        List<Outcome> failures = switch (random.nextInt(16)) {
            case 0, 1 -> List.of(Outcome.RETRY);
            case 2 -> List.of(Outcome.RETRY, Outcome.DEAD_LETTER);
            case 3 -> List.of(Outcome.DEAD_LETTER, Outcome.DEAD_LETTER, Outcome.RETRY, Outcome.DEAD_LETTER);
            default -> List.of();
        };
        String lane = hasLanes && random.nextInt(3) == 0 ? LANE : "";
        var item = new Item(
                "m" + itemCount++,
                topic,
                "k" + random.nextInt(keyCount),
                pick(TAGS),
                random.nextInt(4) == 0,
                lane,
                failures);
        item.tenant = isFair ? pick(TENANTS) : "";
        model.add(item);
        return item;
    }

    /** The messages share their ordering key, so that they are in one partition. */
    private void flood() {
        String topic = pick(topics);
        String tenant = pick(TENANTS);
        String key = "k" + random.nextInt(keyCount);
        List<Message> messages = new ArrayList<>();
        for (int i = 0; i < FLOOD_COUNT; i++) {
            var item = new Item(
                    "m" + itemCount++,
                    topic,
                    key,
                    pick(TAGS),
                    false,
                    "",
                    i % 100 == 99 ? List.of(Outcome.RETRY) : List.of());
            item.tenant = tenant;
            model.add(item);
            model.publish(item, QueueModel.DIRECT);
            messages.add(message(item));
        }
        producer.send(messages);
    }

    /** A database's running consumers learn of a pause only with a later heartbeat. */
    private void pauseOrResumeKey(String tenant) {
        boolean pauses = !model.resumeTenant(tenant);
        mq.admin().configureGroup(group, settings -> settings.keyPaused(tenant, pauses));
        if (pauses) {
            model.pauseTenant(tenant, running.isEmpty() || !target.setup.scheme.equals("jdbc:"));
        }
        assertThat(mq.admin().fairKeys(group))
                .allMatch(key -> TENANTS.contains(key.key()) && key.inFlight() <= key.lag());
    }

    /** The producer, and not the message, has the lane and the tag. */
    private void send() {
        Item item = item(pick(topics));
        model.publish(item, QueueModel.DIRECT);
        List<SendReceipt> seen = new ArrayList<>();
        ProducerBuilder builder = mq.producer().timeout(PATIENCE).intercept(new SendInterceptor() {
            @Override
            public Message beforeSend(Message message) {
                return message.tag(item.tag);
            }

            @Override
            public void afterSend(Message message, @Nullable SendReceipt receipt, @Nullable Throwable failure) {
                seen.add(receipt);
            }
        });
        SendReceipt receipt = (item.lane.isEmpty() ? builder : builder.lane(item.lane))
                .open()
                .send(withoutLane(item).tag("none"));
        assertThat(seen).containsExactly(receipt);
    }

    private static boolean hasOrderingKey(Item item) {
        return !item.key.endsWith("1");
    }

    private static Message message(Item item) {
        return item.lane.isEmpty() ? withoutLane(item) : withoutLane(item).lane(item.lane);
    }

    private static Message withoutLane(Item item) {
        Message plain =
                Message.to(item.topic).tag(item.tag).property("name", item.name).property("kind", item.tag);
        plain = item.tenant.isEmpty() ? plain : plain.property("tenant", item.tenant);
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
                        && message.lane().orElse("").equals(item.lane)
                        && message.property("tenant").orElse("").equals(item.tenant)
                        && message.property("kind").equals(Optional.of(item.tag))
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
            Transaction transaction = mq.prepare(message(item));
            assertThat(transaction.receipt().partition().topic()).isEqualTo(item.topic);
            prepared.add(new Prepared(item, transaction));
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

    private void decideInChecker(Prepared open) {
        boolean commits = random.nextInt(3) > 0;
        if (commits) {
            model.publish(open.item, QueueModel.UNORDERED);
        } else {
            model.forbid(open.item);
        }
        decisions.put(open.item.name, commits ? Decision.COMMIT : Decision.ROLLBACK);
    }

    private void request() {
        String topic = "requests." + target.name;
        mq.admin().putTopic(topic, 1);
        RequestHandler doubling = request -> Integer.toString(2 * Integer.parseInt(request.text()));
        ConsumerBuilder responder = mq.consumer("responder-" + target.name);
        Subscription responding = (random.nextBoolean()
                        ? responder.answer(topic, doubling)
                        : responder.answer(topic, Filter.tags("sum"), doubling))
                .start();
        try (responding) {
            Message request = Message.to(topic).tag("sum");
            CompletableFuture<ReceivedMessage> failing = mq.requestAsync(request.body("none"), PATIENCE);
            assertThat(mq.request(request.body("21"), PATIENCE).text()).isEqualTo("42");
            assertThatThrownBy(failing::join).hasCauseInstanceOf(RequestFailedException.class);
        }
    }

    /** A broadcast consumer continues from its file, so in all its runs together it gets every message. */
    private void toggleBroadcast() throws IOException {
        if (broadcasting != null) {
            assertThat(broadcasting.close(PATIENCE)).isTrue();
            broadcasting = null;
            return;
        }
        ConsumerBuilder consumer = mq.consumer("broadcast-" + target.name)
                .broadcast()
                .offsetsIn(Files.createDirectories(target.folder).resolve("offsets"));
        topics.forEach(topic -> consumer.on(topic, message -> broadcast.add(identify(message).name)));
        broadcasting = consumer.start();
    }

    /** Runs transactions one after the other. While one stays open, another connection commits. */
    private void joinTransactions() throws Exception {
        if (!target.hasDatabase()) {
            return;
        }
        try (Connection own = target.connect();
                Connection other = target.connect()) {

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
            delayAndCancelInTransactions(own);
        }
    }

    private void delayAndCancelInTransactions(Connection connection) throws SQLException {
        Item item = item(pick(topics));
        Producer joined = mq.joining(connection);
        ReservedSend reserved = joined.reserve(message(item).delay(Duration.ofHours(1)));
        SendReceipt receipt = pick(List.of(reserved.receipt(), reserved.send()));
        connection.commit();
        for (boolean commits : List.of(false, true)) {
            assertThat(joined.recall(receipt)).isEqualTo(RecallResult.CANCELLED);
            if (commits) {
                connection.commit();
            } else {
                connection.rollback();
            }
        }
        model.forbid(item);
    }

    private void start(Set<String> subscribed, Set<String> tags, String lane, boolean isReceiver) {
        if (running.size() == INSTANCES) {
            stop(running.remove(0));
        }
        int number = IntStream.range(0, INSTANCES)
                .filter(free -> running.stream().noneMatch(each -> each.member.instance() == free))
                .findFirst()
                .orElseThrow();
        boolean isShared = target.has(EngineFeature.SHARING);
        boolean receives = isReceiver && mode != Mode.OFFSETS;
        var member = new Member(
                memberCount++,
                number,
                receives ? Set.of(subscribed.iterator().next()) : subscribed,
                isShared || running.isEmpty() ? tags : running.get(0).member.tags(), // one instance has one filter
                lane);
        Filter filter = filter(member.tags(), random.nextInt(3) == 0 && isShared);
        TernMQ instance = isShared ? instances.computeIfAbsent(number, absent -> target.open()).mq : mq;
        model.join(member);
        running.add(receives ? startReceiver(instance, member, filter) : startConsumer(instance, member, filter));
    }

    private Running startConsumer(TernMQ instance, Member member, Filter filter) {
        ConsumerBuilder consumer = instance.consumer(group)
                .startAt(start)
                .concurrency(pick(List.of(1, 4, 32)))
                .closeTimeout(PATIENCE)
                .handlerTimeout(Duration.ofHours(1))
                .retry(Retry.every(RETRY_DELAY).attempts(1_000_000).deadLetterOn(IOException.class))
                .membership((members, assigned) -> model.check(
                        assigned.stream()
                                .allMatch(partition ->
                                        mode == Mode.OFFSETS && member.topics().contains(partition.topic())),
                        member + " was assigned " + assigned))
                .intercept((name, messages, next) -> {
                    model.check(name.equals(group), "intercepted for " + name);
                    next.proceed();
                });
        if (isSlow) {
            consumer.invisible(SHORT_LEASE);
        }
        if (random.nextBoolean()) {
            consumer.executor(threads);
        }
        if (!member.lane().isEmpty()) {
            consumer.lane(member.lane());
        }
        int batchSize = pick(List.of(1, 1, 5, 1_000));
        for (String topic : member.topics()) {
            if (batchSize == 1) {
                consumer.on(topic, filter, message -> handle(member, List.of(message)));
            } else {
                consumer.onBatch(topic, filter, batchSize, batch -> handle(member, batch));
            }
        }
        Subscription subscription = (switch (mode) {
                    case LEASES -> consumer;
                    case ORDERED_LEASES -> consumer.ordered();
                    case OFFSETS -> consumer.allocate(strategy);
                })
                .start();
        assertThat(subscription.group()).isEqualTo(group);
        assertThat(subscription.topics()).isEqualTo(member.topics());
        return new Running(member, subscription, subscription::close);
    }

    /** Nobody renews a receiver's leases, so it does not wait at the gate. */
    private Running startReceiver(TernMQ instance, Member member, Filter filter) {
        ReceiverBuilder builder = instance.receiver(
                        group, member.topics().iterator().next())
                .filter(filter)
                .startAt(start);
        if (!member.lane().isEmpty()) {
            builder.lane(member.lane());
        }
        Receiver receiver = (mode == Mode.ORDERED_LEASES ? builder.ordered() : builder).open();
        var isStopped = new AtomicBoolean();
        int countMax = pick(List.of(1, 8));
        CompletableFuture<Void> loop = CompletableFuture.runAsync(
                        () -> {
                            while (!isStopped.get() && !model.isDead(member)) {
                                settle(
                                        member,
                                        receiver.receive(
                                                countMax,
                                                SHORT_LEASE.multipliedBy(isSlow ? 2 : 60),
                                                BRIEFLY.multipliedBy(3)));
                            }
                        },
                        threads)
                .exceptionally(failure -> {
                    model.check(model.isDead(member), member + " failed: " + failure);
                    return null;
                });
        return new Running(member, null, () -> {
            isStopped.set(true);
            loop.join();
            receiver.close();
        });
    }

    private void settle(Member member, List<Lease> leases) {
        boolean isBlocked = false;
        for (Lease lease : leases) {
            Item item = identify(lease.message());
            Outcome outcome = isBlocked ? Outcome.RETRY : model.begin(member, item);
            model.end(member, item, outcome);
            if (model.isDead(member)) {
                return;
            }
            switch (outcome) {
                case ACKNOWLEDGE -> lease.ack();
                case RETRY -> lease.nack(RETRY_DELAY);
                case DEAD_LETTER -> lease.deadLetter();
            }
            isBlocked = outcome == Outcome.RETRY && mode == Mode.ORDERED_LEASES;
        }
    }

    private void handle(Member member, List<ReceivedMessage> batch) throws InterruptedException {
        Map<String, Throwable> failures = new HashMap<>();
        for (ReceivedMessage message : batch) {
            Item item = identify(message);
            Outcome outcome = model.begin(member, item);
            gate.await();
            model.end(member, item, outcome);
            if (model.isDead(member)) {
                ended.await();
                throw new RetryLaterException(RETRY_DELAY);
            }
            if (outcome != Outcome.ACKNOWLEDGE) {
                failures.put(
                        message.id(),
                        outcome == Outcome.RETRY ? new RetryLaterException(RETRY_DELAY) : new IOException("invalid"));
                if (mode == Mode.ORDERED_LEASES) {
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
        stopped.stop.run();
        if (random.nextBoolean() && target.has(EngineFeature.SHARING)) {
            instances.remove(stopped.member.instance()).close();
        }
        awaitDepartures();
    }

    private void awaitDepartures() {
        eventually(() -> assertThat(
                        mq.admin().group(group).map(GroupDescription::members).orElse(List.of()))
                .hasSizeLessThanOrEqualTo(running.size()));
    }

    /** The members of an embedded queue die with it. Those of {@code mem:} can only abandon their handlers. */
    private void crashConsumer() throws IOException {
        if (target.setup == Target.Setup.FILE) {
            crashSender();
            return;
        }
        take(running).ifPresent(victim -> {
            crashCount++;
            model.crash(victim.member);
            if (target.isDurable()) {
                instances.remove(victim.member.instance()).crash();
            } else if (victim.subscription != null) {
                victim.subscription.close(Duration.ZERO);
            } else {
                victim.stop.run();
            }
            awaitDepartures();
        });
    }

    /** The sender dies during the send of a list. A checker decides its transactions. */
    private void crashSender() throws IOException {
        if (!target.isDurable()) {
            return;
        }
        crashCount++;
        if (broadcasting != null) {
            toggleBroadcast();
        }
        while (!target.has(EngineFeature.SHARING) && !running.isEmpty()) {
            model.crash(running.remove(0).member);
        }
        String topic = pick(topics);
        List<Item> list = Stream.generate(() -> item(topic)).limit(8).toList();
        list.forEach(model::publishMaybe);
        if (target.setup != Target.Setup.SHARDED) {
            interruptedLists.add(list.stream().map(item -> item.name).collect(Collectors.toSet()));
        }
        model.allowRepeats(); // by the outbox's next relay
        var unused =
                producer.sendAsync(list.stream().map(DeliveryProgram::message).toList());
        sender.crash();
        openSender();
        prepared.forEach(this::decideInChecker);
        prepared.forEach(open -> open.transaction.leaveToChecker()); // this JVM must not report it as still open
        prepared.clear();
    }

    private void pauseOrResume(Running chosen) {
        Subscription subscription = chosen.subscription;
        if (subscription == null) {
            return;
        }
        if (subscription.isPaused()) {
            subscription.resume();
        } else if (chosen.member.lane().isEmpty()) { // a paused lane stays open for half a minute
            subscription.pause();
        }
        model.setPaused(chosen.member, subscription.isPaused());
    }

    /** Returns their number. */
    private int retryDeadLetters() {
        DeadLetterQueue letters = mq.admin().deadLetters(group);
        List<Item> dead = model.in(State.DEAD);
        Map<Item, String> handles = new HashMap<>();
        if (crashCount > 0 || mode == Mode.OFFSETS) { // a dead letter may be lost until its message is delivered again
            letters.browse(MessageSelection.ALL)
                    .filter(letter -> !letter.resolved())
                    .forEach(letter -> handles.put(identify(letter.message()), letter.handle()));
            dead = dead.stream().filter(handles::containsKey).toList();
        }
        List<Item> expected = dead;
        eventually(() -> {
            letters.browse(MessageSelection.ALL)
                    .filter(letter -> !letter.resolved())
                    .forEach(letter -> handles.put(identify(letter.message()), letter.handle()));
            assertThat(handles.keySet()).as("dead letters").containsAll(expected);
        });
        for (Item item : dead) {
            model.publish(item, QueueModel.UNORDERED);
            letters.retry(handles.get(item));
        }
        return dead.size();
    }

    private void settle() {
        gate.countDown();
        eventually(() -> assertThat(model.violations().isEmpty() ? model.owed() : List.<Item>of())
                .as(
                        "owed from %s to %s",
                        start, running.stream().map(Running::member).toList())
                .isEmpty());
        assertThat(model.violations()).isEmpty();
    }

    /** Replaces the members by one for each tag while messages arrive, so that no filter includes another. */
    private void rollThroughFilters() {
        for (String tag : TAGS) {
            start(Set.copyOf(topics), Set.of(tag), "", false);
            producer.send(several(QueueModel.DIRECT));
        }
        for (int i = 0; i < 4; i++) {
            producer.send(several(QueueModel.DIRECT));
        }
        settle();
    }

    @Override
    String finish() throws IOException {
        timers.forEach(this::cancel);
        prepared.forEach(this::decide);
        settle();
        TENANTS.stream()
                .filter(model::resumeTenant)
                .forEach(tenant -> mq.admin().configureGroup(group, settings -> settings.keyPaused(tenant, false)));
        if (changesFilters) {
            rollThroughFilters();
        }
        while (!running.isEmpty()) {
            stop(running.remove(0));
        }
        start(Set.copyOf(topics), Set.copyOf(TAGS), "", false);
        Subscription last = Objects.requireNonNull(running.get(0).subscription);
        settle();
        while (!model.owedDeadLetters().isEmpty()) {
            eventually(() -> assertThat(retryDeadLetters())
                    .as("dead letters of %s", model.owedDeadLetters())
                    .isPositive());
            settle();
        }
        topics.forEach(this::checkContent);
        if (broadcasting != null) { // a running consumer finds new partitions only after 20 s
            toggleBroadcast();
        }
        toggleBroadcast();
        for (String topic : topics) {
            eventually(() -> assertThat(broadcast).as("broadcast").containsAll(model.contentOf(topic, false)));
        }
        assertThat(broadcast)
                .isSubsetOf(topics.stream()
                        .flatMap(topic -> model.contentOf(topic, true).stream())
                        .toList());
        eventually(() -> assertThat(last.lag().messages()).as("lag").isZero());
        eventually(() -> assertThat(mq.admin().fairKeys(group)).isEmpty());
        eventually(() -> assertThat(mq.admin().outboxLag().orElse(Lag.NONE).messages())
                .as("outbox lag")
                .isZero());
        firedTimers.forEach(timer -> assertThat(mq.recall(timer.receipt))
                .as("recall of %s", timer.item)
                .isEqualTo(RecallResult.DELIVERED));
        assertThat(model.violations()).isEmpty();
        toggleBroadcast();
        stop(running.remove(0));
        deleteAll(mq.admin());
        return (isFair ? "fair " : "") + mode + ", " + crashCount + " crashes, " + model.pairCount()
                + " pairs of operations";
    }

    /** A reader, another group and the admin API must all see the published messages, and no others. */
    private void checkContent(String topic) {
        Set<String> expected = model.contentOf(topic, false);
        Set<String> allowed = model.contentOf(topic, true);
        if (expected.isEmpty()) {
            return;
        }
        Set<String> read = new HashSet<>();
        Set<String> received = new HashSet<>();
        Target.Instance fresh = target.has(EngineFeature.SHARING) ? target.open() : sender;
        try (Reader reader = fresh.mq.reader(topic).startAt(StartAt.EARLIEST).open();
                Receiver receiver = fresh.mq.receiver("audit-" + group, topic).open()) {
            eventually(() -> {
                reader.read(256, RETRY_DELAY).forEach(message -> read.add(identify(message).name));
                for (Lease lease : receiver.receive(32, SHORT_LEASE.multipliedBy(6), RETRY_DELAY)) {
                    received.add(identify(lease.message()).name);
                    if (received.size() == 1) {
                        lease.extend(SHORT_LEASE);
                        lease.ack();
                    }
                }
                assertThat(read).as("read").containsAll(expected).isSubsetOf(allowed);
                assertThat(received).as("received").containsAll(expected).isSubsetOf(allowed);
            });
        }
        checkFilters(fresh.mq, topic);
        if (fresh != sender) {
            fresh.close();
        }
        List<String> browsed = mq.admin()
                .messages(topic)
                .browse(MessageSelection.ALL)
                .map(message -> identify(message).name)
                .toList();
        assertThat(browsed).as("browsed").containsAll(expected).isSubsetOf(allowed);
        assertThat(interruptedLists)
                .as("lists that are stored wholly or not at all")
                .allMatch(list -> browsed.containsAll(list) || Collections.disjoint(browsed, list));
    }

    /** Whatever path a message took to its topic, a filter on its tag or its property must find it there. */
    private void checkFilters(TernMQ instance, String topic) {
        for (boolean isSql : List.of(false, true)) {
            Set<String> tags = new TreeSet<>(TAGS);
            tags.remove(pick(TAGS));
            List<String> expected = model.contentOf(topic, false).stream()
                    .filter(name -> tags.contains(model.item(name).tag))
                    .toList();
            Set<String> read = new HashSet<>();
            try (Reader reader = instance.reader(topic)
                    .filter(filter(tags, isSql))
                    .startAt(StartAt.EARLIEST)
                    .open()) {
                eventually(() -> {
                    reader.read(256, RETRY_DELAY).forEach(message -> read.add(identify(message).name));
                    assertThat(read).as("read with %s", filter(tags, isSql)).containsAll(expected);
                });
            }
            assertThat(read).allMatch(name -> tags.contains(model.item(name).tag));
        }
    }

    private Set<String> subset(List<String> values) {
        return values.stream().map(any -> pick(values)).collect(Collectors.toCollection(TreeSet::new));
    }

    @Override
    public void close() {
        gate.countDown();
        running.forEach(each -> model.crash(each.member));
        ended.countDown();
        threads.shutdown();
    }
}
