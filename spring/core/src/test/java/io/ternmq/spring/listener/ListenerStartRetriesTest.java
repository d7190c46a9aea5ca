package io.ternmq.spring.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.Message;
import io.ternmq.StartAt;
import io.ternmq.Subscription;
import io.ternmq.TernMQ;
import io.ternmq.UnavailableException;
import io.ternmq.spring.config.ListenerConfiguration;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

/** Listeners whose queue is unreachable at first. They share one test, because every retry takes two seconds. */
class ListenerStartRetriesTest {
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private final TernMQ queue = TernMQ.open("mem:");
    private final List<String> receivers = new CopyOnWriteArrayList<>();

    @AfterEach
    void close() {
        queue.close();
    }

    @Test
    void aListenerStartsOnceItsQueueIsReachableUnlessItWasStoppedOrRemovedOrItsContextClosed() {
        AtomicBoolean isReachable = new AtomicBoolean();
        TernListenerContainer ofClosedContext;
        try (var context = new AnnotationConfigApplicationContext(ListenerConfiguration.class)) {
            ofClosedContext = register(context, "closed", isReachable::get);
        }
        try (var context = new AnnotationConfigApplicationContext(ListenerConfiguration.class)) {
            TernListenerContainer removed = register(context, "removed", isReachable::get);
            assertThat(context.getBean(TernListenerRegistry.class).remove("removed"))
                    .isTrue();
            TernListenerContainer stopped = register(context, "stopped", isReachable::get);
            stopped.stop();
            isReachable.set(true);

            // This listener needs two retries, so the first retry of the others is due before it starts.
            AtomicInteger attempts = new AtomicInteger();
            TernListenerContainer late = register(context, "late", () -> attempts.incrementAndGet() > 2);
            await().atMost(PATIENCE).until(late::isRunning);
            queue.send(Message.to("orders").body("42"));

            await().atMost(PATIENCE).until(() -> receivers.contains("late"));
            assertThat(attempts).hasValue(3);
            assertThat(stopped.isRunning()).isFalse();
            assertThat(removed.isRunning()).isFalse();
            assertThat(ofClosedContext.isRunning()).isFalse();
        }
    }

    private TernListenerContainer register(ApplicationContext context, String id, BooleanSupplier isReachable) {
        Supplier<Subscription> starter = () -> {
            if (!isReachable.getAsBoolean()) {
                throw new UnavailableException("no server is reachable");
            }
            return queue.consumer(id)
                    .startAt(StartAt.EARLIEST)
                    .on("orders", order -> receivers.add(id))
                    .start();
        };
        return context.getBean(TernListenerRegistry.class)
                .register(new ListenerDefinition(id, "", id, Set.of("orders"), id, false, true), starter);
    }
}
