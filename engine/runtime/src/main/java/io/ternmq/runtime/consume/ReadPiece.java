package io.ternmq.runtime.consume;

import io.ternmq.engine.StoredMessage;
import io.ternmq.runtime.consume.ReadWindow.Entry;
import io.ternmq.runtime.consume.ReadWindow.Returned;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One worker's share of a {@link ReadWindow}: a call of the handler, or several for one key. For that worker. */
final class ReadPiece {

    private static final Logger LOG = LoggerFactory.getLogger(ReadPiece.class);

    private final ReadWindow window;
    private final List<Entry> entries;
    private final ReadFailurePolicy failures;
    private final InstantSource queueClock;
    private final List<Returned> returned = new ArrayList<>();

    ReadPiece(ReadWindow window, List<Entry> entries, ReadFailurePolicy failures, InstantSource queueClock) {
        this.window = window;
        this.entries = entries;
        this.failures = failures;
        this.queueClock = queueClock;
    }

    void handle(HandlerInvoker invoker, TopicPlan topic) {
        int next = 0;
        try {
            // Stop after an interrupt, so that the interrupt does not affect the next message.
            while (next < entries.size()
                    && returned.isEmpty()
                    && !window.isStopping()
                    && (next == 0 || !Thread.currentThread().isInterrupted())) {
                if (entries.get(next).hasWaited() && failures.isPaused()) {
                    entries.subList(next, entries.size()).forEach(entry -> returned.add(Returned.afterBackoff(entry)));
                    next = entries.size();
                    break;
                }
                int from = next;
                next = endOfCall(from, topic);
                if (next == from) {
                    onFailed(entries.get(next++), new MessageExpiredException());
                } else {
                    invoke(invoker, topic, entries.subList(from, next));
                }
            }
        } finally {
            entries.subList(next, entries.size()).forEach(entry -> returned.add(Returned.skipped(entry)));
            window.end(entries, returned);
        }
    }

    /** Leaves the messages to be handled later, by this or another member. */
    void release() {
        window.end(entries, entries.stream().map(Returned::afterBackoff).toList());
    }

    /** An expired message ends the call, and is in none. */
    private int endOfCall(int from, TopicPlan topic) {
        int to = from;
        while (to < Math.min(entries.size(), from + topic.countMax())
                && !hasExpired(entries.get(to).message(), topic)) {
            to++;
        }
        return to;
    }

    /** In the retry topic, only the message itself names the topic that its consumer has subscribed to. */
    private boolean hasExpired(StoredMessage message, TopicPlan topic) {
        return message.hasExpired(topic.topic(), queueClock)
                && message.hasExpired(message.partition().topic(), queueClock);
    }

    private void invoke(HandlerInvoker invoker, TopicPlan topic, List<Entry> call) {
        try {
            invoker.handle(topic.handler(), call.stream().map(Entry::message).toList(), () -> {});
            window.finish(call);
        } catch (HandlerStoppedException stopped) {
            window.finish(call.subList(0, stopped.handledCount()));
            call.subList(stopped.handledCount(), call.size())
                    .forEach(entry -> returned.add(Returned.afterBackoff(entry)));
        } catch (Throwable failure) { // any exception or error from the application fails its messages
            invoker.withFailureMdc(
                    () -> Failures.settle(call, window.ordering(), failure, new CallOutcomes(invoker, topic)));
            if (failure instanceof InterruptedException) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private final class CallOutcomes implements Failures.Outcomes<Entry> {
        private final HandlerInvoker invoker;
        private final TopicPlan topic;

        CallOutcomes(HandlerInvoker invoker, TopicPlan topic) {
            this.invoker = invoker;
            this.topic = topic;
        }

        @Override
        public StoredMessage stored(Entry entry) {
            return entry.message();
        }

        @Override
        public void handled(Entry entry) {
            window.finish(List.of(entry));
        }

        @Override
        public void skipped(Entry entry) {
            returned.add(Returned.skipped(entry));
        }

        @Override
        public void failed(Entry entry, Throwable failure) {
            onFailed(entry, failure);
        }

        @Override
        public boolean mayGiveUp(Entry entry, Throwable failure) {
            return failures.mayGiveUp(entry.message(), failure);
        }

        @Override
        public boolean tryAlone(Entry entry) {
            int returnedCount = returned.size();
            if (window.isStopping() || !invoker.tryClearInterrupt()) {
                returned.add(Returned.afterBackoff(entry));
            } else {
                invoke(invoker, topic, List.of(entry));
            }
            return returned.size() == returnedCount;
        }
    }

    private void onFailed(Entry entry, Throwable failure) {
        ReadFailurePolicy.Verdict verdict;
        try {
            verdict = failures.failed(entry.message(), failure, entry.isOrdered());
        } catch (RuntimeException e) { // thrown by the application's retry policy
            LOG.warn("Retry policy failed for message {}; it will be handled again", entry.message(), e);
            returned.add(Returned.afterBackoff(entry));
            return;
        }
        switch (verdict) {
            case ReadFailurePolicy.SendBack sendBack -> window.sendBack(entry, sendBack.action());
            case ReadFailurePolicy.RetryInPlace retry -> {
                entry.countAttempt();
                returned.add(new Returned(entry, retry.delay()));
            }
        }
    }
}
