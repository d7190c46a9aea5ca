package io.ternmq.mqtt.connection;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.DecoderException;
import io.netty.util.ReferenceCountUtil;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.mqtt.memory.DeliveryMemory;
import io.ternmq.protocol.limit.Charge;
import io.ternmq.protocol.limit.MemoryAccount;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.net.ProxyProtocol;
import java.io.IOException;
import javax.net.ssl.SSLException;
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

    /**
     * For a packet that needs more memory than this, the memory must be reserved before the rest of the packet is
     * read.
     */
    private static final int SMALL_REQUEST_BYTES = 32 * 1024;

    /** The bytes that a connection may keep buffered even when the memory budget is exceeded. */
    private static final int FREE_BUFFER_BYTES = 2 * 1024;

    /** A DISCONNECT without properties. No PUBLISH is as short. */
    private static final int DISCONNECT_BYTES_MAX = 4;

    /** While a PUBLISH waits for its user's rate, reading continues until this much is buffered, to find pings. */
    private static final int LOOK_AHEAD_BYTES = 32 * 1024;

    /** The two bytes of a PINGREQ. */
    private static final int PING = 0xC000;

    private static final long RETRY_MS = 50;

    private final MqttConnections connections;
    private final Channel channel;
    private final MqttConnection client;
    private final PacketHandler handler;
    private final MemoryAccount memory;
    private final Charge charge;
    private final PacketDecoder decoder = new PacketDecoder();
    private ByteBuf buffer = Unpooled.EMPTY_BUFFER;

    /** The size of the packets at the start of the buffer among which all pings have been answered. */
    private int scannedBytes;

    private long admittedBytes;
    private long admittedMs;
    private long readMs;
    private long waitingSinceMs = Long.MAX_VALUE;
    private boolean isRetryScheduled;
    private boolean isRateChecked;
    private boolean isReading;
    private boolean isInputClosed;

    private PacketReader(MqttConnections connections, Channel channel) {
        this.connections = connections;
        this.channel = channel;
        this.client = new MqttConnection(channel, connections, this);
        this.handler = new PacketHandler(connections, client);
        this.memory = connections.pubSub().memory();
        this.charge = memory.newCharge(MemoryUse.REQUESTS);
    }

    public static void addTo(Channel channel, MqttConnections connections) {
        channel.pipeline().addLast(new PacketReader(connections, channel));
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        if (!connections.opened(client)) {
            client.close();
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (!client.isOpen()) {
            ReferenceCountUtil.release(message);
            return;
        }
        readMs = connections.pubSub().nowMs();
        client.markActive(); // On a slow line, one packet can take longer than the Keep Alive.
        buffer = ByteToMessageDecoder.MERGE_CUMULATOR.cumulate(ctx.alloc(), buffer, (ByteBuf) message);
        resume();
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        isInputClosed = true;
        resume();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof ProxyProtocol.ClientReported reported) {
            client.setAddress(HostAddress.of(reported.address()));
        }
        ctx.fireUserEventTriggered(event);
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        client.writabilityChanged();
    }

    boolean isReading() {
        return isReading;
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
            // Only a socket that is being read shows that its client has given up.
            isPaused =
                    handleBurst() && !(client.awaitsPasswordHash() && buffer.readableBytes() <= DISCONNECT_BYTES_MAX);
        } catch (PacketRejection rejection) {
            client.setOptions(decoder.options());
            client.reject(rejection.reason(), rejection.detail());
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

    /** Calls {@link #handleBuffered}, then submits any open batch of messages, even if a packet was invalid. */
    private boolean handleBurst() {
        try {
            boolean isPaused;
            do {
                isPaused = handleBuffered();
            } while (handler.flush()); // If the batch is rejected at once, back-pressure may end, so try again.
            return isPaused;
        } finally {
            var _ = handler.flush();
        }
    }

    /**
     * Handles the buffered packets. Returns true if handling stopped because of back-pressure, and false if more bytes
     * are needed.
     */
    private boolean handleBuffered() {
        boolean isFirst = true;
        while (client.isOpen() && !client.isPaused()) {
            if (!buffer.isReadable()) {
                return false;
            }
            PacketSizeEstimate header = PacketSizeEstimate.peek(buffer, client.isV5());
            if (header.packetBytes() == PacketSizeEstimate.INCOMPLETE) {
                return false;
            }
            checkLimits(header);
            boolean isComplete = buffer.readableBytes() >= header.packetBytes();
            if (!isComplete && isInputClosed) {
                return false;
            }
            if (!isRateChecked && PacketType.of(buffer.getUnsignedByte(buffer.readerIndex())) == PacketType.PUBLISH) {
                if (!client.admitsPublish()) {
                    answerPings();
                    return isInputClosed || buffer.readableBytes() >= LOOK_AHEAD_BYTES;
                }
                isRateChecked = true;
            }
            if (!admit(header.heapBytes(), isComplete)) {
                return true;
            }
            if (!isComplete) {
                return false;
            }
            admittedBytes = 0;
            isRateChecked = false;
            connections.traffic().packetReceived(header.packetBytes());
            if (scannedBytes > 0) {
                scannedBytes -= header.packetBytes();
                if (buffer.getUnsignedShort(buffer.readerIndex()) == PING) {
                    buffer.skipBytes(header.packetBytes());
                    continue;
                }
            }
            ClientPacket packet = decoder.decode(buffer.readSlice(header.packetBytes()));
            client.setOptions(decoder.options());
            if (isFirst) {
                isFirst = false;
                client.markActive();
            }
            handler.handle(packet, header.heapBytes());
        }
        return true;
    }

    /** Answers the pings behind a PUBLISH that waits, so that the client does not take the server for dead. */
    private void answerPings() {
        while (client.isOpen() && scannedBytes < buffer.readableBytes()) {
            ByteBuf rest = buffer.slice().skipBytes(scannedBytes);
            int packetBytes = PacketSizeEstimate.peek(rest, client.isV5()).packetBytes();
            if (packetBytes == PacketSizeEstimate.INCOMPLETE
                    || packetBytes == PacketSizeEstimate.MALFORMED
                    || packetBytes > rest.readableBytes()) {
                return;
            }
            scannedBytes += packetBytes;
            if (rest.getUnsignedShort(rest.readerIndex()) == PING) {
                client.reply(Packets.pingResponse());
            }
        }
    }

    private void checkLimits(PacketSizeEstimate header) {
        MqttConnectionLimits limits = connections.limits();
        if (header.packetBytes() == PacketSizeEstimate.MALFORMED) {
            throw PacketRejection.malformed("remaining length: more than 4 bytes");
        }
        if (header.packetBytes() > limits.packetBytesMax()) {
            client.hit(LimitKind.MQTT_PACKET_SIZE);
            throw new PacketRejection(
                    ReasonCode.PACKET_TOO_LARGE,
                    "packet: " + header.packetBytes() + " bytes (expected: at most " + limits.packetBytesMax()
                            + "; see mqtt.packet-size-max)");
        }
        if (header.structuredBytes() > limits.headerBytesMax()) {
            client.hit(LimitKind.MQTT_HEADER_SIZE);
            throw new PacketRejection(
                    ReasonCode.PACKET_TOO_LARGE,
                    "packet: " + header.structuredBytes() + " bytes besides its payload (expected: at most "
                            + limits.headerBytesMax() + "; see mqtt.header-size-max)");
        }
    }

    /** Returns false if the packet must wait for memory; a retry is then scheduled. */
    private boolean admit(long bytes, boolean isComplete) {
        boolean isSmall = bytes <= SMALL_REQUEST_BYTES;
        if (bytes <= admittedBytes || (isSmall && !isComplete)) {
            return true;
        }
        // A complete packet is admitted even without free memory if few requests are in flight. The buffers of paused
        // connections also count against the budget, so waiting only for free memory could deadlock.
        boolean fits = isComplete && connections.hasFewRequests(bytes);
        if (fits || memory.hasCapacity(MemoryUse.REQUESTS, bytes - charge.bytes())) {
            if (!isComplete) {
                admittedMs = connections.pubSub().nowMs();
                readMs = admittedMs;
            }
            admittedBytes = bytes;
            waitingSinceMs = Long.MAX_VALUE;
            return true;
        }
        if (waitingSinceMs == Long.MAX_VALUE) {
            client.hit(LimitKind.IN_FLIGHT_BYTES);
        }
        waitingSinceMs = Math.min(waitingSinceMs, connections.pubSub().nowMs());
        connections.requestWaits();
        if (!isRetryScheduled) {
            isRetryScheduled = true;
            client.later(RETRY_MS, () -> {
                isRetryScheduled = false;
                resume();
            });
        }
        return false;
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
     * Closes the connection if it has waited too long for memory. If other connections are waiting for memory, also
     * closes it if it holds memory for a stalled, incomplete packet. Call once per second.
     */
    void sweep(long nowMs, boolean othersWait) {
        long stalledMs = connections.limits().stalledMs();
        boolean isHolding = othersWait && charge.bytes() > FREE_BUFFER_BYTES && !isPaused() && !client.holdsPublish();
        boolean isStalled =
                nowMs - readMs > DeliveryMemory.LAG_MS_MAX || (admittedBytes > 0 && nowMs - admittedMs > stalledMs);
        if (nowMs - waitingSinceMs > stalledMs || (isHolding && isStalled)) {
            rejectForMemory();
        }
    }

    private void rejectForMemory() {
        client.end(ReasonCode.QUOTA_EXCEEDED, memory.reportRejection(MemoryUse.REQUESTS, client.name()));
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
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof DecoderException && cause.getCause() instanceof SSLException handshake) {
            connections.warn(
                    "TLS", "Closed connection from " + client.remoteAddress(), String.valueOf(handshake.getMessage()));
        } else if (cause instanceof IOException) {
            LOG.debug("{} disconnected: {}", client.remoteAddress(), cause.getMessage());
        } else {
            LOG.warn("Closed connection from {} after an unexpected error", client.remoteAddress(), cause);
        }
        ctx.close();
    }
}
