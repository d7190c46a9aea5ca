package io.ternmq.contract.model;

import static io.ternmq.contract.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.Admin;
import io.ternmq.Lease;
import io.ternmq.MessageSelection;
import io.ternmq.Reader;
import io.ternmq.ReceivedMessage;
import io.ternmq.Receiver;
import io.ternmq.StartAt;
import io.ternmq.TernMQ;
import io.ternmq.contract.EngineFeature;
import io.ternmq.contract.Target;
import io.ternmq.contract.model.QueueModel.State;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Compares what the queue holds with the ledger, by other ways than the ledger's group. */
final class Audit extends Part {

    private static final Duration POLL = Duration.ofMillis(20);

    private final Items items;

    Audit(Run run, Items items) {
        super(run);
        this.items = items;
    }

    private Set<String> content(boolean withUncertain) {
        return run.topics.stream()
                .flatMap(topic -> run.model.contentOf(topic, withUncertain).stream())
                .collect(Collectors.toSet());
    }

    private static boolean hasExpired(Item item) {
        return item.message.expireAt().equals(Optional.of(Instant.EPOCH));
    }

    /** Waits until a consumer of all topics has got every stored message, and checks that it got no other. */
    void awaitAll(String consumer, boolean getsExpired, Supplier<Set<String>> received) {
        awaitAll(consumer, item -> getsExpired || !hasExpired(item), received);
    }

    private void awaitAll(String consumer, Predicate<Item> isWanted, Supplier<Set<String>> received) {
        Set<String> missing = content(false);
        missing.removeIf(name -> !isWanted.test(run.model.item(name)));
        Set<String> all = new HashSet<>();
        do { // each arrival restarts the timeout
            eventually(() -> {
                all.addAll(received.get());
                boolean hasProgressed = missing.removeAll(all);
                assertThat(missing.stream().limit(hasProgressed ? 0 : 5).map(run.model::item))
                        .as("%s: what %s lacks", Rule.MESSAGES_ARE_CONSERVED, consumer)
                        .isEmpty();
            });
        } while (!missing.isEmpty());
        all.removeAll(content(true));
        assertThat(all.stream().map(run.model::item))
                .as("%s: what %s got, although it was not stored or was cancelled", Rule.RESULTS_ARE_TRUE, consumer)
                .isEmpty();
    }

    /** Returns the names of the stored messages. */
    Set<String> browse(Admin admin) {
        return run.topics.stream()
                .filter(topic -> admin.topic(topic).isPresent())
                .flatMap(topic -> admin.messages(topic).browse(MessageSelection.ALL))
                .map(message -> items.identify(message).name)
                .collect(Collectors.toSet());
    }

    /** Every delayed message must wait, and no cancelled one. */
    void checkDelayed(Admin admin, Collection<Item> pending) {
        List<Item> listed = run.topics.stream()
                .filter(topic -> admin.topic(topic).isPresent())
                .flatMap(topic ->
                        random.nextBoolean() ? admin.delayed(topic).all() : admin.delayed(topic).next(1_000).stream())
                .map(items::identify)
                .toList();
        assertThat(pending)
                .as("%s: delayed messages", Rule.MESSAGES_ARE_CONSERVED)
                .isSubsetOf(listed);
        assertThat(listed)
                .as("%s: cancelled messages that wait", Rule.RESULTS_ARE_TRUE)
                .noneMatch(item -> run.model.state(item) == State.FORBIDDEN && !item.isInTopic);
    }

    /** Readers, another group and the admin API must all see the stored messages, whatever path those took. */
    void checkContent() {
        Target.Instance fresh = target.has(EngineFeature.SHARING) ? run.open(User.OPERATOR) : null;
        TernMQ mq = fresh == null ? run.operator() : fresh.mq;
        awaitAll("the admin API", true, () -> browse(mq.admin()));
        checkReceivers(mq);
        checkReaders(mq, Set.copyOf(TAGS), false);
        for (boolean isSql : List.of(false, true)) {
            Set<String> tags = new TreeSet<>(TAGS);
            tags.remove(pick(TAGS));
            checkReaders(mq, tags, isSql);
        }
        if (fresh != null) {
            fresh.close();
        }
    }

    private Stream<String> usedTopics() {
        return run.topics.stream()
                .filter(topic -> !run.model.contentOf(topic, false).isEmpty());
    }

    private static <T> Iterable<List<T>> untilEmpty(Supplier<List<T>> poll) {
        return () -> Stream.generate(poll).takeWhile(batch -> !batch.isEmpty()).iterator();
    }

    private void checkReceivers(TernMQ mq) {
        List<Receiver> receivers = usedTopics()
                .map(topic ->
                        mq.receiver("audit-" + run.group, topic).unordered().open())
                .toList();
        Set<String> received = new HashSet<>();
        awaitAll("another group", false, () -> {
            for (Receiver receiver : receivers) {
                for (List<Lease> leases : untilEmpty(() -> receiver.receive(32, Duration.ofMinutes(10), POLL))) {
                    leases.get(0).extend(Duration.ofMinutes(5));
                    for (Lease lease : leases) {
                        Item item = items.identify(lease.message());
                        // Thousands of leases would fill a partition's window.
                        if (received.add(item.name) && (received.size() == 1 || received.size() > 2_000)) {
                            lease.ack();
                        }
                    }
                }
            }
            return received;
        });
        receivers.forEach(Receiver::close);
    }

    private void checkReaders(TernMQ mq, Set<String> tags, boolean isSql) {
        List<Reader> readers = usedTopics()
                .map(topic -> mq.reader(topic)
                        .filter(filter(tags, isSql))
                        .startAt(StartAt.EARLIEST)
                        .open())
                .toList();
        Set<String> read = new HashSet<>();
        awaitAll("a reader with " + filter(tags, isSql), item -> tags.contains(item.tag), () -> {
            for (Reader reader : readers) {
                for (List<ReceivedMessage> batch : untilEmpty(() -> reader.read(256, POLL))) {
                    batch.forEach(message -> read.add(items.identify(message).name));
                }
            }
            return read;
        });
        readers.forEach(Reader::close);
        assertThat(read).allMatch(name -> tags.contains(run.model.item(name).tag));
    }

    /** Call when only the messages that always fail are left. */
    void checkLag(LongSupplier lag) {
        eventually(() -> {
            List<Item> stuck = run.model.where(item -> item.isStuck && item.isInTopic);
            long most = stuck.stream().mapToLong(item -> item.mayRepeat ? 2 : 1).sum();
            long least = run.model
                    .where(item -> item.isStuck && item.state == State.VISIBLE && item.isOwed() && !item.wasDelivered)
                    .size();
            // The gaps that compaction leaves behind a stuck message count as lag. A group that reads by offset cannot
            // commit past that message, so everything behind it does.
            boolean hasGaps = (run.has(Row.COMPACTED) || run.has(Row.BY_OFFSET)) && most > 0;
            assertThat(lag.getAsLong())
                    .as("%s: lag", Rule.FIGURES_AGREE)
                    .isBetween(least, hasGaps ? Long.MAX_VALUE : most);
        });
        eventually(() -> assertThat(run.admin().fairKeys(run.group))
                .as("%s: fair keys with a lag", Rule.FIGURES_AGREE)
                .allMatch(key -> key.key().startsWith(Items.FAILING)));
    }
}
