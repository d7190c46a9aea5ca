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
final class ClientErrorLogFilter implements AutoCloseable {
    static final String WRITES = "io.grpc.netty.NettyServerHandler";
    static final String CONNECTIONS = "io.grpc.netty.NettyServerTransport.connections";
    /** Netty's message for a queued write whose stream was closed. */
    static final String CLOSED = "Stream closed before write could take place";

    private final ChainedFilter lostWrites;
    private final ChainedFilter invalidInput;

    private ClientErrorLogFilter(Consumer<String> warnings) {
        this.lostWrites = new ChainedFilter(Logger.getLogger(WRITES), ClientErrorLogFilter::isLostWrite);
        this.invalidInput = new ChainedFilter(Logger.getLogger(CONNECTIONS), entry -> isInvalidInput(entry, warnings));
    }

    /**
     * Installs the filters until {@link #close}.
     *
     * @param warnings receives one line per connection closed for invalid input
     */
    static ClientErrorLogFilter install(Consumer<String> warnings) {
        ClientErrorLogFilter filter = new ClientErrorLogFilter(warnings);
        filter.lostWrites.insert();
        filter.invalidInput.insert();
        return filter;
    }

    private static boolean isLostWrite(LogRecord entry) {
        Throwable cause = entry.getThrown();
        return cause != null && CLOSED.equals(cause.getMessage());
    }

    private static boolean isInvalidInput(LogRecord entry, Consumer<String> warnings) {
        if (entry.getThrown() instanceof Http2Exception broken && broken.error() != Http2Error.INTERNAL_ERROR) {
            // The message may quote the client's input.
            String reason = String.valueOf(broken.getMessage()).replaceAll("\\p{Cntrl}", "?");
            warnings.accept("Closed a connection to the gRPC port: " + reason);
            return true;
        }
        return false;
    }

    @Override
    public void close() {
        lostWrites.remove();
        invalidInput.remove();
    }

    /** Holds a strong reference to its logger, which would otherwise be garbage-collected along with its filter. */
    private static final class ChainedFilter implements Filter {
        private final Logger logger;
        private final Predicate<LogRecord> suppressed;
        private final @Nullable Filter next;

        ChainedFilter(Logger logger, Predicate<LogRecord> suppressed) {
            this.logger = logger;
            this.suppressed = suppressed;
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
            return !suppressed.test(entry) && (next == null || next.isLoggable(entry));
        }
    }
}
