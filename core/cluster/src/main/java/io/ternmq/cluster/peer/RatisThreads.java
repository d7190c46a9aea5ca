package io.ternmq.cluster.peer;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;
import org.apache.ratis.util.AwaitForSignal;
import org.apache.ratis.util.AwaitToRun;
import org.apache.ratis.util.JvmPauseMonitor;
import org.apache.ratis.util.TimeoutTimer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves Ratis' occasional work to {@link PeerThreads}. Each shard has a Ratis server, which would otherwise keep six
 * more threads. The shared pool grows when its threads block, so one shard cannot stall another. Threads that run an
 * election timer, write the Raft log, apply entries or send them stay with their shard.
 *
 * <p>Ratis has no settings for this, so private fields are accessed by name. If an upgrade of Ratis renames one, no
 * node starts, and {@code RatisThreadsTest} fails.
 */
public final class RatisThreads {
    private static final Logger LOG = LoggerFactory.getLogger(RatisThreads.class);
    private static final ExecutorService SHARED = new BorrowedExecutor(PeerThreads.POOL);

    static {
        // Keep only one of the eight timer threads over which Ratis spreads its request timeouts.
        TimeoutTimer timer = TimeoutTimer.getInstance();
        write(timer, "timers", read(timer, "timers", List.class).subList(0, 1));
    }

    private RatisThreads() {}

    /** Call before the server starts. */
    public static void beforeStart(RaftServer server) {
        write(read(server.getServerRpc(), "clientProtocolService", Object.class), "executor", SHARED);
        Supplier<?> startup = read(server, "executor", Supplier.class);
        ((ThreadPoolExecutor) startup.get()).setKeepAliveTime(PeerThreads.IDLE_S_MAX, TimeUnit.SECONDS);
    }

    /**
     * Replaces the member's executors. Call while the member initializes its state machine, before it accepts entries.
     */
    public static void beforeStart(RaftServer.Division member) {
        write(member, "serverExecutor", SHARED);
        // Ratis blocks the caller until this executor has run the task, so a separate thread has no benefit.
        write(member, "clientExecutor", new BorrowedExecutor(Runnable::run));

        // A follower chains its appends on this future. The stages run inline, since they only submit a task. On one or
        // two cores, the default executor would start a new thread for each stage.
        var first = new InlineFuture<Void>();
        first.complete(null);
        write(read(member, "appendLogTermIndices", Object.class), "future", new AtomicReference<>(first));
    }

    /** Replaces the writer of the term and vote. Call while the member initializes its state machine. */
    public static void replaceMetadataFile(RaftStorage storage, RaftStorageMetadataFile file) {
        write(read(storage, "metaFile", Object.class), "ref", new AtomicReference<>(file));
    }

    /**
     * Ends Ratis' threads for group management and cache eviction, and installs the faster checksum. Call once the
     * member has started. Afterwards, its server accepts no further Raft group.
     */
    public static void afterStart(RaftServer.Division member) {
        Supplier<?> groupManagement = read(member.getRaftServer(), "implExecutor", Supplier.class);
        ((ExecutorService) groupManagement.get()).shutdown();

        RaftLog log = member.getRaftLog();
        AwaitToRun ownThread = read(log, "cacheEviction", AwaitToRun.class);
        var pooled = new PooledEviction(log);
        write(log, "cacheEviction", pooled);
        ownThread.close();
        pooled.signal();
        RatisChecksum.install(member);
        keepCommitSignals(member);
    }

    /** A lost signal would delay a committed batch, and all requests behind it, by 100 ms. */
    private static void keepCommitSignals(RaftServer.Division member) {
        Object updater = read(read(member, "state", Object.class), "stateMachineUpdater", Supplier.class)
                .get();
        AwaitForSignal original = read(updater, "awaitForSignal", AwaitForSignal.class);
        write(updater, "awaitForSignal", new KeptSignal("updater"));
        original.signal();
    }

    /** Releases cached Raft entries that are applied and sent. Does not block. */
    public static void evictCache(RaftLog log) {
        read(log, "cacheEviction", AwaitToRun.class).signal();
    }

    /**
     * Ends the thread that logs pauses of the JVM. A leader that was replaced during a pause still steps down, at the
     * first response to its heartbeats or when no quorum responds.
     */
    public static void stopPauseMonitor(RaftServer server) {
        read(server, "pauseMonitor", JvmPauseMonitor.class).stop();
    }

    /** Reads a private field of Ratis. */
    public static <T> T read(Object owner, String name, Class<T> type) {
        try {
            return type.cast(field(owner, name).get(owner));
        } catch (ReflectiveOperationException e) {
            throw unsupported(owner, name, e);
        }
    }

    /** Replaces a private field of Ratis. */
    public static void write(Object owner, String name, Object value) {
        try {
            field(owner, name).set(owner, value);
        } catch (ReflectiveOperationException e) {
            throw unsupported(owner, name, e);
        }
    }

    private static Field field(Object owner, String name) throws NoSuchFieldException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }

    private static IllegalStateException unsupported(Object owner, String name, Exception cause) {
        return new IllegalStateException(
                owner.getClass().getName() + "." + name
                        + ": not accessible (expected: the version of Apache Ratis that TernMQ ships with)",
                cause);
    }

    /** Evicts cached Raft entries on the shared pool. The thread of the superclass is never started. */
    private static final class PooledEviction extends AwaitToRun {
        private static final String METHOD = "checkAndEvictCache";

        private final Executor serial = PeerThreads.serial();
        private final RaftLog log;
        private final Method evict;

        PooledEviction(RaftLog log) {
            super(log, () -> {});
            this.log = log;
            try {
                this.evict = log.getClass().getDeclaredMethod(METHOD);
            } catch (NoSuchMethodException e) {
                throw unsupported(log, METHOD, e);
            }
            evict.setAccessible(true);
        }

        @Override
        public void signal() {
            serial.execute(this::evict);
        }

        private void evict() {
            try {
                if (log.isOpened()) {
                    evict.invoke(log);
                }
            } catch (ReflectiveOperationException e) {
                RatisThreads.LOG.warn("Failed to evict cached Raft entries; retrying at the next segment", e);
            }
        }
    }

    /** A future whose asynchronous stages, including nested ones, run on the thread that completes or adds them. */
    private static final class InlineFuture<T> extends CompletableFuture<T> {
        @Override
        public <U> CompletableFuture<U> newIncompleteFuture() {
            return new InlineFuture<>();
        }

        @Override
        public Executor defaultExecutor() {
            return Runnable::run;
        }
    }

    /**
     * An executor that Ratis may use but not shut down. No shutdown is needed, because a closed Raft member checks its
     * own state and rejects late tasks.
     */
    private static final class BorrowedExecutor extends AbstractExecutorService {
        private final Executor executor;

        BorrowedExecutor(Executor executor) {
            this.executor = executor;
        }

        @Override
        public void execute(Runnable task) {
            executor.execute(task);
        }

        @Override
        public void shutdown() {}

        @Override
        public List<Runnable> shutdownNow() {
            return List.of();
        }

        @Override
        public boolean isShutdown() {
            return false;
        }

        @Override
        public boolean isTerminated() {
            return false;
        }

        @Override
        public boolean awaitTermination(long timeout, TimeUnit unit) {
            return true;
        }
    }
}
