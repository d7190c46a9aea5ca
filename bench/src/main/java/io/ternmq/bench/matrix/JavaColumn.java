package io.ternmq.bench.matrix;

import io.ternmq.ConsumerBuilder;
import io.ternmq.DeadLetter;
import io.ternmq.DeadLetterSelection;
import io.ternmq.DelayedQueue;
import io.ternmq.Filter;
import io.ternmq.Message;
import io.ternmq.MessageSelection;
import io.ternmq.Producer;
import io.ternmq.Reader;
import io.ternmq.ReceivedMessage;
import io.ternmq.Retry;
import io.ternmq.StartAt;
import io.ternmq.Subscription;
import io.ternmq.TernMQ;
import io.ternmq.TopicMessages;
import io.ternmq.Transaction;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/** The Java API, on any engine. */
final class JavaColumn implements Column {
    static final int PARTITIONS = 4;
    static final Duration RETRY_DELAY = Duration.ofMillis(1);
    private static final Duration SILENCE_MAX = Duration.ofSeconds(Deliveries.SILENCE_SECONDS_MAX);

    private final TernMQ queue;
    private final Producer producer;
    private final Set<Row> rows = EnumSet.complementOf(EnumSet.of(Row.RESTORE));

    JavaColumn(TernMQ queue, Row... missing) {
        this.queue = queue;
        producer = queue.producer().timeout(SILENCE_MAX).open();
        List.of(missing).forEach(rows::remove);
    }

    @Override
    public Set<Row> rows() {
        return rows;
    }

    @Override
    public Set<Listing> listings() {
        return EnumSet.allOf(Listing.class);
    }

    @Override
    public void create(Sample sample) {
        Map<String, String> attributes = sample.row() == Row.COMPACTED ? Map.of("cleanup.policy", "compact") : Map.of();
        queue.admin().putTopic(sample.topic(), PARTITIONS, attributes);
    }

    /** Gives the group what the row needs, whichever interface consumes. */
    void configureGroup(Sample sample) {
        queue.admin().configureGroup(sample.topic(), group -> switch (sample.row()) {
            case FAIR -> group.fairBy(Sample.TENANT);
            case RETRIES -> group.retryDelays(List.of(RETRY_DELAY));
            case DEAD_LETTERS -> group.attempts(1);
            default -> group;
        });
    }

    static Message message(Sample sample, int number) {
        Message plain = Message.to(sample.topic()).body(sample.body(number));
        Message message = sample.delayMs() > 0 ? plain.delay(Duration.ofMillis(sample.delayMs())) : plain;
        String key = sample.key(number);
        String tag = sample.tag(number);
        if (sample.row() == Row.LISTS) { // the command line lists no bodies
            return message.id(Integer.toString(number));
        } else if (key == null) {
            return tag == null ? message : message.tag(tag);
        }
        return switch (sample.row()) {
            case ORDERED -> message.orderingGroup(key);
            case KEYED -> message.replacing(key);
            case FAIR -> message.property(Sample.TENANT, key);
            default -> message.key(key);
        };
    }

    @Override
    public void send(Sample sample) throws Exception {
        if (sample.row() == Row.TRANSACTIONAL) {
            sample.inParallel(number -> {
                try (Transaction transaction = queue.prepare(message(sample, number))) {
                    transaction.commit();
                }
            });
        } else {
            sample.pipelined(number -> producer.sendAsync(message(sample, number)));
        }
    }

    @Override
    public void call(Sample sample, int number) {
        producer.send(message(sample, number));
    }

    @Override
    public AutoCloseable consume(Sample sample, Deliveries deliveries) throws InterruptedException {
        Filter filter = sample.row() == Row.FILTERED ? Filter.tags(Sample.WANTED_TAG) : Filter.all();
        ConsumerBuilder consumer = queue.consumer(sample.topic())
                .on(sample.topic(), filter, message -> handle(message.body(), deliveries));
        Subscription subscription = (switch (sample.row()) {
                    case ORDERED -> consumer.ordered();
                    case RETRIES -> consumer.retry(Retry.every(RETRY_DELAY));
                    case DEAD_LETTERS -> consumer.retry(Retry.every(RETRY_DELAY).attempts(1));
                    default -> consumer;
                })
                .start();
        deliveries.await();
        return subscription;
    }

    static void handle(byte[] body, Deliveries deliveries) {
        if (!deliveries.handle(body)) {
            throw new IllegalStateException("this attempt is meant to fail");
        }
    }

    @Override
    public void list(Listing listing, Sample sample, int number, Deliveries deliveries) {
        TopicMessages messages = queue.admin().messages(sample.topic());
        DelayedQueue delayed = queue.admin().delayed(sample.topic());
        MessageSelection all = MessageSelection.ALL;
        try (Stream<ReceivedMessage> shown = switch (listing) {
            case REPLAY -> replay(sample, deliveries);
            case EXPORT -> messages.browse(all);
            case NEWEST -> messages.browse(all.newestFirst()).limit(PAGE);
            case WITH_KEY -> messages.withKey(Objects.requireNonNull(sample.key(number)), PAGE).stream();
            case WITH_TEXT -> messages.browse(all.text(sample.text(number)));
            case NEXT_DELAYED -> delayed.next(PAGE).stream().map(DelayedQueue.Entry::message);
            case DELAYED -> delayed.all().map(DelayedQueue.Entry::message);
            case DEAD_LETTERS ->
                queue.admin().deadLetters(sample.topic()).browse(all).map(DeadLetter::message);
        }) {
            shown.forEach(message -> deliveries.add(message.body()));
        }
    }

    private Stream<ReceivedMessage> replay(Sample sample, Deliveries deliveries) {
        Reader reader = queue.reader(sample.topic()).startAt(StartAt.EARLIEST).open();
        return Stream.generate(() -> deliveries.isOver() ? List.<ReceivedMessage>of() : reader.read(1_000, SILENCE_MAX))
                .takeWhile(read -> !read.isEmpty())
                .flatMap(List::stream)
                .onClose(reader::close);
    }

    long unresolved(Sample sample) {
        return queue.admin().deadLetters(sample.topic()).unresolved();
    }

    @Override
    public long countByError(Sample sample) {
        return queue.admin()
                .deadLetters(sample.topic())
                .plan(DeadLetterSelection.ALL)
                .causes()
                .get(0)
                .count();
    }

    @Override
    public void redrive(Sample sample) {
        long count = queue.admin()
                .deadLetters(sample.topic())
                .plan(DeadLetterSelection.ALL.error(ERROR))
                .retry(progress -> {})
                .resolved();
        CellRound.require(count == sample.count(), count + " were retried (expected: " + sample.count() + ")");
    }

    @Override
    public void backUp() {
        queue.admin().backup();
    }

    long lastBackupCopiedBytes() {
        return queue.admin().backups().get(0).copiedBytes();
    }
}
