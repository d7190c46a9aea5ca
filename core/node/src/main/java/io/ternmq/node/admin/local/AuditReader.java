package io.ternmq.node.admin.local;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.AuditAdmin;
import io.ternmq.admin.MessageAdmin;
import io.ternmq.admin.MessageQuery;
import io.ternmq.admin.Page;
import io.ternmq.protocol.request.RejectedException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the audit log from the topic that stores it. */
public record AuditReader(MessageAdmin messages) implements AuditAdmin {
    @Override
    public Page<Entry> list(@Nullable String text, Page.Request page) {
        MessageQuery query = new MessageQuery(
                TOPIC, null, true, null, null, null, new MessageQuery.Filter(null, null, text), Integer.MAX_VALUE);
        try {
            return messages.browse(query, page)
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
