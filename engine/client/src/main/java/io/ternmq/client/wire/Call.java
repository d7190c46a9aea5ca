package io.ternmq.client.wire;

import io.ternmq.OutcomeUnknownException;
import io.ternmq.TernMQException;
import io.ternmq.UnavailableException;
import io.ternmq.protocol.remoting.RemotingFrame;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Builds a generic request with a decoded response: {@code new Call(code, what, timeoutMs).field(…).to(connection,
 * reader)}. Single-use, and confined to one thread until it is submitted.
 */
public final class Call {

    private static final byte[] NO_BODY = {};
    private static final int FIELD_BYTES = 32;

    private final int code;
    private final String what;
    private final Map<String, String> fields = new LinkedHashMap<>();
    private long timeoutMs;
    private byte[] body = NO_BODY;
    private boolean idempotent = true;
    private boolean isChange;
    private boolean isLongPoll;

    /**
     * Creates a request.
     *
     * @param code one of {@link io.ternmq.protocol.remoting.RequestCode}
     * @param what the operation, completing "cannot …" in error messages
     */
    public Call(int code, String what, long timeoutMs) {
        this.code = code;
        this.what = what;
        this.timeoutMs = timeoutMs;
    }

    @FunctionalInterface
    public interface ResponseDecoder<T> {

        /**
         * Decodes a response on the event loop.
         *
         * @param response may have any code; valid only during the call
         * @throws TernMQException if the server rejected the request
         */
        T read(RemotingFrame response);
    }

    public String what() {
        return what;
    }

    public Call field(String name, String value) {
        fields.put(name, value);
        return this;
    }

    public Call field(String name, long value) {
        fields.put(name, Long.toString(value));
        return this;
    }

    public Call field(String name, boolean value) {
        fields.put(name, Boolean.toString(value));
        return this;
    }

    /** Sets the body, which is not copied. */
    public Call body(byte[] bytes) {
        body = bytes;
        return this;
    }

    /** Marks the request as not idempotent, so that a lost response means an unknown outcome. */
    public Call notIdempotent() {
        idempotent = false;
        return change();
    }

    /** Marks the request as changing state. Even if it is safe to repeat, a lost response means an unknown outcome. */
    public Call change() {
        isChange = true;
        return this;
    }

    /** Marks the request as a long poll and adds its wait to the timeout. */
    public Call longPoll(long ms) {
        timeoutMs += ms;
        isLongPoll = ms > 0;
        return this;
    }

    /** Submits the request and decodes any response, including errors. The future completes on the event loop. */
    public <T> CompletableFuture<T> to(ServerConnection serverConnection, ResponseDecoder<T> reader) {
        CompletableFuture<T> result = new CompletableFuture<>();
        serverConnection.submit(new Submitted<>(reader, result));
        return result;
    }

    /** Submits the request and decodes a successful response; any other fails the future. */
    public <T> CompletableFuture<T> expect(ServerConnection serverConnection, ResponseDecoder<T> reader) {
        return to(serverConnection, response -> {
            if (response.code() != 0) {
                throw isChange ? WireErrors.changeFailed(what, response) : WireErrors.rejected(what, response);
            }
            return reader.read(response);
        });
    }

    /** Submits the request and only checks for success. */
    @SuppressWarnings("NullAway") // null is the only value of Void
    public CompletableFuture<Void> expect(ServerConnection serverConnection) {
        return expect(serverConnection, response -> null);
    }

    private final class Submitted<T> extends Request {

        private final ResponseDecoder<T> reader;
        private final CompletableFuture<T> result;

        Submitted(ResponseDecoder<T> reader, CompletableFuture<T> result) {
            this.reader = reader;
            this.result = result;
        }

        @Override
        protected String description() {
            return what;
        }

        @Override
        protected int heldBytes() {
            return body.length + fields.size() * FIELD_BYTES;
        }

        @Override
        protected long timeoutMs() {
            return timeoutMs;
        }

        @Override
        protected boolean isIdempotent() {
            return idempotent;
        }

        @Override
        protected boolean isChange() {
            return isChange;
        }

        @Override
        protected boolean isLongPoll() {
            return isLongPoll;
        }

        @Override
        protected void write(RequestWriter out) {
            out.begin(code);
            fields.forEach(out::field);
            out.end(body);
        }

        @Override
        protected void onResponse(@Nullable RemotingFrame response) {
            if (response == null) {
                return;
            }
            T read;
            try {
                read = reader.read(response);
            } catch (TernMQException rejection) {
                result.completeExceptionally(rejection);
                return;
            } catch (Throwable unreadable) { // catch everything, or the future would never complete
                String message = "cannot " + what + ": malformed response";
                result.completeExceptionally(
                        isChange
                                ? new OutcomeUnknownException(message, unreadable)
                                : new UnavailableException(message, unreadable));
                return;
            }
            result.complete(read);
        }

        @Override
        protected void fail(TernMQException failure) {
            result.completeExceptionally(failure);
        }
    }
}
