package io.ternmq.bench.load;

import io.ternmq.bench.measure.Options;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;

/**
 * A baseline that sends nothing: each sender parks and another thread unparks it. Every synchronous client pays at
 * least this cost.
 */
final class NoClient implements LoadClient {
    private final Queue<Waiting> waiting = new ConcurrentLinkedQueue<>();
    private final Thread waker = new Thread(this::wake, "waker");
    private volatile boolean wakerSleeps;

    private static final class Waiting {
        final Thread sender = Thread.currentThread();
        volatile boolean isOver;
    }

    static NoClient start() {
        NoClient client = new NoClient();
        client.waker.start();
        return client;
    }

    @Override
    public void send(byte[] body) {
        Waiting self = new Waiting();
        waiting.add(self);
        if (wakerSleeps) {
            LockSupport.unpark(waker);
        }
        while (!self.isOver) {
            LockSupport.park(this);
        }
    }

    private void wake() {
        while (true) {
            Waiting next = waiting.poll();
            if (next == null) {
                sleep();
            } else {
                next.isOver = true;
                LockSupport.unpark(next.sender);
            }
        }
    }

    private void sleep() {
        wakerSleeps = true;
        if (waiting.isEmpty()) {
            LockSupport.park(this);
        }
        wakerSleeps = false;
    }

    @Override
    public void sendAsync(byte[] body, SendCompletion done) {
        throw onlySync("--mode: async");
    }

    @Override
    public LoadConsumer consume(Options options, String topic, String group, Tally tally) {
        throw onlySync("--consume");
    }

    private static IllegalArgumentException onlySync(String what) {
        return new IllegalArgumentException(what + " (expected: --mode sync with --client none)");
    }
}
