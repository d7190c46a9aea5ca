package io.ternmq.web.database;

import io.ternmq.Message;
import io.ternmq.Partition;
import io.ternmq.admin.AuditAdmin;
import io.ternmq.engine.Engine;
import io.ternmq.engine.OutgoingMessage;
import io.ternmq.node.admin.AuditRequest;
import io.ternmq.runtime.message.MessageIds;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The audit log of a queue in a database. Entries are messages in an internal topic, with normal retention. All methods
 * block.
 */
final class DatabaseAudit {

    private static final Logger LOG = LoggerFactory.getLogger(DatabaseAudit.class);

    private final Engine engine;
    private final MessageIds ids;

    DatabaseAudit(Engine engine) {
        this.engine = engine;
        this.ids = new MessageIds(engine.clock());
    }

    /** The audited change has already happened, so a failure is only logged. */
    void append(AuditRequest entry) {
        byte[] line = entry.line(engine.clock().millis());
        Message message = Message.to(AuditAdmin.TOPIC)
                .tag(entry.action().replace(' ', '-'))
                .body(line);
        try {
            Partition first = engine.writable(AuditAdmin.TOPIC).join().get(0);
            engine.send(first, new OutgoingMessage(ids.next(), message, line)).join();
        } catch (RuntimeException failure) {
            LOG.warn("Failed to write the audit entry to {}: {}: {}", AuditAdmin.TOPIC, entry, failure.toString());
        }
    }
}
