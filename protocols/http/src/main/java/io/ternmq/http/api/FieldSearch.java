package io.ternmq.http.api;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.DecodedRecord;
import io.ternmq.admin.DecodedRecord.Outcome;
import io.ternmq.admin.MessageView;
import io.ternmq.admin.Page;
import io.ternmq.protocol.filter.JsonField;
import io.ternmq.protocol.message.BinaryFields;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds one page of messages by a field of their body or key, which is JSON or is decoded to JSON. The engines know no
 * schemas, so this class reads their pages and filters them. Confined to one admin thread.
 */
final class FieldSearch {
    private static final int SCANNED_PAGES_MAX = 5;

    /** The most {@linkplain DecodedRecord#cost work} for decoding; about a second. */
    private static final long COST_MAX = 16 * 1024 * 1024;

    private final @Nullable JsonField inBody;
    private final @Nullable JsonField inKey;
    private final MessageDecoding decoding;
    private long cost;
    private int undecoded;

    /** Is set once a message needs a schema that is still being fetched. */
    private @Nullable DecodedRecord pending;

    FieldSearch(@Nullable JsonField inBody, @Nullable JsonField inKey, MessageDecoding decoding) {
        this.inBody = inBody;
        this.inKey = inKey;
        this.decoding = decoding;
    }

    /**
     * @param source returns whole bodies
     * @throws AdminException if the registry is unavailable, because the result would lack matches
     */
    SearchPage<MessageView> find(Function<Page.Request, Page<MessageView>> source, Page.Request request) {
        List<MessageView> found = new ArrayList<>();
        String cursor = request.after();
        Long unexamined = null;
        for (int pages = 0; cursor != null && pages < SCANNED_PAGES_MAX; pages++) {
            Page<MessageView> page = source.apply(new Page.Request(cursor, Page.LIMIT_MAX));
            Set<String> matches = new HashSet<>();
            int examined = examine(page.items(), request.limit() - found.size(), matches);
            if (examined == 0 && pending != null) {
                if (pages == 0) {
                    throw unavailable(pending);
                }
                break;
            } else if (examined < page.items().size()) { // only the engine can make a cursor for that position
                page = source.apply(new Page.Request(cursor, examined));
            }
            page.items().stream()
                    .filter(message -> matches.contains(message.offsetId()))
                    .forEach(found::add);
            boolean isAtEnd = cursor.equals(page.next()); // a tail always has a next page
            cursor = page.next();
            unexamined = page.unexamined();
            // After a match, more pages could hold too much memory.
            if (isAtEnd || !found.isEmpty() || pending != null || cost >= COST_MAX) {
                break;
            }
        }
        return SearchPage.of(new Page<>(found, cursor, unexamined), request, true, undecoded);
    }

    /** Adds the offset ids of the matches, and returns how many messages were examined. */
    private int examine(List<MessageView> messages, int matchesMax, Set<String> matches) {
        int examined = 0;
        for (MessageView message : messages) {
            if (matches.size() == matchesMax || cost >= COST_MAX) {
                break;
            }
            boolean isMatch = (inKey == null
                            || matches(
                                    inKey, BinaryFields.of(message.properties()).key()))
                    && (inBody == null || matches(inBody, message.body()));
            if (pending == null) { // otherwise the loop only continues to request the other schemas too
                examined++;
                if (isMatch) {
                    matches.add(message.offsetId());
                }
            }
        }
        return examined;
    }

    private boolean matches(JsonField field, byte @Nullable [] bytes) {
        DecodedRecord decoded = decoding.decode(bytes);
        cost += decoded.cost();
        if (decoded.outcome() == Outcome.PENDING) {
            pending = decoded;
        }
        return switch (decoded.outcome()) {
            case PLAIN -> bytes != null && field.matches(bytes);
            case DECODED -> field.matches(decoded.text().getBytes(StandardCharsets.UTF_8));
            case PENDING -> false;
            case UNAVAILABLE -> throw unavailable(decoded);
            case UNDECODABLE -> {
                undecoded += pending == null ? 1 : 0;
                yield false;
            }
        };
    }

    private static AdminException unavailable(DecodedRecord record) {
        return new AdminException(
                AdminException.Kind.UNAVAILABLE,
                "schema-unavailable",
                "the search needs schema " + record.schemaId() + ", but " + record.text());
    }
}
