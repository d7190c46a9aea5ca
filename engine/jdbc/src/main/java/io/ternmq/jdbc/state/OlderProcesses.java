package io.ternmq.jdbc.state;

import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.Session;
import java.util.List;

/**
 * The consumers of a release before 0.4 that were running at the last check. A send asks this list instead of the
 * database, because it may run inside the application's transaction, or on a thread that must not block. Thread-safe.
 */
public final class OlderProcesses {
    private final Session session;
    private final Dialect dialect;
    private volatile List<String> ids;
    private volatile boolean isInUse;

    /** @param ids the result of {@link ProcessIds#beforeRelease4} when the queue was opened */
    public OlderProcesses(Session session, Dialect dialect, List<String> ids) {
        this.session = session;
        this.dialect = dialect;
        this.ids = ids;
    }

    /** @throws io.ternmq.UnsupportedException naming the processes that would ignore the feature */
    public void requireNone(String feature) {
        isInUse = true;
        ProcessIds.requireNone(ids, feature);
    }

    public boolean isEmpty() {
        isInUse = true;
        return ids.isEmpty();
    }

    /** Reads the list again, unless it is empty and no send has asked for it since the last time. */
    public void refresh() {
        if (isInUse || !ids.isEmpty()) {
            isInUse = false;
            var unused = session.run("listing older processes", open -> ids = ProcessIds.beforeRelease4(open, dialect));
        }
    }
}
