package io.ternmq.contract.model;

import static io.ternmq.contract.Waits.BRIEFLY;
import static io.ternmq.contract.Waits.PATIENCE;
import static io.ternmq.contract.Waits.eventually;
import static io.ternmq.contract.Waits.observe;
import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.AllocationStrategies;
import io.ternmq.AllocationStrategy;
import io.ternmq.BatchSize;
import io.ternmq.ConsumerBuilder;
import io.ternmq.Filter;
import io.ternmq.GroupDescription;
import io.ternmq.Lease;
import io.ternmq.LeaseLostException;
import io.ternmq.OutcomeUnknownException;
import io.ternmq.PartlyHandledException;
import io.ternmq.ReceivedMessage;
import io.ternmq.Receiver;
import io.ternmq.ReceiverBuilder;
import io.ternmq.Retry;
import io.ternmq.RetryLaterException;
import io.ternmq.StartAt;
import io.ternmq.Subscription;
import io.ternmq.TernMQ;
import io.ternmq.UnavailableException;
import io.ternmq.contract.EngineFeature;
import io.ternmq.contract.Target;
import io.ternmq.contract.model.QueueModel.Member;
import io.ternmq.contract.model.QueueModel.Mode;
import io.ternmq.contract.model.QueueModel.Outcome;
import io.ternmq.runtime.message.EngineReceivedMessage;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The instances of the ledger's group, which join, pause, change and die. */
final class Consumers extends Part implements AutoCloseable {

    static final Duration SHORT_LEASE = Duration.ofSeconds(10);
    static final String SHARED_FAILURE = "some message of this batch is invalid";
    private static final Duration RETRY_DELAY = Duration.ofMillis(20);
    private static final Duration POSTPONEMENT = Duration.ofHours(1);
    private static final int INSTANCES = 3;

    /** @param subscription null for a receiver */
    private record Running(Member member, @Nullable Subscription subscription, Runnable stop) {}

    private final Items items;
    private final Tenants tenants;
    private final QueueModel model = run.model;
    private final String group = run.group;
    private final Mode mode = run.mode();
    private final StartAt start = run.has(Row.STARTS_AT_LATEST) ? StartAt.LATEST : StartAt.EARLIEST;
    private final AllocationStrategy strategy =
            pick(List.of(AllocationStrategies.average(), AllocationStrategies.circular()));
    private final boolean hasShortLeases = Stream.of(
                    Row.CRASH,
                    Row.RESTORE,
                    Row.SITE_SWITCH,
                    Row.SLOW_HANDLERS,
                    Row.DATABASE_FAILOVER,
                    Row.EXPIRING_LOGIN)
            .anyMatch(run::has);
    private final Map<Integer, Target.Instance> instances = new HashMap<>();
    private final List<Running> running = new ArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();

    /** The handlers of a dead instance wait here, so that they report nothing. */
    private final CountDownLatch ended = new CountDownLatch(1);

    private volatile CountDownLatch gate = new CountDownLatch(0);
    private int memberCount;

    Consumers(Run run, Items items, Tenants tenants) {
        super(run);
        this.items = items;
        this.tenants = tenants;
    }

    boolean isEmpty() {
        return running.isEmpty();
    }

    /** A lane's members must share their filter, and nobody gets what they filter out. So they take everything. */
    void startAny() {
        Set<String> topics = subset(run.topics);
        Set<String> tags = run.has(Row.FILTERS) ? subset(TAGS) : Set.copyOf(TAGS);
        boolean isInLane = run.has(Row.LANES) && random.nextInt(3) == 0;
        start(topics, isInLane ? Set.copyOf(TAGS) : tags, isInLane ? Items.LANE : "", random.nextInt(5) == 0);
    }

    /** Starts a consumer of all topics. */
    void startFor(Collection<String> tags) {
        start(Set.copyOf(run.topics), Set.copyOf(tags), "", false);
    }

    void stopAny() {
        take(running).ifPresent(this::stop);
    }

    /** Stops the members and closes their instances. */
    void stopAll() {
        while (!running.isEmpty()) {
            stop(running.remove(0));
        }
        instances.values().forEach(Target.Instance::close);
        instances.clear();
    }

    void pauseOrResumeAny() {
        any(running).ifPresent(this::pauseOrResume);
    }

    /** Makes every handler wait from now on, until the program settles or a member stops. */
    void blockHandlers() {
        if (running.isEmpty()) {
            startFor(TAGS);
        }
        gate = gate.getCount() == 0 ? new CountDownLatch(1) : gate;
    }

    /** The members of {@code mem:} can only abandon their handlers. */
    void crashAny() {
        take(running).ifPresent(victim -> {
            crash(victim);
            awaitDepartures();
        });
    }

    void crashAll() {
        running.forEach(this::crash);
        running.clear();
        instances.values().forEach(Target.Instance::close);
        instances.clear();
    }

    private void crash(Running victim) {
        run.onFault();
        model.crash(victim.member);
        if (target.has(EngineFeature.SHARING)) {
            instances.remove(victim.member.instance()).crash();
        } else if (!target.isDurable()) { // the members of a file die with their queue
            if (victim.subscription != null) {
                victim.subscription.close(Duration.ZERO);
            } else {
                victim.stop.run();
            }
        }
    }

    void disconnectAll() {
        instances.values().forEach(Target.Instance::disconnect);
    }

    /** Waits until the members have handled all that they can. */
    void settle() {
        gate.countDown();
        while (model.violations().isEmpty() && !model.owed(tenants.slow()).isEmpty()) {
            long before = model.progress(); // each finished message restarts the timeout
            observe(BRIEFLY);
            eventually(() -> assertThat(model.progress() == before ? model.owed(tenants.slow()) : List.<Item>of())
                    .as(
                            "%s: owed to %s",
                            run.has(Row.FAILING_KEYS) ? Rule.THE_HEALTHY_GO_ON : Rule.MESSAGES_ARE_CONSERVED,
                            running.stream().map(Running::member).toList())
                    .isEmpty());
        }
        assertThat(model.violations()).isEmpty();
    }

    /** Returns the lag as the first member sees it, which must be a consumer. */
    long lag() {
        return Objects.requireNonNull(running.get(0).subscription).lag().messages();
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
        TernMQ instance =
                isShared ? instances.computeIfAbsent(number, absent -> run.open(run.user())).mq : run.sender();
        model.join(member);
        if (target.has(EngineFeature.JOINING)) { // partitions move, with a new burst for their keys
            tenants.forgetStarts();
        }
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
        if (hasShortLeases) {
            consumer.invisible(SHORT_LEASE);
        }
        if (random.nextBoolean()) {
            consumer.executor(threads);
        } else if (member.number() % 3 == 2) {
            consumer.platformThreads();
        }
        if (!member.lane().isEmpty()) {
            consumer.lane(member.lane());
        }
        int batchSize = pick(List.of(1, 1, 5, 1_000));
        for (String topic : member.topics()) {
            if (run.has(Row.FAILING_BATCHES)) {
                BatchSize size = BatchSize.upTo(Math.max(3, batchSize));
                consumer.onBatch(
                        topic,
                        filter,
                        mode == Mode.ORDERED_LEASES ? size : size.atLeast(3, RETRY_DELAY),
                        batch -> handleOrFailAll(member, batch));
            } else if (batchSize == 1) {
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
                                receive(member, receiver, countMax);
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

    private void receive(Member member, Receiver receiver, int countMax) {
        try {
            Duration lease = SHORT_LEASE.multipliedBy(hasShortLeases ? 2 : 60);
            settle(member, receiver.receive(countMax, lease, BRIEFLY.multipliedBy(3)));
        } catch (UnavailableException | OutcomeUnknownException | LeaseLostException e) {
            if (!run.hasFaults() && !run.has(Row.EXPIRING_LOGIN)) {
                throw e;
            }
            model.allowRepeats();
            observe(BRIEFLY);
        }
    }

    private void settle(Member member, List<Lease> leases) {
        boolean isBlocked = false;
        for (Lease lease : leases) {
            Item item = items.identify(lease.message());
            item.hasOrderingKey = lease.message().orderingGroup().isPresent();
            tenants.onStart(item);
            Outcome outcome = isBlocked ? Outcome.RETRY : model.begin(member, item);
            model.end(member, item, outcome);
            if (model.isDead(member)) {
                return;
            }
            switch (outcome) {
                case ACKNOWLEDGE -> lease.ack();
                case RETRY -> lease.nack(RETRY_DELAY);
                case POSTPONE -> lease.nack(POSTPONEMENT);
                case DEAD_LETTER -> lease.deadLetter();
            }
            isBlocked = (outcome == Outcome.RETRY || outcome == Outcome.POSTPONE) && mode == Mode.ORDERED_LEASES;
        }
    }

    /** Only a message that fails alone is dead in the model, so the audit finds any other dead letter. */
    private void handleOrFailAll(Member member, List<ReceivedMessage> batch) throws Exception {
        switch (model.failTogether(member, batch.stream().map(items::identify).toList())) {
            case DEAD_LETTER -> throw new IOException(SHARED_FAILURE);
            case RETRY -> throw new RetryLaterException(RETRY_DELAY);
            case ACKNOWLEDGE, POSTPONE -> handle(member, batch);
        }
    }

    private void handle(Member member, List<ReceivedMessage> batch) throws InterruptedException {
        Map<String, Throwable> failures = new HashMap<>();
        if (!model.isDead(member)) {
            batch.forEach(message -> tenants.onStart(items.identify(message)));
        }
        Set<String> failedKeys = new HashSet<>();
        for (ReceivedMessage message : batch) {
            String key = ((EngineReceivedMessage) message).stored().orderingKey();
            if (mode != Mode.ORDERED_LEASES && !key.isEmpty() && failedKeys.contains(key)) {
                continue;
            }
            Item item = items.identify(message);
            item.hasOrderingKey = message.orderingGroup().isPresent();
            Outcome outcome = model.begin(member, item);
            gate.await();
            model.end(member, item, outcome);
            if (model.isDead(member)) {
                ended.await();
                throw new RetryLaterException(RETRY_DELAY);
            }
            if (outcome != Outcome.ACKNOWLEDGE) {
                failedKeys.add(key);
                failures.put(
                        message.id(),
                        outcome == Outcome.DEAD_LETTER
                                ? new IOException("invalid")
                                : new RetryLaterException(outcome == Outcome.RETRY ? RETRY_DELAY : POSTPONEMENT));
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
                        run.admin().group(group).map(GroupDescription::members).orElse(List.of()))
                .hasSizeLessThanOrEqualTo(running.size()));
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
