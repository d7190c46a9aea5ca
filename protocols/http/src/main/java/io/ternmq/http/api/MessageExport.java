package io.ternmq.http.api;

import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.MessageView;
import io.ternmq.admin.Page;
import io.ternmq.http.call.DecodedJson;
import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.Json;
import io.ternmq.http.call.MessageJson;
import io.ternmq.http.call.Parameter;
import io.ternmq.http.call.ResponseSchema;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerResponse;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Streams messages as a file download, page by page at the client's pace. Runs on the connection's event loop. */
final class MessageExport {
    static final Parameter<Format> FORMAT =
            Parameter.oneOf("format", Format.class, "JSON Lines, or CSV for spreadsheets.");
    static final Parameter<Long> COUNT_MAX = Parameter.count("max", "Maximum number of messages; all by default.");

    static final ResponseSchema SHAPE = ResponseSchema.text("application/jsonl", "text/csv");

    private static final long RETRY_MS = 100;
    private static final String HEADER = "stored,partition,offset,id,key,tag,properties,body";
    private static final int COLUMNS = 8;

    private static final int PAGE = 500;
    /** Makes spreadsheets read the file as UTF-8. */
    private static final String BYTE_ORDER_MARK = "\ufeff";

    /**
     * The characters that make a spreadsheet treat a cell as a formula. Includes the full-width forms, which start a
     * formula in Chinese and Japanese spreadsheets.
     */
    private static final String FORMULA_STARTS = "=+-@\t\r\n\uff1d\uff0b\uff0d\uff20";

    private final HttpCall call;
    private final Pages pages;
    private final boolean hasBrokerColumn;
    private final Format format;
    private long remaining;

    enum Format {
        JSON_LINES,
        CSV
    }

    /** Reads pages on an admin thread. */
    interface Pages {
        SearchPage<MessageView> read(AdminAreas admin, MessageDecoding decoding, Page.Request page);
    }

    MessageExport(HttpCall call, Pages pages) {
        this.call = call;
        this.hasBrokerColumn = call.hasShards();
        this.pages = pages;
        this.format = call.get(FORMAT, Format.JSON_LINES);
        this.remaining = call.get(COUNT_MAX, Long.MAX_VALUE);
    }

    /**
     * Starts the download. The first page is read before the response starts, so that a failure can still produce an
     * error response.
     */
    void start(String name) {
        String unusedBroker = call.get(HttpCall.BROKER); // each page reads it again
        call.requireParametersRead();
        next("", page -> {
            boolean isCsv = format == Format.CSV;
            call.response()
                    .setChunked(true)
                    .putHeader("Content-Type", isCsv ? "text/csv; charset=utf-8" : "application/jsonl")
                    .putHeader(
                            "Content-Disposition",
                            "attachment; filename=\"" + name.replaceAll("[^A-Za-z0-9._-]", "_")
                                    + (isCsv ? ".csv\"" : ".jsonl\""));
            if (call.isHead()) {
                call.response().end();
                return;
            }
            write(
                    "",
                    page,
                    isCsv
                            ? BYTE_ORDER_MARK + HEADER + (hasBrokerColumn ? ",broker,partitionNumber" : "") + "\r\n"
                            : "");
        });
    }

    /**
     * Reads the next page. Fails if a shard is unreachable, because the file would otherwise look complete without
     * that shard's messages.
     */
    private void next(String cursor, Consumer<SearchPage<MessageJson>> then) {
        int limit = (int) Math.max(1, Math.min(PAGE, remaining));
        MessageDecoding.run(
                call,
                (same, admin, decoding) -> pages.read(admin, decoding, new Page.Request(cursor, limit))
                        .map(message -> decoding.json(message, null)),
                page -> {
                    if (!call.missingShards().isEmpty()) {
                        throw new AdminException(
                                AdminException.Kind.UNAVAILABLE,
                                AdminException.SHARD_UNREACHABLE,
                                "missing: " + call.missingShards() + "; try again in a moment");
                    }
                    then.accept(page);
                },
                call::problem);
    }

    /** @param cursor the cursor that the page was read with */
    private void write(String cursor, SearchPage<MessageJson> page, String head) {
        HttpServerResponse response = call.response();
        if (response.closed() || response.ended()) {
            return;
        }
        Buffer part = Buffer.buffer(head);
        page.items().stream().limit(remaining).forEach(message -> append(part, message));
        Future<Void> flushed = call.tryWrite(part);
        // No memory is available for the write. The page is dropped and read again later, so that a waiting export
        // holds no memory.
        if (flushed == null) {
            call.loop().owner().setTimer(RETRY_MS, fired -> next(cursor, again -> write(cursor, again, head)));
            return;
        }
        remaining -= page.items().size();
        String following = page.next();
        if (following == null || remaining <= 0) {
            response.end();
        } else {
            flushed.onSuccess(done -> next(following, more -> write(following, more, "")));
        }
    }

    private void append(Buffer part, MessageJson message) {
        if (format == Format.JSON_LINES) {
            part.appendBuffer(Json.line(message));
        } else {
            part.appendString(csv(message)).appendString("\r\n");
        }
    }

    private String csv(MessageJson message) {
        return Stream.<@Nullable Object>of(
                        message.stored(),
                        message.partition(),
                        message.offset(),
                        message.id(),
                        decodedOr(message.decodedKey(), message.key()),
                        message.tag(),
                        message.properties().entrySet().stream()
                                .map(property -> property.getKey() + "=" + property.getValue())
                                .collect(Collectors.joining("; ")),
                        decodedOr(message.decodedBody(), message.body()),
                        message.broker(),
                        message.partitionNumber())
                .limit(hasBrokerColumn ? COLUMNS + 2 : COLUMNS)
                .map(MessageExport::cell)
                .collect(Collectors.joining(","));
    }

    private static @Nullable Object decodedOr(@Nullable DecodedJson decoded, @Nullable Object raw) {
        return decoded == null || decoded.json() == null ? raw : decoded.json();
    }

    /** Formats a CSV cell, escaping text that a spreadsheet would treat as a formula. */
    static String cell(@Nullable Object value) {
        String text = Objects.toString(value, "");
        String plain = text.isEmpty() || FORMULA_STARTS.indexOf(text.charAt(0)) < 0 ? text : "'" + text;
        boolean isQuoted = List.of(",", "\"", "\n", "\r", ";").stream().anyMatch(plain::contains);
        return isQuoted ? '"' + plain.replace("\"", "\"\"") + '"' : plain;
    }
}
