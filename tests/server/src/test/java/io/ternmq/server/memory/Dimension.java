package io.ternmq.server.memory;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Something that a client can make grow.
 *
 * @param expected a regular expression that the rejection must contain
 */
record Dimension(String name, String expected, Push push) {
    static final String BUDGET = "memory\\.budget-size";

    /** Grows the dimension until the server rejects more, and leaves its clients open. */
    interface Push {
        /** @return the rejection */
        String untilRejected(SmallServer server) throws Exception;
    }

    /** One step of growth. */
    interface Step {
        /** @return the rejection; null when it was accepted */
        String run(int i) throws Exception;
    }

    /** Sends one request without waiting. */
    interface Send {
        void run(int i) throws Exception;
    }

    static String repeat(Step step) throws Exception {
        for (int i = 0; ; i++) {
            String rejection = step.run(i);
            if (rejection != null) {
                return rejection;
            }
        }
    }

    /** Sends that many requests at a time before it reads their responses, of which it returns the first rejection. */
    static String pipelined(int count, Send send, Step read) throws Exception {
        return repeat(round -> {
            for (int i = 0; i < count; i++) {
                send.run(round * count + i);
            }
            String first = null;
            for (int i = 0; i < count; i++) {
                String rejection = read.run(round * count + i);
                first = first == null ? rejection : first;
            }
            return first;
        });
    }

    /** Runs several steps at a time, for requests that cannot be pipelined. */
    static String concurrently(Step step) throws Exception {
        int count = 8;
        ExecutorService threads = Executors.newFixedThreadPool(count);
        try {
            Queue<Future<String>> responses = new ArrayDeque<>();
            return pipelined(
                    10 * count,
                    i -> responses.add(threads.submit(() -> step.run(i))),
                    i -> responses.remove().get());
        } finally {
            threads.shutdownNow();
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
