package io.ternmq.runtime.admin;

import io.ternmq.DeadLetter;
import io.ternmq.DeadLetterPlan;
import io.ternmq.DeadLetterQueue;
import io.ternmq.DeadLetterSelection;
import io.ternmq.InvalidRequestException;
import io.ternmq.Message;
import io.ternmq.MessageHeader;
import io.ternmq.MessageSelection;
import io.ternmq.ReceivedMessage;
import io.ternmq.admin.DeadLetterAdmin;
import io.ternmq.admin.MessageAdmin;
import io.ternmq.admin.MessageKeys;
import io.ternmq.admin.MessageView;
import io.ternmq.admin.Page;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.common.DeadLetterTriage;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.runtime.message.Converters;
import io.ternmq.runtime.message.OutgoingProperties;
import java.util.Arrays;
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
        return select(DeadLetterSelection.ALL.where(selection));
    }

    @Override
    public Stream<DeadLetter> select(DeadLetterSelection selection) {
        boolean isNewestFirst = selection.messages().isNewestFirst();
        return AdminCalls.paged(page -> calls.find(admin -> DeadLetterTriage.list(
                                admin.deadLetters(),
                                group,
                                selection(selection),
                                isNewestFirst,
                                page,
                                Integer.MAX_VALUE)
                        .map(letter -> letter(admin, letter)))
                .orElseGet(() -> new Page<>(List.of(), null)));
    }

    private static DeadLetterAdmin.Selection selection(DeadLetterSelection selection) {
        MessageSelection messages = selection.messages();
        return new DeadLetterAdmin.Selection(
                selection.error().orElse(null),
                selection.topic().map(List::of).orElse(null),
                messages.from().orElse(null),
                messages.to().orElse(null),
                AdminValues.filter(messages),
                0,
                false);
    }

    @Override
    public DeadLetterPlan plan(DeadLetterSelection selection) {
        DeadLetterTriage triage = calls.find(admin -> DeadLetterTriage.plan(
                        admin.deadLetters(), group, null, selection(selection), null, count -> {}))
                .orElseGet(() -> new DeadLetterTriage(group, DeadLetterAdmin.Selection.ALL, List.of(), List.of()));
        return new TranslatedPlan(calls, triage);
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
        var _ = calls.change(admin -> admin.deadLetters().retry(group, letter.handle(), changes));
    }

    @Override
    public void redrive(String id, UnaryOperator<Message> edit) {
        DeadLetter letter = get(id);
        MessageAdmin.Edit changes = changes(letter.message(), edit);
        var _ = calls.change(admin -> admin.deadLetters().redrive(group, letter.handle(), changes));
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
        DeadLetterPlan.Progress done = plan(DeadLetterSelection.ALL).retry(progress -> {});
        if (done.failed() > 0) {
            throw new InvalidRequestException("dead letters of '" + group + "': " + done.resolved()
                    + " were retried and " + done.failed() + " were not, the first because "
                    + done.failures().get(0).reason());
        }
        return done.resolved();
    }

    @Override
    public void discard(String id) {
        DeadLetterAdmin.Step step = calls.change(admin -> {
            DeadLetterAdmin.DeadLetter letter = admin.deadLetters().get(group, id);
            String broker = letter.message().broker();
            return (broker == null ? admin : admin.shard(broker))
                    .deadLetters()
                    .resolveEach(
                            group,
                            DeadLetterAdmin.Resolution.of(DeadLetterAdmin.Action.DISCARD, null),
                            new DeadLetterAdmin.Letters(
                                    List.of(DeadLetterAdmin.Letter.of(letter, MessageAdmin.Edit.NONE)), false));
        });
        if (!step.failures().isEmpty()) {
            throw new InvalidRequestException(
                    "dead letter '" + id + "': " + step.failures().get(0).problem());
        }
    }

    @Override
    public long purge() {
        return calls.changeIfFound(admin -> admin.deadLetters().purge(group).count())
                .orElse(0L);
    }
}
