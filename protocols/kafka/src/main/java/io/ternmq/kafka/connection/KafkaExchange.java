package io.ternmq.kafka.connection;

import io.ternmq.kafka.codec.WireOutput;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** One request, until its response is written. Confined to the connection's event loop. */
public final class KafkaExchange<R> {

    private final KafkaConnection connection;
    private final int version;
    private final BiConsumer<R, WireOutput> encoder;
    final ApiTable.Mode mode;
    final long heldBytes;

    /** See {@link ApiTable#markBrief}. */
    final boolean isBrief;

    private Runnable cancellation = () -> {};
    private Runnable afterWrite = () -> {};
    private @Nullable List<ByteBuffer> response;
    private @Nullable FetchMemory memory;
    private boolean isComplete;

    KafkaExchange(
            KafkaConnection connection,
            int version,
            ApiTable.Mode mode,
            long heldBytes,
            boolean isBrief,
            BiConsumer<R, WireOutput> encoder) {
        this.connection = connection;
        this.version = version;
        this.mode = mode;
        this.heldBytes = heldBytes;
        this.isBrief = isBrief;
        this.encoder = encoder;
    }

    /** Returns the connection, which is the caller of the node's services. */
    public KafkaConnection connection() {
        return connection;
    }

    public int version() {
        return version;
    }

    /** Sends the response, after those to all earlier requests. Does nothing if the connection has closed. */
    public void respond(R body) {
        if (isComplete) {
            return;
        }
        connection.guard(() -> {
            var out = new WireOutput();
            encoder.accept(body, out);
            response = out.finish();
            complete();
        });
    }

    /** Sets the memory of the response's records, and frees the one before. It is freed when the request has ended. */
    public void setMemory(@Nullable FetchMemory newMemory) {
        if (memory != null) {
            memory.free();
        }
        memory = newMemory;
    }

    @Nullable
    FetchMemory memory() {
        return memory;
    }

    /** Ends the request without a response. */
    public void complete() {
        if (!isComplete) {
            isComplete = true;
            connection.onCompleted();
        }
    }

    /** Sets what to run if the connection closes before the request has completed. */
    public void onCancel(Runnable action) {
        cancellation = action;
    }

    /** Sets what to run when the socket has taken the response. Call before {@link #respond}. */
    public void onWritten(Runnable action) {
        afterWrite = action;
    }

    Runnable afterWrite() {
        return afterWrite;
    }

    void cancel() {
        if (!isComplete) {
            isComplete = true;
            cancellation.run();
        }
        setMemory(null);
    }

    /** Returns whether the request has its response, or is cancelled. */
    public boolean isComplete() {
        return isComplete;
    }

    @Nullable
    List<ByteBuffer> response() {
        return response;
    }
}
