package io.ternmq.protocol.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.ternmq.protocol.limit.MemoryAccount;
import io.ternmq.protocol.limit.MemoryLimit;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What one client has yet to read. This is the only rule for slow readers, on every port. It closes a connection
 *
 * <ul>
 *   <li>whose client has read nothing for {@code connection.stall-timeout}, or
 *   <li>whose client takes more than three seconds for a {@linkplain #hold held} response, while other clients wait
 *       for that memory.
 * </ul>
 *
 * A byte stream, such as MQTT's, holds only its window, so it may be as slow as it likes. The class sets a timer only
 * while something is unread. Confined to the channel's event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A failed write or close surfaces as a closed connection.
public final class UnreadResponses extends ChannelDuplexHandler {
    private static final long CHECK_MS = 1_000;
    private static final long SCARCE_TIMEOUT_MS = 3_000;

    private final Channel channel;
    private final Settings settings;
    private final Supplier<String> clientName;
    private final WriteProgress progress;
    private MemoryLimit.@Nullable Share share;
    private long heldBytes;
    private long deferrals;
    private long unreadMs;
    private long stoppedMs;
    private boolean isTunnel;
    private boolean hasWritten;
    private boolean isAcknowledging;
    private boolean isReadingSlowly;
    private boolean isScheduled;
    private boolean hasTimedOut;

    /** What the connections of a port have in common. */
    public record Settings(MemoryAccount memory, LongSupplier stallTimeoutMs) {}

    private UnreadResponses(Channel channel, Settings settings, Supplier<String> clientName) {
        this.channel = channel;
        this.progress = new WriteProgress(channel);
        this.settings = settings;
        this.clientName = clientName;
    }

    /** Watches the channel from now until it closes. The problem that reports a slow client gives it this name. */
    public static UnreadResponses watch(Channel channel, Settings settings, Supplier<String> clientName) {
        var unread = new UnreadResponses(channel, settings, clientName);
        channel.pipeline().addFirst(unread);
        unread.checkLaterIfUnread();
        return unread;
    }

    /** Like {@link #watch(Channel, Settings, Supplier)}, for a client that is known only by its address. */
    public static UnreadResponses watch(Channel channel, Settings settings) {
        return watch(channel, settings, () -> ProxyProtocol.clientName(channel));
    }

    /** Returns null if the channel is not watched, or is closed. */
    public static @Nullable UnreadResponses of(Channel channel) {
        return channel.pipeline().get(UnreadResponses.class);
    }

    /** Leaves the stall timeout to the gateway at the tunnel's other end, which sees the client itself. */
    public void markAsTunnel() {
        isTunnel = true;
    }

    /** Charges a response to the client's share of the memory, until {@link #release}. */
    public void hold(MemoryLimit.Share memory, long bytes) {
        memory.hold(bytes);
        count(memory, bytes);
    }

    /** Like {@link #hold}, if the share has room. */
    public boolean tryHold(MemoryLimit.Share memory, long bytes) {
        boolean fits = memory.tryHold(bytes);
        if (fits) {
            count(memory, bytes);
        }
        return fits;
    }

    private void count(MemoryLimit.Share memory, long bytes) {
        share = memory;
        heldBytes += bytes;
        checkLaterIfUnread();
    }

    /** Call when the client has taken the whole response, or has disconnected. */
    public void release(MemoryLimit.Share memory, long bytes) {
        memory.release(bytes);
        heldBytes -= bytes;
        restartTimers();
    }

    /** Call on a sign that the client is still working through what its socket has buffered. */
    public void markProgress() {
        isAcknowledging = true;
    }

    private void restartTimers() {
        unreadMs = 0;
        stoppedMs = 0;
    }

    /** Returns for how long the client has been behind without completing a response or emptying its window. */
    public long unreadMs() {
        return unreadMs;
    }

    /** Returns for how long the client has read nothing, although there was something to read. */
    public long stoppedMs() {
        return stoppedMs;
    }

    /** Returns whether the client is behind, but has read something in the last second. It is then not idle. */
    public boolean isReadingSlowly() {
        return isReadingSlowly;
    }

    /** Returns whether this class has closed the channel. */
    public boolean hasTimedOut() {
        return hasTimedOut;
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        hasWritten = true;
        progress.write(context, message, promise);
    }

    @Override
    public void flush(ChannelHandlerContext context) {
        context.flush();
        checkLaterIfUnread();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (channel.isWritable()) {
            restartTimers();
        }
        context.fireChannelWritabilityChanged();
    }

    private boolean hasUnsentBytes() {
        return WriteProgress.unsentBytes(channel) > 0;
    }

    private boolean isUnread() {
        return (heldBytes > 0 || hasUnsentBytes()) && channel.isActive();
    }

    private void checkLaterIfUnread() {
        if (!isScheduled && isUnread()) {
            isScheduled = true;
            long delayMs = Math.min(CHECK_MS, settings.stallTimeoutMs.getAsLong());
            channel.eventLoop().schedule(() -> check(delayMs), delayMs, TimeUnit.MILLISECONDS);
        }
    }

    /** Adds up the intervals instead of reading a clock, so that a pause of the server is not blamed on the client. */
    private void check(long passedMs) {
        // HTTP/2 keeps what the client's window does not take, so there each write that gets through is progress.
        boolean hasAdvanced = isUnread()
                && (progress.hasAdvanced(passedMs) || isTunnel || isAcknowledging || (hasWritten && !hasUnsentBytes()));
        hasWritten = false;
        isAcknowledging = false;
        isScheduled = false;
        isReadingSlowly = hasAdvanced && isUnread();
        if (!isUnread()) {
            restartTimers();
            return;
        }
        // The time before the first check is not counted: the response may be only a moment old.
        boolean isTooSlow = isMemoryWanted() && unreadMs >= SCARCE_TIMEOUT_MS;
        unreadMs = heldBytes > 0 || !channel.isWritable() ? unreadMs + passedMs : 0;
        stoppedMs = hasAdvanced ? 0 : stoppedMs + passedMs;
        if (stoppedMs >= settings.stallTimeoutMs.getAsLong()) {
            close("responses unread after " + stoppedMs + " ms (see connection.stall-timeout)");
        } else if (isTooSlow) {
            close("responses unread after " + unreadMs + " ms, while memory for responses is scarce");
        } else {
            checkLaterIfUnread();
        }
    }

    private boolean isMemoryWanted() {
        if (share == null || heldBytes <= 0) {
            return false;
        }
        long before = deferrals;
        deferrals = share.deferrals();
        return deferrals != before || share.isScarce();
    }

    /** Closes below the other handlers, because those of TLS and HTTP/2 would first wait for the client to read. */
    private void close(String reason) {
        hasTimedOut = true;
        settings.memory.reportStall(clientName.get(), ProxyProtocol.client(channel), reason);
        ChannelHandlerContext first = channel.pipeline().firstContext();
        if (first == null) {
            channel.close();
        } else {
            first.close();
        }
    }
}
