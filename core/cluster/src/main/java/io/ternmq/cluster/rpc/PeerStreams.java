package io.ternmq.cluster.rpc;

import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.config.NodeIdentity;
import io.ternmq.protocol.net.FrameStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.function.Function;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.jspecify.annotations.Nullable;

/**
 * Opens and accepts {@link FrameStream}s. A frame travels in chunks, because Ratis limits the size of a message; each
 * chunk ends with a byte that says whether more follow.
 */
public final class PeerStreams {
    private static final String SERVICE = "io.ternmq.Node";
    private static final int CHUNK_BYTES = 1024 * 1024;
    private static final MethodDescriptor<byte[], byte[]> METHOD = MethodDescriptor.<byte[], byte[]>newBuilder()
            .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
            .setFullMethodName(MethodDescriptor.generateFullMethodName(SERVICE, "Calls"))
            .setRequestMarshaller(new RawBytes())
            .setResponseMarshaller(new RawBytes())
            .build();

    private PeerStreams() {}

    /** Returns the gRPC service that passes each new stream to the acceptor. */
    public static ServerServiceDefinition service(Function<FrameStream, FrameStream.Listener> acceptor) {
        return ServerServiceDefinition.builder(SERVICE)
                .addMethod(METHOD, ServerCalls.asyncBidiStreamingCall(responses -> {
                    var stream = new ChunkWriter(responses, responses::onCompleted);
                    return new ChunkReader(acceptor.apply(stream), stream::close);
                }))
                .build();
    }

    /** Starts connecting to a node; a failure is reported to the listener. */
    public static FrameStream open(NodeAddress node, @Nullable NodeIdentity identity, FrameStream.Listener listener) {
        ManagedChannel channel =
                PeerChannels.builder(node, identity).directExecutor().build();
        StreamObserver<byte[]> requests = ClientCalls.asyncBidiStreamingCall(
                channel.newCall(METHOD, CallOptions.DEFAULT), new ChunkReader(listener, channel::shutdownNow));
        return new ChunkWriter(requests, channel::shutdownNow);
    }

    private static final class ChunkWriter implements FrameStream {
        private final StreamObserver<byte[]> chunks;
        private final Runnable closer;
        private boolean isClosed;

        ChunkWriter(StreamObserver<byte[]> chunks, Runnable closer) {
            this.chunks = chunks;
            this.closer = closer;
        }

        @Override
        public synchronized void send(byte[] frame) {
            try {
                for (int from = 0; from < frame.length && !isClosed; from += CHUNK_BYTES) {
                    int to = Math.min(frame.length, from + CHUNK_BYTES);
                    byte[] chunk = Arrays.copyOfRange(frame, from, to + 1);
                    chunk[to - from] = (byte) (to < frame.length ? 1 : 0);
                    chunks.onNext(chunk);
                }
            } catch (StatusRuntimeException cancelled) {
                isClosed = true; // gRPC reports the cancellation to the listener.
            }
        }

        @Override
        public synchronized void close() {
            if (!isClosed) {
                isClosed = true;
                closer.run();
            }
        }
    }

    private static final class ChunkReader implements StreamObserver<byte[]> {
        private final FrameStream.Listener listener;
        private final Runnable closer;
        private ByteArrayOutputStream frame = new ByteArrayOutputStream();

        ChunkReader(FrameStream.Listener listener, Runnable closer) {
            this.listener = listener;
            this.closer = closer;
        }

        @Override
        public void onNext(byte[] chunk) {
            int length = chunk.length - 1;
            if (length < 1 || frame.size() + length > FrameStream.FRAME_BYTES_MAX) {
                throw Status.INVALID_ARGUMENT
                        .withDescription("frame: " + (frame.size() + length) + " bytes (expected: 1.."
                                + FrameStream.FRAME_BYTES_MAX + ")")
                        .asRuntimeException();
            }
            frame.write(chunk, 0, length);
            if (chunk[length] == 0) {
                byte[] whole = frame.toByteArray();
                frame = new ByteArrayOutputStream();
                listener.onFrame(whole);
            }
        }

        @Override
        public void onError(Throwable cause) {
            listener.onEnd();
            closer.run();
        }

        @Override
        public void onCompleted() {
            listener.onEnd();
            closer.run();
        }
    }

    private static final class RawBytes implements MethodDescriptor.Marshaller<byte[]> {
        @Override
        public InputStream stream(byte[] value) {
            return new ByteArrayInputStream(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
            try {
                return stream.readAllBytes();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
