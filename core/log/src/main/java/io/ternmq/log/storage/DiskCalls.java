package io.ternmq.log.storage;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Counts the running calls to a disk, so that another thread can notice one that hangs. A call reads no clock and takes
 * no lock: it joins the current generation, which {@link #oldestRunning} ends. Thread-safe.
 */
final class DiskCalls {
    private volatile Generation current = new Generation(1);
    private Generation ended = new Generation(0);

    static final class Generation {
        private final long number;
        private final AtomicInteger runningCount = new AtomicInteger();

        private Generation(long number) {
            this.number = number;
        }

        void endCall() {
            runningCount.decrementAndGet();
        }
    }

    interface Call<T> {
        T run() throws IOException;
    }

    interface Change {
        void run() throws IOException;
    }

    /** For frequent calls, which must not allocate. The caller must call {@link Generation#endCall}. */
    Generation beginCall() {
        Generation joined = current;
        joined.runningCount.incrementAndGet();
        return joined;
    }

    <T> T get(Call<T> call) throws IOException {
        Generation joined = beginCall();
        try {
            return call.run();
        } finally {
            joined.endCall();
        }
    }

    void run(Change change) throws IOException {
        Generation joined = beginCall();
        try {
            change.run();
        } finally {
            joined.endCall();
        }
    }

    /** See {@link LogDirectory#oldestRunningCall}. */
    synchronized long oldestRunning() {
        if (ended.runningCount.get() == 0) {
            if (current.runningCount.get() == 0) {
                return 0;
            }
            ended = current;
            current = new Generation(ended.number + 1);
        }
        return ended.number;
    }
}
