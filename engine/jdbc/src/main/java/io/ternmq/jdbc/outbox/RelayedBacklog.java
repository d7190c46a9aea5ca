package io.ternmq.jdbc.outbox;

import io.ternmq.admin.NameEscaping;
import io.ternmq.jdbc.send.KeyBarrier;
import io.ternmq.jdbc.send.WaitingKeys;
import io.ternmq.jdbc.send.WaitingKeys.Rows;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collection;
import java.util.List;

/**
 * The envelopes that are yet to be relayed to this instance's server, for its user. Their keys include the target
 * topic, so the topic of every {@link KeyBarrier.Key} is empty. Thread-safe.
 */
public final class RelayedBacklog implements KeyBarrier.Backlog {

    private final OutboxStore store;
    private final OutboxRelay relay;
    private final WaitingKeys keys;

    public RelayedBacklog(OutboxStore store, OutboxRelay relay) {
        this.store = store;
        this.relay = relay;
        this.keys = new WaitingKeys(store.parts.dialect(), OutboxRows.IS_OF_OUTBOX);
    }

    @Override
    public List<Rows> find(Connection connection, Collection<String> wanted) throws SQLException {
        List<Rows> found = keys.find(connection, wanted);
        if (found.isEmpty()) {
            return found;
        }
        List<String> relayable = store.senders(connection, "").relayable();
        return found.stream()
                .filter(rows -> relayable.contains(NameEscaping.unescape(rows.topic())))
                .map(rows -> new Rows("", rows.key(), rows.firstSeq(), rows.lastSeq()))
                .toList();
    }

    @Override
    public void hurry() {
        relay.expect();
    }
}
