package io.ternmq.node.admin.local;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.AuditAdmin;
import io.ternmq.admin.MessageAdmin;
import io.ternmq.admin.MessageQuery;
import io.ternmq.admin.Page;
import io.ternmq.protocol.request.RejectedException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Reads the audit log from the topic that stores it. */
public record AuditReader(MessageAdmin messages) implements AuditAdmin {
    /** Bounds the work for one page of a search. */
    private static final int READS_MAX = 20;

    private static final MessageQuery ALL =
            new MessageQuery(TOPIC, null, true, null, null, null, MessageQuery.Filter.ALL, Integer.MAX_VALUE);

    @Override
    public Page<Entry> list(@Nullable String text, Page.Request page) {
        return text == null ? read(page) : search(text.toLowerCase(Locale.ROOT), page);
    }

    private Page<Entry> search(String text, Page.Request request) {
        List<Entry> found = new ArrayList<>();
        String cursor = request.after();
        int count = Page.LIMIT_MAX;
        for (int reads = 0; reads < READS_MAX && cursor != null && found.size() < request.limit(); reads++) {
            Page<Entry> page = read(new Page.Request(cursor, count));
            int[] matches = IntStream.range(0, page.items().size())
                    .filter(at ->
                            page.items().get(at).json().toLowerCase(Locale.ROOT).contains(text))
                    .toArray();
            int wanted = request.limit() - found.size();
            if (matches.length > wanted) { // only the engine can make a cursor for the first match that does not fit
                count = matches[wanted];
            } else {
                IntStream.of(matches).mapToObj(page.items()::get).forEach(found::add);
                cursor = page.next();
            }
        }
        return new Page<>(found, cursor);
    }

    private Page<Entry> read(Page.Request page) {
        try {
            return messages.browse(ALL, page)
                    .map(line ->
                            new Entry(line.stored(), new String(line.body(), StandardCharsets.UTF_8), line.broker()));
        } catch (RejectedException rejection) {
            return emptyIfNotFound(rejection.toAdminException());
        } catch (AdminException rejection) {
            return emptyIfNotFound(rejection);
        }
    }

    /**
     * Returns an empty page if the audit topic does not exist, and rethrows any other rejection. The topic is created
     * only when the first entry is written.
     */
    private static Page<Entry> emptyIfNotFound(AdminException rejection) {
        if (rejection.kind() != AdminException.Kind.NOT_FOUND) {
            throw rejection;
        }
        return new Page<>(List.of(), null);
    }
}
