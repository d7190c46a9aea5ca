package io.ternmq.coordinator;

import io.ternmq.admin.problem.Limit;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.node.messaging.PartitionDirectory;
import io.ternmq.node.messaging.TopicPartitions;
import io.ternmq.protocol.access.Principal;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Finds the topics of regular expressions, one at a time on its own thread, so that a costly expression delays only other
 * expressions. Thread-safe.
 */
final class TopicMatcher implements AutoCloseable {
    private static final int WAITING_MAX = LimitKind.KAFKA_PATTERNS.max();
    private static final long MATCH_MS_MAX = 5_000;
    private static final long IDLE_MS = 10_000;

    private final PartitionDirectory directory;
    private final LongSupplier timeMs;
    private final Limit limit;
    private final ThreadPoolExecutor thread = new ThreadPoolExecutor(
            0, 1, IDLE_MS, TimeUnit.MILLISECONDS, new ArrayBlockingQueue<>(WAITING_MAX), TopicMatcher::newThread);

    TopicMatcher(PartitionDirectory directory, LongSupplier timeMs, Limit limit) {
        this.directory = directory;
        this.timeMs = timeMs;
        this.limit = limit;
        limit.measure(() -> new Limit.Use(thread.getQueue().size(), WAITING_MAX));
    }

    private static Thread newThread(Runnable work) {
        var thread = new Thread(work, "tern-topic-matcher");
        thread.setDaemon(true);
        return thread;
    }

    /** Passes the sorted names of the matching topics that the principal may see, on any thread. */
    void match(String regex, Principal principal, Consumer<GroupReply<List<String>>> result) {
        try {
            thread.execute(() -> result.accept(match(regex, principal)));
        } catch (RejectedExecutionException full) {
            limit.hit(principal.name());
            result.accept(GroupReply.failed(
                    GroupError.COORDINATOR_NOT_AVAILABLE, "too many regular expressions are waiting"));
        }
    }

    private GroupReply<List<String>> match(String regex, Principal principal) {
        try {
            var compiled = new TopicRegex(regex);
            long deadlineMs = timeMs.getAsLong() + MATCH_MS_MAX;
            List<String> matches = new ArrayList<>();
            for (TopicPartitions topic : directory.all()) {
                if (timeMs.getAsLong() > deadlineMs) {
                    return GroupReply.failed(
                            GroupError.COORDINATOR_NOT_AVAILABLE,
                            "the regular expression took more than " + MATCH_MS_MAX + " ms");
                }
                if (principal.mayViewTopic(topic.name()) && compiled.matches(topic.name())) {
                    matches.add(topic.name());
                }
            }
            return GroupReply.of(matches);
        } catch (GroupException invalid) {
            return invalid.toReply();
        } catch (StackOverflowError tooDeep) { // RE2/J recurses over the parts that match nothing
            return GroupReply.failed(
                    GroupError.INVALID_REGULAR_EXPRESSION, "regular expression: too many optional parts");
        }
    }

    @Override
    public void close() {
        thread.shutdown();
    }
}
