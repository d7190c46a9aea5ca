package io.ternmq.contract;

import static org.awaitility.Awaitility.await;

import io.ternmq.Admin;
import io.ternmq.Filter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import org.awaitility.core.ThrowingRunnable;

/** Random steps of the Java API, whose results are compared with a model. The seed also draws the configuration. */
abstract class Program implements AutoCloseable {

    static final Duration PATIENCE = Duration.ofSeconds(Long.getLong("ternmq.patience", 100));
    static final Duration BRIEFLY = Duration.ofMillis(100);
    static final List<String> TAGS = List.of("paid", "refunded", "shipped");
    static final byte[] BYTES = {0, -1};

    /** A step draws its arguments from its own seed, so that other steps can be removed. */
    record Step(Enum<?> operation, int seed) {
        @Override
        public String toString() {
            return operation.name();
        }
    }

    final Target target;
    Random random;

    Program(Target target, long seed) {
        this.target = target;
        this.random = new Random(new SplittableRandom(seed).nextLong());
    }

    /** Each program favours some operations and lacks others, so that the favoured ones meet often. */
    static List<Step> generate(
            SplittableRandom random, int count, List<Enum<?>> always, Collection<? extends Enum<?>> others) {
        List<Enum<?>> drawn = new ArrayList<>(always);
        others.forEach(operation -> drawn.addAll(Collections.nCopies(random.nextInt(4), operation)));
        List<Step> steps = new ArrayList<>();
        while (steps.size() < count) {
            steps.add(new Step(drawn.get(random.nextInt(drawn.size())), random.nextInt()));
        }
        return steps;
    }

    /** Returns a remark on what has run. */
    final String run(List<Step> steps) throws Exception {
        for (Step step : steps) {
            random = new Random(step.seed);
            run(step.operation);
        }
        return finish();
    }

    abstract void run(Enum<?> operation) throws Exception;

    /** Ends all that is open, and checks that everything has drained. */
    abstract String finish() throws Exception;

    /** Returns a name for a topic or a group. It may need escaping. */
    final String name(String suffix) {
        return pick(List.of("orders-", "order.created.", "订单")) + target.name + suffix;
    }

    /** Deletes the program's topics and groups, so that a shared queue does not grow with the number of seeds. */
    final void deleteAll(Admin admin) {
        for (String group : admin.groups()) {
            if (group.contains(target.name)) {
                admin.deadLetters(group).purge();
                admin.deleteGroup(group);
            }
        }
        admin.topics().stream().filter(topic -> topic.contains(target.name)).forEach(admin::deleteTopic);
    }

    /** An SQL filter tests the property {@code kind}, which must equal the tag. */
    static Filter filter(Set<String> tags, boolean isSql) {
        if (tags.size() == TAGS.size()) {
            return Filter.all();
        }
        return isSql
                ? Filter.sql("kind IN ('" + String.join("', '", tags) + "')")
                : Filter.tags(tags.toArray(String[]::new));
    }

    static void observe(Duration duration) {
        await().pollDelay(duration)
                .atMost(duration.plus(PATIENCE))
                .dontCatchUncaughtExceptions()
                .until(() -> true);
    }

    static void eventually(ThrowingRunnable assertion) {
        await().atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(50))
                .pollInSameThread()
                .dontCatchUncaughtExceptions()
                .untilAsserted(assertion);
    }

    final <T> T pick(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }

    final <T> Optional<T> any(List<T> values) {
        return values.isEmpty() ? Optional.empty() : Optional.of(pick(values));
    }

    final <T> Optional<T> take(List<T> values) {
        return values.isEmpty() ? Optional.empty() : Optional.of(values.remove(random.nextInt(values.size())));
    }

    @Override
    public void close() {}
}
