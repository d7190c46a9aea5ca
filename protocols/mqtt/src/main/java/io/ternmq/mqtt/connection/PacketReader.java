package io.ternmq.mqtt.connection;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.mqtt.MqttDecoder;
import io.netty.handler.codec.mqtt.MqttEncoder;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.util.ReferenceCountUtil;
import io.ternmq.mqtt.memory.DeliveryMemory;
import io.ternmq.shard.memory.Charge;
import io.ternmq.shard.memory.MemoryAccount;
import io.ternmq.shard.memory.MemoryUse;
import java.io.IOException;
import java.util.Objects;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Splits a connection's bytes into packets, and decodes and handles them one at a time. While the connection is paused
 * or the memory budget is exhausted, packets stay undecoded and the socket is not read. All packets received before
 * the client closed the connection are handled. Event loop only.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A failed close surfaces as a closed connection.
public final class PacketReader extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(PacketReader.class);
    private static final int CLIENT_ID_BYTES_MAX = 65_535;

    /** The size limit of non-PUBLISH packets and of a PUBLISH packet's properties. */
    private static final int STRUCTURED_BYTES_MAX = 256 * 1024;

    /**
     * For a packet that needs more memory than this, the memory must be reserved before the rest of the packet is
     * read.
     */
    private static final int SMALL_REQUEST_BYTES = 32 * 1024;

    /** The bytes that a connection may keep buffered even when the memory budget is exceeded. */
    private static final int FREE_BUFFER_BYTES = 2 * 1024;

    private static final long RETRY_MS = 50;

    /**
     * Dummy CONNECT packets for initializing a new decoder, because Netty's decoder learns the protocol version only
     * from a CONNECT packet.
     */
    private static final byte[] CONNECT_3 = {0x10, 13, 0, 4, 'M', 'Q', 'T', 'T', 4, 2, 0, 0, 0, 1, 'x'};

    private static final byte[] CONNECT_5 = {0x10, 14, 0, 4, 'M', 'Q', 'T', 'T', 5, 2, 0, 0, 0, 0, 1, 'x'};

    private final MqttConnections mqttConnections;
    private final Channel channel;
    private final MqttConnection client;
    private final PacketHandler handler;
    private final MemoryAccount memory;
    private final Charge charge;
    private @Nullable ChannelHandlerContext context;

    /** Decodes the bytes that remain after the client has disconnected and the pipeline is gone. */
    private @Nullable EmbeddedChannel lateDecoder;

    private ByteBuf buffer = Unpooled.EMPTY_BUFFER;
    private @Nullable Object decoded;
    private long admittedBytes;
    private long admittedMs;
    private long readMs;
    private long waitingSinceMs = Long.MAX_VALUE;
    private boolean isRetryScheduled;
    private boolean isReading;
    private boolean isInputClosed;

    private PacketReader(MqttConnections mqttConnections, Channel channel) {
        this.mqttConnections = mqttConnections;
        this.channel = channel;
        this.client = new MqttConnection(channel, mqttConnections, this);
        this.handler = new PacketHandler(mqttConnections, client);
        this.memory = mqttConnections.pubSub().memory();
        this.charge = memory.newCharge(MemoryUse.REQUESTS);
    }

    /** Appends the MQTT handlers to a new connection's pipeline. */
    public static void addTo(Channel channel, MqttConnections mqttConnections) {
        PacketReader reader = new PacketReader(mqttConnections, channel);
        channel.pipeline().addLast(reader, reader.newDecoder(), MqttEncoder.INSTANCE, reader.new Tail());
    }

    private ChannelHandler newDecoder() {
        return new MqttDecoder(mqttConnections.limits().packetBytesMax(), CLIENT_ID_BYTES_MAX);
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        context = ctx;
        if (!mqttConnections.opened(client)) {
            client.close();
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (!client.isOpen()) {
            ReferenceCountUtil.release(message);
            return;
        }
        readMs = mqttConnections.pubSub().nowMs();
        buffer = ByteToMessageDecoder.MERGE_CUMULATOR.cumulate(ctx.alloc(), buffer, (ByteBuf) message);
        resume();
    }

    /** Not propagated, because the decoder would request more bytes while the connection is paused. */
    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {}

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        isInputClosed = true;
        resume();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        client.writabilityChanged();
    }

    boolean isInputClosed() {
        return isInputClosed;
    }

    /** Returns whether the server has paused reading. */
    boolean isPaused() {
        return !channel.config().isAutoRead();
    }

    /** Handles buffered packets until one is incomplete or has to wait. */
    void resume() {
        if (isReading) {
            return;
        }
        isReading = true;
        boolean isPaused = true;
        try {
            isPaused = handleBuffered();
        } catch (RuntimeException failure) {
            LOG.warn("Closed connection from {} after an unexpected error", client.remoteAddress(), failure);
            client.close();
        } finally {
            isReading = false;
        }
        if (isInputClosed && !isPaused) {
            client.close();
        }
        if (client.isOpen()) {
            chargeBuffer();
        }
        if (!client.isOpen()) {
            release();
        } else if (!isInputClosed && isPaused == channel.config().isAutoRead()) {
            channel.config().setAutoRead(!isPaused);
        }
    }

    /**
     * Handles the buffered packets. Returns true if handling stopped because of back-pressure, and false if more bytes
     * are needed.
     */
    private boolean handleBuffered() {
        while (client.isOpen() && !client.isPaused()) {
            if (!buffer.isReadable()) {
                return false;
            }
            PacketSizeEstimate header = PacketSizeEstimate.peek(buffer, client.isV5());
            if (header.packetBytes() == PacketSizeEstimate.INCOMPLETE || !isWithinLimits(header)) {
                return false;
            }
            boolean isComplete = buffer.readableBytes() >= header.packetBytes();
            if (!isComplete && isInputClosed) {
                return false;
            }
            if (!admit(header.heapBytes(), isComplete)) {
                return true;
            }
            if (!isComplete) {
                return false;
            }
            admittedBytes = 0;
            handle(buffer.readRetainedSlice(header.packetBytes()), header.heapBytes());
        }
        return true;
    }

    private boolean isWithinLimits(PacketSizeEstimate header) {
        int packetBytesMax = mqttConnections.limits().packetBytesMax();
        if (header.packetBytes() == PacketSizeEstimate.MALFORMED) {
            handler.reject(ReasonCode.MALFORMED_PACKET, "remaining length: more than 4 bytes");
        } else if (header.packetBytes() > packetBytesMax) {
            handler.reject(
                    ReasonCode.PACKET_TOO_LARGE,
                    "packet: " + header.packetBytes() + " bytes (expected: at most " + packetBytesMax + ")");
        } else if (header.structuredBytes() > STRUCTURED_BYTES_MAX) {
            handler.reject(
                    ReasonCode.PACKET_TOO_LARGE,
                    "packet: " + header.structuredBytes() + " bytes besides its payload (expected: at most "
                            + STRUCTURED_BYTES_MAX + ")");
        }
        return client.isOpen();
    }

    /** Returns false if the packet must wait for memory; a retry is then scheduled. */
    private boolean admit(long bytes, boolean isComplete) {
        boolean isSmall = bytes <= SMALL_REQUEST_BYTES;
        if (bytes <= admittedBytes || (isSmall && !isComplete)) {
            return true;
        }
        // A complete packet is admitted even without free memory if few requests are in flight. The buffers of paused
        // connections also count against the budget, so waiting only for free memory could deadlock.
        boolean fits = isComplete && mqttConnections.hasFewRequests(bytes);
        if (fits || memory.hasCapacity(MemoryUse.REQUESTS, bytes - charge.bytes())) {
            if (!isComplete) {
                admittedMs = mqttConnections.pubSub().nowMs();
                readMs = admittedMs;
            }
            admittedBytes = bytes;
            waitingSinceMs = Long.MAX_VALUE;
            return true;
        }
        waitingSinceMs = Math.min(waitingSinceMs, mqttConnections.pubSub().nowMs());
        mqttConnections.requestWaits();
        if (!isRetryScheduled) {
            isRetryScheduled = true;
            client.later(RETRY_MS, () -> {
                isRetryScheduled = false;
                resume();
            });
        }
        return false;
    }

    private void handle(ByteBuf frame, long heapBytes) {
        Object packet = decode(frame);
        try {
            if (packet instanceof MqttMessage message) {
                handler.handle(message, heapBytes);
            } else if (client.isOpen()) {
                handler.reject(ReasonCode.MALFORMED_PACKET, "packet: shorter than its content");
            }
        } finally {
            ReferenceCountUtil.release(packet);
        }
    }

    private @Nullable Object decode(ByteBuf frame) {
        if (!isInputClosed) {
            Objects.requireNonNull(context).fireChannelRead(frame);
            Object packet = decoded;
            decoded = null;
            return packet;
        }
        if (lateDecoder == null) {
            lateDecoder = new EmbeddedChannel(newDecoder());
            lateDecoder.writeInbound(Unpooled.wrappedBuffer(client.isV5() ? CONNECT_5 : CONNECT_3));
            lateDecoder.releaseInbound();
        }
        lateDecoder.writeInbound(frame);
        return lateDecoder.readInbound();
    }

    private void chargeBuffer() {
        if (!buffer.isReadable()) {
            buffer.release();
            buffer = Unpooled.EMPTY_BUFFER;
        } else if (buffer.readerIndex() > buffer.readableBytes()
                || (admittedBytes == 0 && buffer.writableBytes() > buffer.writerIndex() + FREE_BUFFER_BYTES)) {
            ByteBuf rest = channel.alloc().ioBuffer(buffer.readableBytes()).writeBytes(buffer);
            buffer.release();
            buffer = rest;
        }
        long growthBytes = Math.max(admittedBytes, buffer.capacity()) - charge.bytes();
        if (admittedBytes == 0
                && buffer.capacity() > FREE_BUFFER_BYTES
                && !memory.hasHeadroom(MemoryUse.REQUESTS, growthBytes)) {
            rejectForMemory();
        } else {
            charge.add(growthBytes);
        }
    }

    /**
     * Closes the connection if it has waited too long for memory. Also closes it if it holds memory for a packet that
     * has stopped arriving while other connections wait for memory. Call once per second.
     */
    void sweep(long nowMs, boolean othersWait) {
        long stalledMs = mqttConnections.limits().stalledMs();
        boolean isHolding = othersWait && charge.bytes() > FREE_BUFFER_BYTES && !isPaused();
        boolean isStalled =
                nowMs - readMs > DeliveryMemory.LAG_MS_MAX || (admittedBytes > 0 && nowMs - admittedMs > stalledMs);
        if (nowMs - waitingSinceMs > stalledMs || (isHolding && isStalled)) {
            rejectForMemory();
        }
    }

    private void rejectForMemory() {
        client.end(ReasonCode.QUOTA_EXCEEDED, memory.reportRejection(MemoryUse.REQUESTS));
    }

    /**
     * Releases the buffers of a closed connection. If a packet is being handled, {@link #resume} calls this again
     * afterwards.
     */
    void release() {
        if (isReading) {
            return;
        }
        buffer.release();
        buffer = Unpooled.EMPTY_BUFFER;
        charge.resize(0);
        if (lateDecoder != null) {
            lateDecoder.close();
            lateDecoder = null;
        }
    }

    private final class Tail extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            if (decoded == null) {
                decoded = message;
            } else { // The decoder found a second packet inside the first.
                ReferenceCountUtil.release(message);
                handler.reject(ReasonCode.MALFORMED_PACKET, "packet: longer than its content");
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            if (cause instanceof DecoderException && cause.getCause() instanceof SSLException handshake) {
                mqttConnections
                        .warnings()
                        .warn(
                                "TLS",
                                "Closed connection from " + client.remoteAddress() + ": " + handshake.getMessage());
            } else if (cause instanceof IOException) {
                LOG.debug("{} disconnected: {}", client.remoteAddress(), cause.getMessage());
            } else {
                LOG.warn("Closed connection from {} after an unexpected error", client.remoteAddress(), cause);
            }
            ctx.close();
        }
    }
}
