package io.ternmq.checker.client;

import io.ternmq.ConsumerBuilder;
import io.ternmq.Credentials;
import io.ternmq.Filter;
import io.ternmq.InvalidRequestException;
import io.ternmq.Lease;
import io.ternmq.Message;
import io.ternmq.MessageSelection;
import io.ternmq.Partition;
import io.ternmq.PartlyHandledException;
import io.ternmq.Reader;
import io.ternmq.ReceivedMessage;
import io.ternmq.Receiver;
import io.ternmq.Retry;
import io.ternmq.RetryLaterException;
import io.ternmq.SendReceipt;
import io.ternmq.StartAt;
import io.ternmq.TernMQ;
import io.ternmq.TernMQBuilder;
import io.ternmq.Transaction;
import io.ternmq.TransactionChecker;
import io.ternmq.UnavailableException;
import io.ternmq.checker.history.Field;
import io.ternmq.checker.history.Outcome;
import io.ternmq.checker.history.Time;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** TernMQ's Java API, on any engine. */
public final class JavaClient implements AdminClient {
    public static final Duration LEASE = Duration.ofSeconds(10);

    private static final int BATCH_COUNT_MAX = 10;

    /** Less than many record batches hold, so that reads also begin and end inside one. */
    private static final int READ_COUNT_MAX = 17;

    /** Lets the next batch build up. */
    private static final Duration BATCH_TIME = Duration.ofMillis(200);

    private final TernMQ mq;
    private final Transactions transactions;
    private final boolean isInDatabase;

    /** @param transactions null for a client that sends none */
    public JavaClient(
            String address, Consumer<TernMQBuilder> settings, Optional<Login> login, Transactions transactions) {
        this.transactions = transactions;
        isInDatabase = address.startsWith("jdbc:");
        TernMQBuilder builder = TernMQ.at(address);
        if (transactions != null) {
            builder.transactions(
                    "java-transactions",
                    prepared -> transactions.check(prepared.text())
                            ? TransactionChecker.Decision.COMMIT
                            : TransactionChecker.Decision.ROLLBACK);
        }
        settings.accept(builder);
        login.ifPresent(who -> builder.credentials(new Credentials(who.user(), who.secret())));
        mq = Loop.untilResult("open", builder::open);
    }

    public TernMQ api() {
        return mq;
    }

    @Override
    public Set<Field> fields() {
        return EnumSet.complementOf(EnumSet.of(Field.BINARY));
    }

    @Override
    public Set<Feature> features() {
        return EnumSet.complementOf(EnumSet.of(Feature.IDEMPOTENCE));
    }

    @Override
    public Outcome outcomeOf(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return cause instanceof UnavailableException || cause instanceof InvalidRequestException
                ? Outcome.FAILED
                : Outcome.UNKNOWN;
    }

    @Override
    public Receipt send(Outgoing message) {
        return receipt(mq.send(message(message)));
    }

    @Override
    public List<Receipt> sendBatch(List<Outgoing> messages) {
        return mq.send(messages.stream().map(JavaClient::message).toList()).stream()
                .map(JavaClient::receipt)
                .toList();
    }

    @Override
    public CompletableFuture<Receipt> sendAsync(Outgoing message) {
        return mq.sendAsync(message(message)).thenApply(JavaClient::receipt);
    }

    public static Message message(Outgoing outgoing) {
        Message message = Message.to(outgoing.topic())
                .body(outgoing.body())
                .keys(outgoing.keys())
                .withProperties(outgoing.properties());
        message = outgoing.get(Field.ID).map(message::id).orElse(message);
        message = outgoing.get(Field.TAG).map(message::tag).orElse(message);
        message = outgoing.get(Field.ORDERING_KEY).map(message::orderingGroup).orElse(message);
        message = outgoing.get(Field.LANE).map(message::lane).orElse(message);
        message = outgoing.get(Field.PRIORITY)
                .map(Integer::valueOf)
                .filter(priority -> priority > 0)
                .map(message::priority)
                .orElse(message);
        return outgoing.delay().isZero() ? message : message.delay(outgoing.delay());
    }

    private static Receipt receipt(SendReceipt receipt) {
        return receipt.recallHandle()
                .map(handle -> new Receipt("", -1, handle))
                .orElseGet(() -> new Receipt(name(receipt.partition()), receipt.offset(), ""));
    }

    public static String name(Partition partition) {
        return partition.broker() + "/" + partition.id();
    }

    @Override
    public Outcome cancel(String topic, String handle) {
        return switch (mq.recall(topic, handle)) {
            case CANCELLED -> Outcome.OK;
            case DELIVERED -> Outcome.FAILED;
            case UNKNOWN -> Outcome.UNKNOWN;
        };
    }

    @Override
    public void transact(Outgoing message) {
        Transaction transaction = mq.prepare(message(message));
        Decision decision = transactions.afterPrepare(message.body());
        if (decision == Decision.LEAVE_TO_CHECKER) {
            transaction.leaveToChecker();
            return;
        }
        try (transaction) { // closing it without a commit rolls it back
            if (decision == Decision.COMMIT) {
                transaction.commit();
            }
        }
    }

    @Override
    public void subscribe(Subscriber subscriber) {
        start(consumer(subscriber), subscriber);
    }

    /** The handler stops at the first message that fails, and names only that one. */
    public void subscribeToBatches(Subscriber subscriber) {
        ConsumerBuilder consumer = mq.consumer(subscriber.group())
                .concurrency(2)
                .onBatch(subscriber.topic(), filter(subscriber), BATCH_COUNT_MAX, batch -> {
                    Time.letPass(BATCH_TIME);
                    for (ReceivedMessage message : batch) {
                        if (subscriber.handle(delivery(message, Time.nowMicros())) != Outcome.OK) {
                            throw new PartlyHandledException(
                                    Map.of(message.id(), new IllegalStateException("as planned")));
                        }
                    }
                });
        start(consumer, subscriber);
    }

    private static void start(ConsumerBuilder consumer, Subscriber subscriber) {
        consumer.invisible(LEASE).retry(Retry.every(Subscriber.RETRY_DELAY).attempts(subscriber.attempts()));
        if (!subscriber.lane().isEmpty()) {
            consumer.lane(subscriber.lane());
        }
        (subscriber.isOrdered() ? consumer.ordered() : consumer).start();
    }

    private static Filter filter(Subscriber subscriber) {
        return subscriber.filter().entrySet().stream()
                .map(required -> required.getKey() == Field.TAG
                        ? Filter.tags(required.getValue())
                        : Filter.sql(required.getKey().property() + " = '" + required.getValue() + "'"))
                .findFirst()
                .orElse(Filter.all());
    }

    public void broadcast(Subscriber subscriber, Path offsets) {
        ConsumerBuilder consumer = consumer(subscriber).broadcast();
        // An offsets file cannot notice that a database has lost commits while its process was down.
        (isInDatabase ? consumer.startAt(StartAt.EARLIEST) : consumer.offsetsIn(offsets)).start();
    }

    private ConsumerBuilder consumer(Subscriber subscriber) {
        return mq.consumer(subscriber.group()).concurrency(2).on(subscriber.topic(), filter(subscriber), message -> {
            if (subscriber.handle(delivery(message, Time.nowMicros())) != Outcome.OK) {
                throw new RetryLaterException(Subscriber.RETRY_DELAY);
            }
        });
    }

    /** Reads the topic from its start with a {@link Reader}. */
    public void follow(Subscriber subscriber) {
        Reader reader = mq.reader(subscriber.topic()).open();
        Loop.forever(subscriber.group(), () -> {
            for (ReceivedMessage message : reader.read(READ_COUNT_MAX, Duration.ofSeconds(1))) {
                var _ = subscriber.handle(delivery(message, Time.nowMicros()));
            }
        });
    }

    /** Consumes with a {@link Receiver}, whose leases last {@link #LEASE}. */
    public void receive(Subscriber subscriber) {
        Receiver receiver = mq.receiver(subscriber.group(), subscriber.topic()).open();
        Loop.forever(subscriber.group(), () -> {
            long requestedMicros = Time.nowMicros();
            for (Lease lease : receiver.receive(8, LEASE, Duration.ofSeconds(1))) {
                // With several shards, an earlier call may have taken the lease.
                Duration age = LEASE.minus(Duration.between(Instant.now(), lease.deadline()));
                long leasedMicros = Math.min(requestedMicros, Time.nowMicros() - Time.micros(age));
                Subscriber.Delivery delivery = delivery(lease.message(), leasedMicros);
                if (subscriber.handle(delivery) == Outcome.OK) {
                    subscriber.acknowledge(delivery, lease::ack);
                }
            }
        });
    }

    public static Subscriber.Delivery delivery(ReceivedMessage message, long requestedMicros) {
        return new Subscriber.Delivery(
                message.text(), fieldsOf(message), name(message.partition()), message.offset(), requestedMicros);
    }

    public static Map<Field, String> fieldsOf(ReceivedMessage message) {
        return new ReceivedFields(message.properties()::get)
                .keys(message.keys())
                .with(Field.ID, message.id())
                .with(Field.TAG, message.tag().orElse(null))
                .with(Field.ORDERING_KEY, message.orderingGroup().orElse(null))
                .with(Field.LANE, message.lane().orElse(null))
                .with(Field.PRIORITY, message.priority())
                .with(Field.SENT_AT, message.sentAt().toEpochMilli())
                .with(Field.SCHEDULED_FOR, message.property("SCHEDULED_FOR").orElse(null))
                .build();
    }

    @Override
    public void createTopic(String topic, Map<String, String> attributes) {
        mq.admin().putTopic(topic, PARTITIONS, attributes);
    }

    @Override
    public void deleteTopic(String topic) {
        var _ = mq.admin().deleteTopic(topic);
    }

    @Override
    public void purge(String topic) {
        var _ = mq.admin().purgeTopic(topic);
    }

    @Override
    public List<Stored> read(String topic) {
        return read(mq, topic);
    }

    static List<Stored> read(TernMQ mq, String topic) {
        if (mq.admin().topic(topic).isEmpty()) {
            return List.of();
        }
        try (Stream<ReceivedMessage> messages = mq.admin().messages(topic).browse(MessageSelection.ALL)) {
            return messages.map(message -> new Stored(
                            message.text(),
                            name(message.partition()),
                            message.offset(),
                            message.storedAt().toEpochMilli(),
                            fieldsOf(message)))
                    .toList();
        }
    }

    @Override
    public void setAttempts(String group, int attempts) {
        var _ = mq.admin().configureGroup(group, settings -> settings.attempts(attempts));
    }

    @Override
    public int attempts(String group) {
        return mq.admin().group(group).map(found -> found.settings().attempts()).orElse(0);
    }
}
