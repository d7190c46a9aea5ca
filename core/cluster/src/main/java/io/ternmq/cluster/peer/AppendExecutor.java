package io.ternmq.cluster.peer;

import java.io.IOException;
import java.util.concurrent.Executor;
import org.apache.ratis.util.function.CheckedSupplier;

/**
 * The executor of a Raft member. Ratis hands each AppendEntries request to it twice before the entries reach the log
 * writer. Those two steps run inline if the caller may block. Other tasks go to the shared pool: the log writer must
 * not complete a request itself, because that needs a lock whose holder may be waiting for the log writer.
 */
public final class AppendExecutor implements Executor {
    private static final ThreadLocal<Boolean> MAY_BLOCK = ThreadLocal.withInitial(() -> false);

    AppendExecutor() {}

    /** Makes a call into Ratis, and runs the tasks that the call submits on this thread. May block. */
    public static <T> T inline(CheckedSupplier<T, IOException> call) throws IOException {
        MAY_BLOCK.set(true);
        try {
            return call.get();
        } finally {
            MAY_BLOCK.set(false);
        }
    }

    @Override
    public void execute(Runnable task) {
        if (MAY_BLOCK.get()) {
            task.run();
        } else {
            PeerThreads.POOL.execute(task);
        }
    }
}
