package io.ternmq.node.gateway;

import io.ternmq.node.Caller;
import io.ternmq.node.CallerLoop;
import io.ternmq.node.Node;
import io.ternmq.node.ShardRequest;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.limit.Charge;
import io.ternmq.protocol.limit.MemoryLimit;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.limit.OutboundMemory;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Carries a client's byte stream to the MQTT server. That server runs on the leader of the metadata shard, which may be
 * another node. At most one chunk is in flight in each direction, so a slow end pauses the other. The chunks are
 * charged to the memory budget. Confined to the client's event loop.
 */
public final class Tunnel implements Caller {
    /** The bytes that each direction may hold without an additional memory charge. */
    private static final int SMALL_BYTES = 2 * 1024;

    private static final int CHUNK_BYTES_MAX = 64 * 1024;
    private static final long RETRY_MS = 50;
    private static final int RETRIES_MAX = 600;
    private static final byte[] NONE = {};

    private final Node node;
    private final CallerLoop loop;
    private final Tunnels.Peer peer;
    private final Charge ownCharge;
    private final Charge inboundCharge;
    private final Charge outboundCharge;
    private @Nullable Socket socket;
    private long tunnelId;
    private long position;
    private byte[] unsent = NONE;
    private int sendingBytes;
    private boolean isClosing;
    private volatile boolean isClosed;

    /** The client's connection. Called on its event loop. */
    public interface Socket {
        /** @param written called once the bytes have left this process, unless the connection closes first */
        void write(byte[] bytes, Runnable written);

        void setReading(boolean isReading);

        /** @param problem empty if the server closed the connection in the normal way */
        void close(String problem);
    }

    public Tunnel(Node node, CallerLoop loop, Tunnels.Peer peer) {
        this.node = node;
        this.loop = loop;
        this.peer = peer;
        this.ownCharge = node.memory().newCharge(MemoryUse.CONNECTIONS);
        this.inboundCharge = node.memory().newCharge(MemoryUse.REQUESTS);
        this.outboundCharge = node.memory().newCharge(MemoryUse.DELIVERIES);
    }

    /** Connects to the server. After a success, call {@link #start} or {@link #close}. */
    public void open(Runnable opened, Consumer<RejectedException> rejected) {
        Consumer<RejectedException> failed = rejection -> {
            isClosing = true;
            isClosed = true;
            rejected.accept(rejection);
        };
        call(new TunnelRequest.OpenTunnel(peer), 0, failed, id -> {
            tunnelId = id;
            ownCharge.resize(2L * SMALL_BYTES);
            opened.run();
        });
    }

    public void start(Socket client) {
        socket = client;
        read(0);
    }

    /** Passes on bytes from the client. They must not be modified afterwards. */
    public void send(byte[] bytes) {
        if (isClosing) {
            return;
        }
        if (unsent.length == 0) {
            unsent = bytes;
        } else {
            unsent = Arrays.copyOf(unsent, unsent.length + bytes.length);
            System.arraycopy(bytes, 0, unsent, unsent.length - bytes.length, bytes.length);
        }
        if (sendingBytes + unsent.length > SMALL_BYTES
                && !node.memory().hasHeadroom(MemoryUse.REQUESTS, bytes.length)) {
            end(node.memory().reportRejection(MemoryUse.REQUESTS));
        } else {
            write();
        }
    }

    private void write() {
        if (isClosing) {
            return;
        }
        int heldBytes = sendingBytes + unsent.length;
        inboundCharge.resize(heldBytes > SMALL_BYTES ? heldBytes : 0);
        if (socket != null) {
            socket.setReading(heldBytes <= SMALL_BYTES);
        }
        if (sendingBytes == 0 && unsent.length > 0) {
            sendingBytes = unsent.length;
            call(nextWrite(false), RETRIES_MAX, this::fail, exists -> {
                sendingBytes = 0;
                write();
            });
        }
    }

    private TunnelRequest.WriteTunnel nextWrite(boolean isLast) {
        var request = new TunnelRequest.WriteTunnel(tunnelId, position, unsent, isLast);
        position += unsent.length;
        unsent = NONE;
        return request;
    }

    /**
     * Fetches the next chunk from the server. Requests a large chunk only if that many bytes are waiting, so that an
     * idle tunnel holds no memory.
     */
    private void read(long waitingBytes) {
        if (isClosing) {
            return;
        }
        releaseChunk();
        OutboundMemory outbound = node.memory().budget().outbound();
        int wantedBytes = (int) Math.min(outbound.windowBytes(CHUNK_BYTES_MAX), waitingBytes);
        int bytesMax = wantedBytes > SMALL_BYTES && outboundCharge.tryAdd(wantedBytes) ? wantedBytes : SMALL_BYTES;
        outbound.add(outboundCharge.bytes());
        call(new TunnelRequest.ReadTunnel(tunnelId, bytesMax), RETRIES_MAX, this::fail, chunk -> {
            if (socket != null && chunk.bytes().length > 0) {
                socket.write(chunk.bytes(), chunk.isLast() ? () -> {} : () -> read(chunk.waitingBytes()));
            }
            if (chunk.isLast()) {
                end("");
            }
        });
    }

    private void fail(RejectedException rejection) {
        end(rejection.detail());
    }

    private void end(String problem) {
        Socket client = socket;
        close();
        if (client != null) {
            client.close(problem);
        }
    }

    /** Ends the stream. The server still gets the bytes that were sent before. Idempotent. */
    public void close() {
        if (isClosing) {
            return;
        }
        isClosing = true;
        socket = null;
        call(nextWrite(true), RETRIES_MAX, rejection -> release(), exists -> release());
    }

    private void release() {
        isClosed = true;
        ownCharge.resize(0);
        inboundCharge.resize(0);
        releaseChunk();
    }

    private void releaseChunk() {
        node.memory().budget().outbound().add(-outboundCharge.bytes());
        outboundCharge.resize(0);
    }

    private <R> void call(
            ShardRequest<R> request, int retriesLeft, Consumer<RejectedException> failed, Consumer<R> succeeded) {
        var _ = node.router().metadata().call(this, request, Callback.of(succeeded, failure -> {
            if (failure.errorCode() == ErrorCode.BUSY && retriesLeft > 0 && !isClosed) {
                loop.later(RETRY_MS, () -> call(request, retriesLeft - 1, failed, succeeded));
            } else {
                failed.accept(failure);
            }
        }));
    }

    @Override
    public String id() {
        return "tunnel";
    }

    /** Returns the node's own principal. The client logs in inside the stream. */
    @Override
    public Principal principal() {
        return Principal.OWNER;
    }

    @Override
    public HostAddress address() {
        return peer.address();
    }

    /** Callable from any thread. */
    @Override
    public boolean isOpen() {
        return !isClosed;
    }

    @Override
    public MemoryLimit.Share memory() {
        return node.internalCaller().memory();
    }

    @Override
    public CallerLoop callerLoop() {
        return loop;
    }
}
