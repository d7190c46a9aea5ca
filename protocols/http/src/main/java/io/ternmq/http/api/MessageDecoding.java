package io.ternmq.http.api;

import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.Capability;
import io.ternmq.admin.DecodedRecord;
import io.ternmq.admin.DecodedRecord.Outcome;
import io.ternmq.admin.MessageView;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.http.call.BodyText;
import io.ternmq.http.call.DecodedJson;
import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.MessageJson;
import io.ternmq.http.call.Problem;
import io.ternmq.protocol.message.BinaryFields;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the messages of one response, if the server has a schema registry. No thread waits for the registry: while a
 * schema is being fetched, a timer repeats the request. Confined to one admin thread.
 */
final class MessageDecoding {
    /** The pauses double, and take about three seconds together. */
    private static final long FIRST_PAUSE_MS = 25;

    private static final int PAUSES_MAX = 7;

    /** The most {@linkplain DecodedRecord#cost work} for showing the messages of one response. */
    private static final long COST_MAX = 8 * 1024 * 1024;

    /** What it costs to read a truncated message again, in addition to its size. */
    private static final int READ_COST = 16 * 1024;

    /** The longest page of such bodies still fits in a response. */
    private static final int READ_BYTES_MIN = 4_000;

    private static final int KEY_CHARS_MAX = 64 * 1024;

    private final ServerAdmin server;
    private final boolean hasRegistry;
    private boolean isPending;
    private long cost;

    /** Reads messages on an admin thread. It may run several times, so it must change nothing. */
    interface Request<T> {
        T run(HttpCall call, AdminAreas admin, MessageDecoding decoding);
    }

    /** @param result null if the request has failed for lack of a schema */
    private record Attempt<T>(@Nullable T result, boolean isPending) {}

    private MessageDecoding(ServerAdmin server) {
        this.server = server;
        this.hasRegistry = server.capabilities().contains(Capability.SCHEMAS);
    }

    /** Returns a handler that responds with the request's result. */
    static Consumer<HttpCall> responding(Request<?> request) {
        return call -> run(call, request, call::json, call::problem);
    }

    static <T> void run(HttpCall call, Request<T> request, Consumer<T> next, Consumer<Problem> otherwise) {
        run(call, request, next, otherwise, 0);
    }

    private static <T> void run(
            HttpCall call, Request<T> request, Consumer<T> next, Consumer<Problem> otherwise, int pauses) {
        call.read(
                (server, admin) -> new MessageDecoding(server).attempt(call, admin, request, pauses < PAUSES_MAX),
                attempt -> {
                    if (!attempt.isPending) {
                        next.accept(Objects.requireNonNull(attempt.result));
                    } else if (!call.response().closed()) {
                        call.loop()
                                .owner()
                                .setTimer(
                                        FIRST_PAUSE_MS << pauses,
                                        fired -> run(call, request, next, otherwise, pauses + 1));
                    }
                },
                otherwise);
    }

    private <T> Attempt<T> attempt(HttpCall call, AdminAreas admin, Request<T> request, boolean mayRepeat) {
        try {
            T result = request.run(call, admin, this);
            return isPending && mayRepeat ? new Attempt<>(null, true) : new Attempt<>(result, false);
        } catch (AdminException failure) {
            if (isPending && mayRepeat) {
                return new Attempt<>(null, true);
            }
            throw failure;
        }
    }

    boolean hasRegistry() {
        return hasRegistry;
    }

    /** Returns how much of each body to read, so that small records need not be read twice to decode them. */
    int bytesToRead(int shownBytesMax) {
        return hasRegistry ? Math.max(shownBytesMax, READ_BYTES_MIN) : shownBytesMax;
    }

    DecodedRecord decode(byte @Nullable [] bytes) {
        if (!hasRegistry || bytes == null || DecodedRecord.schemaIdOf(bytes) == 0) {
            return DecodedRecord.PLAIN;
        }
        DecodedRecord decoded = server.messages().decode(bytes);
        isPending |= decoded.outcome() == Outcome.PENDING;
        return decoded;
    }

    /** Converts a message, whose body and decoded body are not truncated further. */
    MessageJson json(MessageView message, BodyText.@Nullable Encoding encoding) {
        return json(message, encoding, Integer.MAX_VALUE);
    }

    /** @param bodyMax truncates the body to this many bytes, and the decoded body to this many characters */
    MessageJson json(MessageView message, BodyText.@Nullable Encoding encoding, int bodyMax) {
        MessageView shown = message.truncatedTo(bodyMax);
        if (!hasRegistry) {
            return MessageJson.of(shown, encoding);
        }
        byte[] key = BinaryFields.of(message.properties()).key();
        return MessageJson.of(
                shown,
                encoding,
                key == null ? null : DecodedJson.of(decodeWithinBudget(key), KEY_CHARS_MAX),
                DecodedJson.of(decodeBody(message), bodyMax));
    }

    private DecodedRecord decodeBody(MessageView message) {
        byte[] body = message.body();
        int id = DecodedRecord.schemaIdOf(body);
        if (id == 0 || body.length >= message.bodyBytes() || cost >= COST_MAX) {
            return decodeWithinBudget(body);
        } else if (message.bodyBytes() > DecodedRecord.BYTES_MAX) {
            return DecodedRecord.tooLarge(id);
        }
        cost += READ_COST + message.bodyBytes();
        try {
            return decodeWithinBudget(
                    server.messages().get(message.topic(), message.offsetId()).body());
        } catch (AdminException unreadable) {
            return DecodedRecord.failed(Outcome.UNDECODABLE, id, "the body is truncated: " + unreadable.detail());
        }
    }

    private DecodedRecord decodeWithinBudget(byte[] bytes) {
        int id = DecodedRecord.schemaIdOf(bytes);
        if (id != 0 && cost >= COST_MAX) {
            return DecodedRecord.failed(
                    Outcome.UNDECODABLE, id, "the response has too many large records; ask for fewer messages");
        }
        DecodedRecord decoded = decode(bytes);
        cost += decoded.cost();
        return decoded;
    }
}
