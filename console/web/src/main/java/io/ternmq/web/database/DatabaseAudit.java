package io.ternmq.web.database;

import io.ternmq.Message;
import io.ternmq.Partition;
import io.ternmq.admin.AuditAdmin;
import io.ternmq.engine.OutgoingMessage;
import io.ternmq.jdbc.JdbcEngine;
import io.ternmq.node.admin.AuditRequest;
import io.ternmq.protocol.attribute.TopicRetention;
import io.ternmq.runtime.message.MessageIds;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The audit log of a queue in a database. Entries are messages in an internal topic. All methods
 * block.
 */
final class DatabaseAudit {

    private static final Logger LOG = LoggerFactory.getLogger(DatabaseAudit.class);

    private final JdbcEngine engine;
    private final MessageIds ids;

    /** Null once it is stored. It waits for the first entry, which creates the topic. */
    private volatile @Nullable TopicRetention retention;

    DatabaseAudit(JdbcEngine engine, @Nullable TopicRetention retention) {
        this.retention = retention;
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
            return;
        }
        storeRetention();
    }

    private void storeRetention() {
        TopicRetention wanted = retention;
        if (wanted == null) {
            return;
        }
        try {
            engine.retainAudit(wanted);
            retention = null;
        } catch (RuntimeException failure) {
            LOG.warn(
                    "Failed to set the retention of {}, retrying with the next entry: {}",
                    AuditAdmin.TOPIC,
                    failure.toString());
        }
    }
}
