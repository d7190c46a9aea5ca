package io.ternmq.runtime.admin;

import io.ternmq.DeadLetter;
import io.ternmq.DeadLetterQueue;
import io.ternmq.InvalidRequestException;
import io.ternmq.Message;
import io.ternmq.MessageHeader;
import io.ternmq.MessageSelection;
import io.ternmq.ReceivedMessage;
import io.ternmq.admin.DeadLetterAdmin;
import io.ternmq.admin.JobAdmin;
import io.ternmq.admin.MessageAdmin;
import io.ternmq.admin.MessageKeys;
import io.ternmq.admin.MessageQuery;
import io.ternmq.admin.MessageView;
import io.ternmq.admin.Page;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.runtime.message.Converters;
import io.ternmq.runtime.message.OutgoingProperties;
import java.time.Instant;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** A group's dead letters through the admin interface. */
record TranslatedDeadLetters(AdminCalls calls, Converters converters, String group) implements DeadLetterQueue {

    /** The properties that record earlier failures; a resent message does not inherit them. */
    private static final Set<String> FAILURE_PROPERTIES =
            Set.of(PropertyNames.FAILURE, PropertyNames.FAILURE_MS, PropertyNames.REDRIVEN_FROM);

    @Override
    public long unresolved() {
        return calls.read(admin -> admin.deadLetters().summaries()).stream()
                .filter(summary -> summary.group().equals(group))
                .mapToLong(DeadLetterAdmin.Summary::left)
                .sum();
    }

    @Override
    public Stream<DeadLetter> browse(MessageSelection selection) {
        MessageQuery.Filter filter = AdminValues.filter(selection);
        Instant from = selection.from().orElse(Instant.MIN);
        Instant to = selection.to().orElse(Instant.MAX);
        return AdminCalls.<DeadLetter>paged(page -> calls.find(admin -> admin.deadLetters()
                                .list(group, selection.isNewestFirst(), filter, page, Integer.MAX_VALUE)
                                .map(letter -> letter(admin, letter)))
                        .orElseGet(() -> new Page<>(List.of(), null)))
                .filter(letter -> !letter.message().storedAt().isBefore(from)
                        && letter.message().storedAt().isBefore(to));
    }

    @Override
    public Optional<DeadLetter> find(String id) {
        return calls.find(admin -> letter(admin, admin.deadLetters().get(group, id)));
    }

    private DeadLetter letter(ServerAdmin admin, DeadLetterAdmin.DeadLetter letter) {
        MessageView view = letter.message();
        return new DeadLetter(
                AdminValues.message(
                        admin, Objects.requireNonNullElse(letter.originTopic(), view.topic()), view, converters),
                view.offsetId(),
                Optional.ofNullable(view.properties().get(PropertyNames.FAILURE)),
                letter.isRedriven());
    }

    @Override
    public void retry(String id, UnaryOperator<Message> edit) {
        DeadLetter letter = get(id);
        MessageAdmin.Edit changes = changes(letter.message(), edit);
        var unused = calls.change(admin -> admin.deadLetters().retry(group, letter.handle(), changes));
    }

    @Override
    public void redrive(String id, UnaryOperator<Message> edit) {
        DeadLetter letter = get(id);
        MessageAdmin.Edit changes = changes(letter.message(), edit);
        var unused = calls.change(admin -> admin.deadLetters().redrive(group, letter.handle(), changes));
    }

    private DeadLetter get(String id) {
        return calls.read(admin -> letter(admin, admin.deadLetters().get(group, id)));
    }

    private MessageAdmin.Edit changes(ReceivedMessage dead, UnaryOperator<Message> edit) {
        Message before = editable(dead);
        Message after = edit.apply(before);
        if (after.job().isPresent()) {
            throw new IllegalArgumentException("message: a keyed job (expected: no job key in an edit)");
        }
        if (after.isDelayed() || after.id().isPresent()) {
            throw new InvalidRequestException(
                    "edit: a delay or an id (expected: neither; a dead letter is sent at once, under its own id)");
        }
        if (after.expires()) {
            throw new InvalidRequestException("edit: an expiry (expected: none; a resent dead letter does not expire)");
        }
        Map<String, String> stored = OutgoingProperties.unchecked(before);
        byte[] body = converters.write(after.body());
        return new MessageAdmin.Edit(
                AdminValues.changed(before.topic(), after.topic()),
                Arrays.equals(body, dead.body()) ? null : body,
                AdminValues.changes(stored, OutgoingProperties.edited(after, stored)));
    }

    private static Message editable(ReceivedMessage dead) {
        Message message = Message.to(dead.topic())
                .body(dead.body())
                .keys(dead.keys().stream().filter(MessageKeys::isValid).toList())
                .priority(dead.priority());
        message = dead.tag().map(message::tag).orElse(message);
        message = dead.orderingGroup().map(message::orderingGroup).orElse(message);
        message = dead.lane().map(message::lane).orElse(message);
        message =
                dead.keys().isEmpty() ? dead.binaryKey().map(message::binaryKey).orElse(message) : message;
        message = dead.isBodyNull() ? message.nullBody() : message;
        List<MessageHeader> headers = dead.headers();
        if (headers.size() > dead.properties().size()) {
            return message.headers(headers.stream()
                    .filter(header -> !FAILURE_PROPERTIES.contains(header.name()))
                    .toList());
        }
        for (Map.Entry<String, String> property : dead.properties().entrySet()) {
            if (!property.getValue().isEmpty() && !FAILURE_PROPERTIES.contains(property.getKey())) {
                message = message.property(property.getKey(), property.getValue());
            }
        }
        return message;
    }

    @Override
    public long retryAll() {
        Map<String, Long> lastOffsets = new LinkedHashMap<>();
        for (String broker : calls.read(ServerAdmin::shards)) {
            calls.find(admin -> admin.shard(broker)
                            .deadLetters()
                            .list(group, true, MessageQuery.Filter.ALL, Page.Request.first(1), 0))
                    .flatMap(page -> page.items().stream().findFirst())
                    .ifPresent(
                            newest -> lastOffsets.put(broker, newest.message().offset()));
        }
        RetryTally tally = new RetryTally();
        lastOffsets.forEach((broker, last) -> {
            var unused =
                    calls.changeInSteps(admin -> retryUpTo(admin.shard(broker).deadLetters(), last, tally));
        });
        if (tally.failed > 0) {
            throw new InvalidRequestException("dead letters of '" + group + "': " + tally.retried + " were retried and "
                    + tally.failed + " were not, the last because " + tally.problem);
        }
        return tally.retried;
    }

    /** Stops at an offset fixed beforehand, because a retried message may fail again and be appended meanwhile. */
    private RetryTally retryUpTo(DeadLetterAdmin shard, long lastOffset, RetryTally tally) {
        String cursor = "0";
        while (cursor != null && Long.parseLong(cursor) <= lastOffset) {
            var page = shard.read(group, Long.parseLong(cursor), true, DeadLetterAdmin.OFFSETS_MAX, 0);
            List<Long> left = page.items().stream()
                    .map(letter -> letter.message().offset())
                    .filter(offset -> offset <= lastOffset)
                    .toList();
            while (!left.isEmpty()) {
                List<JobAdmin.StepOutcome> outcomes = shard.retryAt(group, new DeadLetterAdmin.Batch(left));
                outcomes.forEach(tally::add);
                left = List.copyOf(left.subList(outcomes.size(), left.size()));
            }
            cursor = page.next();
        }
        return tally;
    }

    private static final class RetryTally {
        private long retried;
        private long failed;
        private String problem = "";

        void add(JobAdmin.StepOutcome outcome) {
            if (outcome.problem() == null) {
                retried++;
            } else {
                failed++;
                problem = outcome.problem();
            }
        }
    }

    @Override
    public long purge() {
        return calls.changeIfFound(admin -> admin.deadLetters().purge(group).count())
                .orElse(0L);
    }
}
