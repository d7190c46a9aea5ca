package io.ternmq.admin;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** The log of all {@link Audited} operations and of failed logins. */
public interface AuditAdmin {
    String TOPIC = "TERN_AUDIT";

    /**
     * Returns a page of entries, newest first.
     *
     * @param text a substring to match; null for all
     */
    Page<Entry> list(@Nullable String text, Page.Request page);

    /**
     * @param json an object with {@code when}, {@code who}, {@code action}, {@code subject} and further details
     * @param broker the shard that stores it; null if there is only one
     */
    record Entry(Instant time, String json, @Nullable String broker) {}
}
