package io.ternmq.runtime.consume;

import io.ternmq.BatchSize;
import io.ternmq.engine.Engine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Keeps leased messages until they fill a batch, or the oldest has waited long enough. Thread-safe. */
final class BatchFiller {

    private final Engine engine;
    private final BatchSize size;
    private final Consumer<List<List<HeldMessage>>> onDue;

    /** In the order of their receives. */
    private List<HeldMessage> waiting = new ArrayList<>();

    private Engine.@Nullable Scheduled timer;

    /** Tells a timer that could not be cancelled any more that its messages have gone. */
    private long timerNumber;

    /** @param onDue gets the pieces whose wait has ended; called without a lock */
    BatchFiller(Engine engine, BatchSize size, Consumer<List<List<HeldMessage>>> onDue) {
        this.engine = engine;
        this.size = size;
        this.onDue = onDue;
    }

    /** Returns the pieces that can start now. */
    synchronized List<List<HeldMessage>> add(List<HeldMessage> messages) {
        waiting.addAll(messages);
        List<List<HeldMessage>> ready = List.of();
        if (waiting.size() >= size.countMin()) {
            ready = drain();
            if (ready.getLast().size() < size.countMin()) {
                waiting.addAll(ready.getLast());
                ready = ready.subList(0, ready.size() - 1);
            }
        }
        if (timer == null && !waiting.isEmpty()) {
            Duration left = size.waitMax()
                    .minusNanos(engine.nanoTime() - waiting.getFirst().batch().receivedNs());
            long number = timerNumber;
            timer = engine.schedule(
                    left.isNegative() ? Duration.ZERO : left, () -> onDue.accept(drainIfCurrent(number)));
        }
        return ready;
    }

    private synchronized List<List<HeldMessage>> drainIfCurrent(long number) {
        return number == timerNumber ? drain() : List.of();
    }

    /** Removes the waiting messages, and returns them as pieces. */
    synchronized List<List<HeldMessage>> drain() {
        List<HeldMessage> all = waiting;
        waiting = new ArrayList<>();
        timerNumber++;
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
        return KeyRuns.pieces(all, HeldMessage::message, HeldMessage.orderingOf(all), size.countMax());
    }
}
