package io.ternmq.node.rpc;

import io.ternmq.node.CallerLoop;
import io.ternmq.node.Node;
import io.ternmq.protocol.limit.MemoryLimit;
import io.ternmq.protocol.net.FrameStream;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** Executes the calls that other nodes forward to this node's shards. Thread-safe. */
public final class RpcServer {

    private static final long UNCONFIRMED_BYTES_MAX = 32L * 1024 * 1024;
    private static final long CALL_BYTES_MAX = 16L * 1024 * 1024;

    private final Node node;
    private final List<CallerLoop> loops;
    private final MemoryLimit responses;
    private final int silentPingsMax;
    private final AtomicInteger streamCount = new AtomicInteger();

    /**
     * @param loops the event loops; each stream is served by one of them
     * @param electionTimeoutMs Raft's election timeout; a stream waits at least this long for an unresponsive node
     */
    public RpcServer(Node node, List<CallerLoop> loops, long electionTimeoutMs) {
        this.silentPingsMax = RpcFrame.silentPingsMax(electionTimeoutMs);
        this.node = node;
        this.loops = List.copyOf(loops);
        this.responses = new MemoryLimit(UNCONFIRMED_BYTES_MAX, CALL_BYTES_MAX, node.memory());
    }

    /** Serves a stream whose calls are for the given shard. */
    public FrameStream.Listener accept(int shard, FrameStream stream) {
        CallerLoop loop = loops.get(Math.floorMod(streamCount.getAndIncrement(), loops.size()));
        var session = new RpcSession(node, node.router().shard(shard), stream, loop, responses, silentPingsMax);
        loop.execute(session::tick);
        return session;
    }
}
