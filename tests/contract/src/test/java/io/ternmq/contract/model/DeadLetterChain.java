package io.ternmq.contract.model;

import static io.ternmq.contract.Waits.BRIEFLY;
import static io.ternmq.contract.Waits.PATIENCE;
import static io.ternmq.contract.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.DeadLetter;
import io.ternmq.DeadLetterPlan;
import io.ternmq.DeadLetterQueue;
import io.ternmq.DeadLetterSelection;
import io.ternmq.Filter;
import io.ternmq.Lease;
import io.ternmq.Message;
import io.ternmq.MessageSelection;
import io.ternmq.ReceivedMessage;
import io.ternmq.Receiver;
import io.ternmq.TernMQ;
import io.ternmq.contract.EngineFeature;
import io.ternmq.contract.Target;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A chain of groups, of which each consumes the dead letters of the one before, and a bystander on the first topic. Calls
 * run one at a time, so the model is exact: each group's pending messages and unresolved dead letters.
 * Some messages are sent expired, directly, with a delay or in a transaction. Each group of the first topic must turn
 * those into dead letters.
 * Messages have all kinds of fields, and groups have filters, so that each of them meets each of these paths.
 */
final class DeadLetterChain extends Part {

    enum Operation {
        SEND,
        CONSUME,
        RETRY,
        RETRY_ALL,
        REDRIVE,
        DISCARD,
        TRIAGE,
        PURGE
    }

    private record Content(String id, String body) {}

    private static final class Group {
        final String name;
        final String topic;
        final List<Content> pending = new ArrayList<>();
        /** The messages that the next receives must dead-letter. */
        final List<Content> expired = new ArrayList<>();

        final List<Content> unresolved = new ArrayList<>();

        Set<String> tags = Set.copyOf(TAGS);
        Filter filter = Filter.all();

        /** The group that consumes this one's dead letters. */
        @Nullable
        Group next;

        Group(String name, String topic) {
            this.name = name;
            this.topic = topic;
        }
    }

    private final String topic = run.name("source");
    private final List<Group> groups = new ArrayList<>();
    private final Map<String, Message> sentById = new HashMap<>();

    private int count;

    DeadLetterChain(Run run) {
        super(run);
        run.operator().admin().putTopic(topic, 1 + random.nextInt(2));
        groups.add(new Group(run.name("bystander"), topic));
        groups.add(new Group(run.name("first"), topic));
        for (String suffix : List.of("second", "third")) {
            Group last = groups.get(groups.size() - 1);
            last.next = new Group(run.name(suffix), run.operator().admin().deadLetterTopic(last.name));
            groups.add(last.next);
        }
        boolean isSql = random.nextBoolean();
        for (Group group : groups) { // one of the last two, which read dead letters, has a filter on tags
            isSql = !isSql;
            if (!isSql || random.nextBoolean()) {
                group.tags = Set.of("paid", TAGS.get(1 + random.nextInt(2)));
                group.filter = filter(group.tags, isSql);
            }
        }
    }

    void callSeveral() throws SQLException {
        call(Operation.CONSUME);
        call(pick(List.of(Operation.values())));
        call(pick(List.of(Operation.values())));
    }

    private void call(Operation operation) throws SQLException {
        Optional<Group> failed =
                any(groups.stream().filter(group -> !group.unresolved.isEmpty()).toList());
        switch (operation) {
            case SEND -> {
                send();
                sendExpired();
            }
            case CONSUME -> {
                while (groups.stream().skip(1).allMatch(group -> group.pending.isEmpty())) {
                    send();
                }
                consume(
                        pick(groups.stream()
                                .skip(1)
                                .filter(group -> !group.pending.isEmpty())
                                .toList()),
                        true);
            }
            case RETRY -> failed.ifPresent(group -> resend(group, true));
            case RETRY_ALL -> failed.ifPresent(this::retryAll);
            case REDRIVE -> failed.ifPresent(group -> resend(group, false));
            case DISCARD -> failed.ifPresent(this::discard);
            case TRIAGE -> failed.ifPresent(this::triage);
            case PURGE -> purge(pick(groups));
        }
    }

    void finish() {
        groups.stream().filter(group -> !group.expired.isEmpty()).forEach(group -> consume(group, false));
        groups.forEach(this::retryAll);
        groups.forEach(group -> consume(group, false));
    }

    private void send() {
        for (int i = random.nextInt(3); i >= 0; i--) {
            String body = "m" + count++;
            Message message = withFields(Message.to(topic).body(body));
            message = count % 2 == 0 ? message.expireAfter(Duration.ofHours(1)) : message;
            String id = run.operator()
                    .producer()
                    .timeout(PATIENCE)
                    .open()
                    .send(message)
                    .id();
            sentById.put(id, message);
            published(new Content(id, body));
        }
    }

    private Message withFields(Message plain) {
        String tag = random.nextBoolean() ? "paid" : TAGS.get(random.nextInt(TAGS.size()));
        Message message = plain.tag(tag).property("kind", tag);
        message = random.nextBoolean() ? message.binaryKey(BYTES) : message.keys(List.of("order-7", "cart 3"));
        message = random.nextBoolean() ? message.header("schema", BYTES) : message;
        message = random.nextBoolean() ? message.lane("closed") : message;
        return switch (random.nextInt(4)) {
            case 0 -> message.orderingGroup("customer-7");
            case 1 -> message.priority(2);
            case 2 -> message.delay(Duration.ofMillis(20));
            default -> message;
        };
    }

    private void sendExpired() throws SQLException {
        for (int i = random.nextInt(3); i > 0; i--) {
            var content = new Content(target.name + '-' + count, "expired" + count++);
            Message message = withFields(Message.to(topic))
                    .id(content.id())
                    .body(content.body())
                    .expireAt(Instant.EPOCH);
            message = random.nextBoolean() ? message.delay(BRIEFLY) : message;
            sentById.put(content.id(), message);
            if (random.nextBoolean() && target.has(EngineFeature.JOINING)) {
                try (Connection connection = target.connect()) {
                    run.operator().joining(connection).send(message);
                    connection.commit();
                }
            } else {
                run.operator().producer().timeout(PATIENCE).open().send(message);
            }
            // A restart in the middle of an outbox's relay could store the message twice.
            eventually(() -> assertThat(run.operator().admin().messages(topic).browse(MessageSelection.ALL))
                    .anyMatch(stored -> stored.id().equals(content.id())));
            groups.stream()
                    .filter(group -> group.topic.equals(topic) && wants(group, content))
                    .forEach(group -> group.expired.add(content));
        }
    }

    /** Checks that exactly the expired messages have become dead letters, and continues with them as with others. */
    private void onExpired(Group group) {
        assertThat(letters(group).browse(MessageSelection.ALL))
                .filteredOn(letter -> group.expired.contains(content(letter.message())))
                .hasSameSizeAs(group.expired)
                .allSatisfy(letter -> {
                    assertThat(letter.failure().orElseThrow()).contains("the message expired");
                    assertThat(letter.message().expiresAt()).contains(Instant.EPOCH);
                });
        group.unresolved.addAll(group.expired);
        if (group.next != null) {
            group.expired.forEach(content -> offer(group.next, content));
        }
        group.expired.clear();
    }

    private void published(Content content) {
        groups.stream().filter(group -> group.topic.equals(topic)).forEach(group -> offer(group, content));
    }

    private boolean wants(Group group, Content content) {
        return group.tags.contains(sentById.get(content.id).tag().orElseThrow());
    }

    private void offer(Group group, Content content) {
        if (wants(group, content)) {
            group.pending.add(content);
        }
    }

    private Content content(ReceivedMessage message) {
        Message sent = sentById.get(message.id());
        assertThat(List.of(
                        message.topic(),
                        message.tag(),
                        message.keys(),
                        message.orderingGroup(),
                        message.lane(),
                        message.priority()))
                .as("fields of %s", message)
                .isEqualTo(List.of(topic, sent.tag(), sent.keys(), sent.orderingGroup(), sent.lane(), sent.priority()));
        assertThat(message.binaryKey().orElse(null)).isEqualTo(sent.binaryKey().orElse(null));
        assertThat(message.headers()).containsSubsequence(sent.headers());
        return new Content(message.id(), message.text());
    }

    /** A new instance has no cached route, which would lack a shard that has just stored its first dead letter. */
    private void consume(Group group, boolean mayFail) {
        Target.Instance fresh = run.hasServer() ? run.open(User.OPERATOR) : null;
        TernMQ mq = fresh == null ? run.operator() : fresh.mq;
        List<Lease> leases = new ArrayList<>();
        try (Receiver receiver = mq.receiver(group.name, group.topic)
                .filter(group.filter)
                .unordered()
                .open()) {
            eventually(() -> {
                leases.addAll(receiver.receive(32, Duration.ofMinutes(10), BRIEFLY));
                assertThat(leases.size())
                        .as("leases of %s, for %s", group.name, group.pending)
                        .isGreaterThanOrEqualTo(group.pending.size());
                if (!group.expired.isEmpty()) {
                    onExpired(group);
                }
            });
            assertThat(leases)
                    .as("leases of %s", group.name)
                    .map(lease -> content(lease.message()))
                    .containsExactlyInAnyOrderElementsOf(group.pending);
            group.pending.clear();
            for (Lease lease : leases) {
                if (mayFail && random.nextInt(5) > 0) {
                    lease.deadLetter();
                    group.unresolved.add(content(lease.message()));
                    if (group.next != null) {
                        offer(group.next, content(lease.message()));
                    }
                } else {
                    lease.ack();
                }
            }
        }
        if (fresh != null) {
            fresh.close();
        }
        unresolved(group);
    }

    private DeadLetterQueue letters(Group group) {
        return run.operator().admin().deadLetters(group.name);
    }

    private List<DeadLetter> unresolved(Group group) {
        List<DeadLetter> found = letters(group)
                .browse(MessageSelection.ALL)
                .filter(letter -> !letter.resolved())
                .toList();
        assertThat(found)
                .as("unresolved in %s", group.name)
                .map(letter -> content(letter.message()))
                .containsExactlyInAnyOrderElementsOf(group.unresolved);
        assertThat(letters(group).unresolved()).isEqualTo(found.size());
        assertThat(run.operator().admin().unresolvedDeadLetters().getOrDefault(group.name, 0L))
                .isEqualTo(found.size());
        return found;
    }

    private void resend(Group group, boolean isRetry) {
        DeadLetter letter = pick(unresolved(group));
        Content before = content(letter.message());
        assertThat(letters(group).find(letter.handle()).map(found -> content(found.message())))
                .contains(before);
        assertThat(letters(group).find(before.id())).isPresent();
        Content after = random.nextBoolean() ? before : new Content(before.id(), before.body() + '+');
        UnaryOperator<Message> edit = message -> message.body(after.body());
        if (!isRetry) {
            letters(group).redrive(letter.handle(), edit);
            published(after);
        } else {
            if (after.equals(before)) {
                letters(group).retry(letter.handle());
            } else {
                letters(group).retry(letter.handle(), edit);
            }
            group.pending.add(after);
        }
        group.unresolved.remove(before);
        unresolved(group);
    }

    private void discard(Group group) {
        DeadLetter letter = pick(unresolved(group));
        letters(group).discard(letter.handle());
        group.unresolved.remove(content(letter.message()));
        unresolved(group);
    }

    /** Resolves the dead letters whose bodies contain that of one. */
    private void triage(Group group) {
        String text = pick(group.unresolved).body();
        List<Content> chosen = group.unresolved.stream()
                .filter(each -> each.body().contains(text))
                .toList();
        DeadLetterSelection selection = DeadLetterSelection.ALL.topic(topic).where(MessageSelection.ALL.text(text));
        assertThat(letters(group).select(selection).filter(letter -> !letter.resolved()))
                .map(letter -> content(letter.message()))
                .containsExactlyInAnyOrderElementsOf(chosen);
        DeadLetterPlan plan = letters(group).plan(selection);
        assertThat(plan.causes().stream().mapToLong(DeadLetterPlan.Cause::count).sum())
                .isEqualTo(chosen.size());
        int action = random.nextInt(3);
        DeadLetterPlan.Progress done = switch (action) {
            case 0 -> plan.discard(progress -> {});
            case 1 -> plan.redrive(progress -> {});
            default -> plan.redriveTo(topic, progress -> {});
        };
        assertThat(done.resolved()).as("resolved in %s", group.name).isEqualTo(chosen.size());
        group.unresolved.removeAll(chosen);
        if (action > 0) {
            chosen.forEach(this::published);
        }
        unresolved(group);
    }

    private void retryAll(Group group) {
        assertThat(letters(group).retryAll()).as("retried in %s", group.name).isEqualTo(group.unresolved.size());
        group.pending.addAll(group.unresolved);
        group.unresolved.clear();
        unresolved(group);
    }

    private void purge(Group group) {
        long stored = letters(group).browse(MessageSelection.ALL).count();
        assertThat(letters(group).purge()).as("purged").isEqualTo(stored);
        group.unresolved.clear();
        if (group.next != null) {
            group.next.pending.clear();
        }
        unresolved(group);
    }
}
