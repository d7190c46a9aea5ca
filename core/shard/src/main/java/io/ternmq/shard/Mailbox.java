package io.ternmq.shard;

import io.ternmq.shard.command.Command;
import java.lang.invoke.VarHandle;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.agrona.concurrent.ManyToOneConcurrentArrayQueue;
import org.jspecify.annotations.Nullable;

/**
 * The shard's command queue, bounded by count and by bytes. Any thread may offer; only the shard thread
 * polls. The shard thread sleeps while the queue is empty.
 */
final class Mailbox {
    private final ManyToOneConcurrentArrayQueue<Command> commands;
    private final AtomicLong heldBytes = new AtomicLong();
    private final long bytesMax;
    private volatile @Nullable Thread sleeper;
    private volatile boolean closed;

    Mailbox(int countMax, long bytesMax) {
        this.commands = new ManyToOneConcurrentArrayQueue<>(countMax);
        this.bytesMax = bytesMax;
    }

    boolean offer(Command command) {
        int bytes = command.heldBytes();
        if (bytes > 0 && heldBytes.addAndGet(bytes) > bytesMax) {
            heldBytes.addAndGet(-bytes);
            return false;
        }
        if (!commands.offer(command)) {
            heldBytes.addAndGet(-bytes);
            return false;
        }
        return true;
    }

    /** Returns whether a command is queued while the shard thread sleeps. */
    boolean isUnattended() {
        // the offer must be visible before we read sleeper; sleep() rechecks the queue after setting it
        VarHandle.fullFence();
        return sleeper != null && !commands.isEmpty();
    }

    @Nullable
    Command poll() {
        return commands.poll();
    }

    void release(Command command) {
        int bytes = command.heldBytes();
        if (bytes > 0) {
            heldBytes.addAndGet(-bytes);
        }
    }

    int countMax() {
        return commands.capacity();
    }

    int count() {
        return commands.size();
    }

    /**
     * Sleeps until the timeout, {@link #wake} or {@link #close}; returns immediately if a command is queued. Shard
     * thread only.
     */
    void sleep(long nanos) {
        sleeper = Thread.currentThread();
        VarHandle.fullFence();
        if (commands.isEmpty() && !closed) {
            LockSupport.parkNanos(this, nanos);
        }
        sleeper = null;
    }

    /** Wakes the shard thread. Makes no system call if the thread is not sleeping. */
    void wake() {
        VarHandle.fullFence(); // make earlier writes visible before reading sleeper; see isUnattended
        Thread thread = sleeper;
        if (thread != null) {
            LockSupport.unpark(thread);
        }
    }

    /**
     * Wakes the shard thread and prevents it from sleeping again. Unlike {@link #wake}, this also works if the thread
     * is just about to fall asleep.
     */
    void close() {
        closed = true;
        wake();
    }
}
