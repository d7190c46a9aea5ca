package io.ternmq.grpc;

import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.logging.Filter;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Suppresses the stack traces that gRPC logs for client misbehaviour, which would hide real errors.
 * <ul>
 * <li>A client disconnects with unread responses, and gRPC warns for each unwritten message. This is harmless, because
 * its leases expire.
 * <li>A peer that does not speak HTTP/2 connects, such as a browser or a port scanner. This is logged in one line.
 * </ul> All other records pass. gRPC logs to {@code java.util.logging}, which only this class uses. Thread-safe.
 */
final class ClientFaults implements AutoCloseable {
    static final String WRITES = "io.grpc.netty.NettyServerHandler";
    static final String CONNECTIONS = "io.grpc.netty.NettyServerTransport.connections";
    /** Netty's message for a queued write whose stream was closed. */
    static final String CLOSED = "Stream closed before write could take place";

    private final Sieve lostWrites;
    private final Sieve garbage;

    private ClientFaults(Consumer<String> complaints) {
        this.lostWrites = new Sieve(Logger.getLogger(WRITES), ClientFaults::isLostWrite);
        this.garbage = new Sieve(Logger.getLogger(CONNECTIONS), entry -> isGarbage(entry, complaints));
    }

    /**
     * Installs the filters until {@link #close}.
     *
     * @param complaints receives one line per connection closed for invalid input
     */
    static ClientFaults keepOut(Consumer<String> complaints) {
        ClientFaults made = new ClientFaults(complaints);
        made.lostWrites.insert();
        made.garbage.insert();
        return made;
    }

    private static boolean isLostWrite(LogRecord entry) {
        Throwable cause = entry.getThrown();
        return cause != null && CLOSED.equals(cause.getMessage());
    }

    private static boolean isGarbage(LogRecord entry, Consumer<String> complaints) {
        if (entry.getThrown() instanceof Http2Exception broken && broken.error() != Http2Error.INTERNAL_ERROR) {
            // The message may quote the client's input.
            String reason = String.valueOf(broken.getMessage()).replaceAll("\\p{Cntrl}", "?");
            complaints.accept("Closed a connection to the gRPC port: " + reason);
            return true;
        }
        return false;
    }

    /** Restores the previous filters. */
    @Override
    public void close() {
        lostWrites.remove();
        garbage.remove();
    }

    /** Holds a strong reference to its logger, which would otherwise be garbage-collected along with its filter. */
    private static final class Sieve implements Filter {
        private final Logger logger;
        private final Predicate<LogRecord> keptOut;
        private final @Nullable Filter next;

        Sieve(Logger logger, Predicate<LogRecord> keptOut) {
            this.logger = logger;
            this.keptOut = keptOut;
            this.next = logger.getFilter();
        }

        void insert() {
            logger.setFilter(this);
        }

        void remove() {
            if (logger.getFilter() == this) {
                logger.setFilter(next);
            }
        }

        @Override
        public boolean isLoggable(LogRecord entry) {
            return !keptOut.test(entry) && (next == null || next.isLoggable(entry));
        }
    }
}
