package io.ternmq.runtime.consume;

import io.ternmq.AllocationStrategy;
import io.ternmq.ConsumeInterceptor;
import io.ternmq.Filter;
import io.ternmq.MembershipListener;
import io.ternmq.Retry;
import io.ternmq.StartAt;
import io.ternmq.admin.ConsumerReport;
import io.ternmq.admin.text.DurationText;
import io.ternmq.engine.MemberOptions;
import io.ternmq.protocol.receive.Ordering;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * The configuration of one consumer.
 *
 * @param concurrency the maximum number of concurrent handlers per topic
 * @param ordering which messages are handled one at a time
 * @param invisible the lease duration
 * @param interceptors wrap the handlers, the first one outermost
 */
record ConsumerPlan(
        String group,
        MemberOptions.Mode mode,
        List<TopicPlan> topics,
        int concurrency,
        Ordering ordering,
        Retry retry,
        Duration invisible,
        Options options,
        List<ConsumeInterceptor> interceptors) {

    private static final int SHOWN_DELAYS_MAX = 16;

    /**
     * The optional settings.
     *
     * @param executor the application's, which runs the handlers
     * @param usesPlatformThreads applies without an executor
     * @param start the start position of a new group
     * @param offsets the offset file of a broadcast consumer
     * @param closeTimeout how long close waits for handlers
     */
    record Options(
            Optional<Executor> executor,
            boolean usesPlatformThreads,
            Optional<String> lane,
            Optional<StartAt> start,
            Optional<Path> offsets,
            Optional<AllocationStrategy> allocation,
            Optional<MembershipListener> membership,
            Duration closeTimeout,
            Optional<Duration> handlerTimeout) {}

    MemberOptions memberOptions() {
        Map<String, Filter> filters = new LinkedHashMap<>();
        topics.forEach(topic -> filters.put(topic.topic(), topic.filter()));
        // A member that reads by offset keeps the order by itself.
        Ordering ofEngine = mode != MemberOptions.Mode.LEASED && ordering == Ordering.ALL ? Ordering.KEYS : ordering;
        return new MemberOptions(group, mode, filters, ofEngine, options.lane(), start(), settings());
    }

    private Map<String, String> settings() {
        Map<String, String> settings = new HashMap<>();
        settings.put(ConsumerReport.OWN + "concurrency", Integer.toString(concurrency));
        settings.put(ConsumerReport.OWN + "ordered", ordering == Ordering.ALL ? "on" : "off");
        if (mode == MemberOptions.Mode.LEASED) {
            settings.put(ConsumerReport.OWN + "lease", text(invisible));
        }
        if (retry.attempts() > 0) {
            settings.put(ConsumerReport.OWN + "retries", Integer.toString(retry.attempts() - 1));
        }
        settings.put(ConsumerReport.OWN + "retry-delays", retryDelays());
        options.handlerTimeout().ifPresent(limit -> settings.put(ConsumerReport.OWN + "handler-timeout", text(limit)));
        return settings;
    }

    private String retryDelays() {
        if (retry.delays().equals(Retry.classic().delays())) {
            return "classic";
        }
        String shown = retry.delays().stream()
                .limit(SHOWN_DELAYS_MAX)
                .map(ConsumerPlan::text)
                .collect(Collectors.joining(","));
        return retry.delays().size() > SHOWN_DELAYS_MAX ? shown + ",..." : shown;
    }

    private static String text(Duration duration) {
        return DurationText.format(TimeUnit.MILLISECONDS.convert(duration));
    }

    Set<String> topicNames() {
        return topics.stream().map(TopicPlan::topic).collect(Collectors.toCollection(LinkedHashSet::new));
    }

    StartAt start() {
        boolean ephemeral =
                mode == MemberOptions.Mode.BROADCAST && options.offsets().isEmpty();
        return options.start().orElse(ephemeral ? StartAt.LATEST : StartAt.EARLIEST);
    }
}
