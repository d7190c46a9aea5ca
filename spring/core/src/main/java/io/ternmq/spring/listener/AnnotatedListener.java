package io.ternmq.spring.listener;

import io.ternmq.BatchSize;
import io.ternmq.ConsumerBuilder;
import io.ternmq.Filter;
import io.ternmq.Retry;
import io.ternmq.StartAt;
import io.ternmq.TernMQ;
import io.ternmq.spring.TernListener;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;

/** A parsed and validated {@link TernListener} annotation. */
final class AnnotatedListener {

    /** The limit of {@link ConsumerBuilder#onBatch}. */
    private static final int BATCH_MAX = 1_000;

    /**
     * Matches a comma or a single vertical bar. Both are legal in a tag, but usually the author meant the {@code ||}
     * separator, and the listener would skip every message.
     */
    private static final Pattern OTHER_SEPARATOR = Pattern.compile(",|(?<!\\|)\\|(?!\\|)");

    private final TernListener annotation;
    private final Method declared;
    private final Expressions expressions;
    private final ListenerDefinition definition;
    private final List<String> topics;
    private final Optional<DeclaredFairness> fairness;
    private final List<Consumer<ConsumerBuilder>> settings = new ArrayList<>();

    /**
     * Reads an annotation.
     *
     * @param methods   creates the method, for batches or for single messages
     * @param defaultId names the listener when the annotation does not
     * @throws IllegalArgumentException if an attribute or the signature is missing, invalid or contradictory
     */
    AnnotatedListener(
            TernListener annotation,
            Method declared,
            Function<Boolean, ListenerMethod> methods,
            String defaultId,
            Expressions expressions,
            ListenerDefaults defaults) {
        this.annotation = annotation;
        this.declared = declared;
        this.expressions = expressions;
        this.topics = expressions.texts(annotation.topics());
        require(!topics.isEmpty(), "no topic (expected: @TernListener(topics = …))");
        Filter filter = filter();
        this.definition = new ListenerDefinition(
                expressions.text(annotation.id(), defaultId),
                expressions.text(annotation.connection()),
                expressions.text(annotation.group(), defaults.group()),
                Set.copyOf(topics),
                topics.stream().sorted().toList() + " with the filter '" + filter.expression() + "'",
                annotation.broadcast(),
                expressions.flag("autoStartup", annotation.autoStartup()).orElse(defaults.autoStartup()));
        require(
                !definition.group().contains("${"),
                "group: '" + definition.group() + "' (expected: a placeholder that has a value)");
        require(
                !definition.group().isEmpty(),
                "no group (expected: @TernListener(group = …), or ternmq.consumer.group, or spring.application.name)");
        this.fairness = DeclaredFairness.of(annotation, expressions);
        readCalls(filter, methods);
        readSettings(defaults);
    }

    ListenerDefinition definition() {
        return definition;
    }

    /** Listeners that name no group usually expect all messages, but share the application's default group. */
    void requireNotCompeting(AnnotatedListener other) {
        if (competesInDefaultGroup()
                && other.competesInDefaultGroup()
                && definition.connection().equals(other.definition.connection())
                && !Collections.disjoint(definition.topics(), other.definition.topics())
                && expressions.text(annotation.lane()).equals(other.expressions.text(other.annotation.lane()))) {
            throw new InvalidListenerException(
                    declared,
                    new IllegalArgumentException("no group, like the listener '"
                            + other.definition.id() + "' of " + other.topics
                            + ", so each message would reach only one of them in the group '"
                            + definition.group()
                            + "' (expected: a group of its own for each, or the same group named"
                            + " in both to divide the messages)"));
        }
    }

    private boolean competesInDefaultGroup() {
        return !annotation.broadcast() && expressions.text(annotation.group()).isEmpty();
    }

    void applyTo(ConsumerBuilder consumer) {
        settings.forEach(setting -> setting.accept(consumer));
    }

    /** Stores the declared fair keys. Call before the consumer starts, so that its first messages obey the limits. */
    void configureGroup(TernMQ queue) {
        fairness.ifPresent(declared -> queue.admin().configureGroup(definition.group(), declared::applyTo));
    }

    /** Rejects different declarations for one group, because the listener that starts last would silently win. */
    void requireSameFairness(AnnotatedListener other) {
        if (fairness.isPresent()
                && other.fairness.isPresent()
                && !fairness.equals(other.fairness)
                && definition.connection().equals(other.definition.connection())
                && definition.group().equals(other.definition.group())) {
            throw new InvalidListenerException(
                    declared,
                    new IllegalArgumentException("fair keys that differ from those of the listener '"
                            + other.definition.id() + "' (expected: the same for all listeners of the group '"
                            + definition.group() + "')"));
        }
    }

    private Filter filter() {
        String tags = expressions.text(annotation.tags());
        String sql = expressions.text(annotation.sql());
        require(tags.isEmpty() || sql.isEmpty(), "tags and sql (expected: one of them; SQL knows the tag as TAGS)");
        if (!sql.isEmpty()) {
            return Filter.sql(sql);
        }
        require(
                !OTHER_SEPARATOR.matcher(tags).find(),
                "tags: '" + tags
                        + "' (expected: tags separated by ||; for one tag with such a character, sql = \"TAGS = '"
                        + tags + "'\")");
        return tags.isEmpty() ? Filter.all() : new Filter(Filter.Kind.TAG, tags);
    }

    private void readCalls(Filter filter, Function<Boolean, ListenerMethod> methods) {
        int batch = expressions.number("batch", annotation.batch()).orElse(0);
        ListenerMethod method = methods.apply(batch != 0);
        ListenerCalls calls = new ListenerCalls(
                method,
                expressions
                        .duration("acknowledgeWithin", annotation.acknowledgeWithin())
                        .orElse(PendingAcknowledgement.TIMEOUT),
                List.of(annotation.retry().only()));
        Optional<Integer> batchMin = expressions.number("batchMin", annotation.batchMin());
        Optional<Duration> batchWait = expressions.duration("batchWait", annotation.batchWait());
        require(batchMin.isEmpty() || batchWait.isPresent(), "batchMin without batchWait (expected: a longest wait)");
        require(batchWait.isEmpty() || batch != 0, "batchWait without batch (expected: a maximum batch size)");
        require(batchWait.isEmpty() || !annotation.ordered(), "batchWait and ordered (expected: one of them)");
        if (method.responds()) {
            require(batch == 0, "a return value for a batch (expected: void, or no batch)");
            require(
                    !method.arguments().acknowledges(),
                    "a return value and an Acknowledgement (expected: one of them)");
            topics.forEach(topic -> settings.add(consumer -> consumer.answer(topic, filter, calls::respond)));
        } else if (batch != 0) {
            require(batch >= 1 && batch <= BATCH_MAX, "batch: " + batch + " (expected: 1 to " + BATCH_MAX + ")");
            int least = batchMin.orElse(batchWait.isPresent() ? batch : 1);
            require(
                    least >= 1 && least <= batch,
                    "batchMin: " + least + " (expected: 1 to the batch size, " + batch + ")");
            BatchSize size = new BatchSize(least, batch, batchWait.orElse(Duration.ZERO));
            topics.forEach(topic -> settings.add(consumer -> consumer.onBatch(
                    topic,
                    filter,
                    size,
                    messages -> calls.handle(messages, annotation.ordered(), !annotation.unordered()))));
        } else {
            topics.forEach(topic -> settings.add(consumer -> consumer.on(topic, filter, calls::handle)));
        }
    }

    private void readSettings(ListenerDefaults defaults) {
        Retry retry = RetryRules.of(annotation.retry(), expressions, defaults.retry())
                .deadLetterOn(PendingAcknowledgement.DeadLetterRequestedException.class);
        settings.add(consumer -> consumer.retry(retry));
        expressions
                .number("concurrency", annotation.concurrency())
                .ifPresent(count -> settings.add(consumer -> consumer.concurrency(count)));
        expressions
                .duration("timeout", annotation.timeout())
                .ifPresent(time -> settings.add(consumer -> consumer.handlerTimeout(time)));
        expressions
                .duration("invisible", annotation.invisible())
                .ifPresent(time -> settings.add(consumer -> consumer.invisible(time)));
        expressions
                .read("startAt", annotation.startAt(), "earliest or latest", AnnotatedListener::startAt)
                .ifPresent(start -> settings.add(consumer -> consumer.startAt(start)));
        expressions
                .bean("executor", annotation.executor(), Executor.class)
                .ifPresent(executor -> settings.add(consumer -> consumer.executor(executor)));
        String lane = expressions.text(annotation.lane());
        if (!lane.isEmpty()) {
            settings.add(consumer -> consumer.lane(lane));
        }
        require(!annotation.ordered() || !annotation.unordered(), "ordered and unordered (expected: one of them)");
        if (annotation.unordered()) {
            settings.add(ConsumerBuilder::unordered);
        }
        if (annotation.ordered()) {
            settings.add(ConsumerBuilder::ordered);
        }
        if (annotation.broadcast()) {
            settings.add(ConsumerBuilder::broadcast);
        }
    }

    private static StartAt startAt(String text) {
        return StartAt.valueOf(text.toUpperCase(Locale.ROOT));
    }

    private void require(boolean condition, String error) {
        if (!condition) {
            throw new IllegalArgumentException(error);
        }
    }
}
