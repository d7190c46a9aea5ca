package io.ternmq.spring.scenario.promise;

import io.ternmq.AllocationStrategies;
import io.ternmq.BatchSize;
import io.ternmq.ConsumerBuilder;
import io.ternmq.Filter;
import io.ternmq.Retry;
import io.ternmq.StartAt;
import io.ternmq.Subscription;
import io.ternmq.spring.listener.TernListenerContainer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/** The ways to have messages pushed to a handler. */
final class ConsumerRows {

    /** A consumer that has started. */
    record Running(Runnable pause, Runnable resume, Runnable stop) {}

    @FunctionalInterface
    interface Start {
        Running start(Application application, String topic, KeyedHandler handler);
    }

    /** @param entrances those that {@link Entrances} finds, and this row uses */
    record Row(String name, List<String> entrances, boolean retries, boolean isAllocated, Start start) {}

    private record Mode(String name, UnaryOperator<ConsumerBuilder> setting) {}

    private static final List<Mode> MODES = List.of(
            new Mode("LEASED", consumer -> consumer),
            new Mode("BROADCAST", ConsumerBuilder::broadcast),
            new Mode("PARTITIONED", consumer -> consumer.allocate(AllocationStrategies.average())));

    private ConsumerRows() {}

    static List<Row> all() {
        List<Row> rows = new ArrayList<>();
        for (Mode mode : MODES) {
            rows.add(row(
                    mode,
                    "on",
                    "on(String, MessageHandler)",
                    (consumer, topic, handler) -> consumer.on(topic, handler::handle)));
            rows.add(row(
                    mode,
                    "ordered",
                    "on(String, Filter, MessageHandler)",
                    (consumer, topic, handler) ->
                            consumer.on(topic, Filter.all(), handler::handle).ordered()));
            rows.add(row(
                    mode,
                    "batch",
                    "onBatch(String, Filter, int, BatchHandler)",
                    (consumer, topic, handler) -> consumer.onBatch(topic, Filter.all(), 2, handler::handleBatch)));
            rows.add(row(
                    mode,
                    "filled",
                    "onBatch(String, Filter, BatchSize, BatchHandler)",
                    (consumer, topic, handler) -> consumer.onBatch(
                            topic,
                            Filter.all(),
                            BatchSize.upTo(3).atLeast(2, Duration.ofMillis(20)),
                            handler::handleBatch)));
        }
        rows.add(annotated("single", true));
        rows.add(annotated("broadcast", false));
        return rows;
    }

    @FunctionalInterface
    private interface Handling {
        ConsumerBuilder add(ConsumerBuilder consumer, String topic, KeyedHandler handler);
    }

    private static Row row(Mode mode, String name, String method, Handling handling) {
        return new Row(
                mode.name() + '-' + name,
                List.of("TernMQ.consumer(String)", "ConsumerBuilder." + method, "Mode." + mode.name()),
                !mode.name().equals("BROADCAST"),
                mode.name().equals("PARTITIONED"),
                (application, topic, handler) -> {
                    ConsumerBuilder consumer = application
                            .queue()
                            .consumer(topic)
                            .startAt(StartAt.EARLIEST)
                            .retry(Retry.every(Duration.ofMillis(50)));
                    Subscription started = handling.add(mode.setting().apply(consumer), topic, handler)
                            .start();
                    return new Running(started::pause, started::resume, started::close);
                });
    }

    private static Row annotated(String id, boolean retries) {
        return new Row(id, List.of("AnnotatedListener"), retries, false, (application, topic, handler) -> {
            application.annotated().handlers.put(id, handler);
            TernListenerContainer listener = application.listeners().listener(id);
            listener.start();
            return new Running(listener::pause, listener::resume, listener::stop);
        });
    }
}
