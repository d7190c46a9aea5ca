package io.ternmq.embedded;

import io.ternmq.ClosedException;
import io.ternmq.broker.request.Client;
import io.ternmq.broker.request.CommittedReplies;
import io.ternmq.broker.request.Completion;
import io.ternmq.broker.request.LoopReplies;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.limit.MemoryLimit;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.shard.command.Command;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;

/**
 * The embedding application in its role as the broker's client. It has no event loop: responses are delivered on the
 * shard thread. Thread-safe.
 */
final class EmbeddedClient implements Client {
    static final HostAddress HOST = HostAddress.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));

    private final String name;
    private final EmbeddedShardAccess access;
    private final EmbeddedTime time;
    private final LoopReplies replies;
    private final MemoryLimit.Share memory = new MemoryLimit(Long.MAX_VALUE, Long.MAX_VALUE).newShare();

    /** @param committed collects the replies that the shard completes */
    EmbeddedClient(String name, EmbeddedShardAccess access, EmbeddedTime time, CommittedReplies committed) {
        this.name = name;
        this.access = access;
        this.time = time;
        this.replies = new LoopReplies(committed, Runnable::run, () -> {});
    }

    @Override
    public String id() {
        return name;
    }

    @Override
    public Principal principal() {
        return Principal.OWNER;
    }

    @Override
    public HostAddress address() {
        return HOST;
    }

    @Override
    public boolean isOpen() {
        return true;
    }

    @Override
    public void later(long delayMs, Completion step) {
        var unused = time.schedule(Duration.ofMillis(delayMs), step::finish);
    }

    /**
     * Submits a command. An application thread blocks briefly while the shard is overloaded.
     *
     * @throws ClosedException if the engine is closed. On an engine thread, this method returns false instead, so that
     *     the thread can finish its current request
     */
    @Override
    public boolean submit(Command command) {
        boolean accepted = access.submit(command);
        if (!accepted && access.isClosed() && !access.mustNotWait()) {
            throw new ClosedException("the queue is closed");
        }
        return accepted;
    }

    /** Always false, because this client's callbacks run on the shard thread or a reader thread. */
    @Override
    public boolean mayReadInline() {
        return false;
    }

    @Override
    public LoopReplies replies() {
        return replies;
    }

    @Override
    public MemoryLimit.Share memory() {
        return memory;
    }
}
