package io.ternmq.admin;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** The log of all {@link Audited} operations and of failed logins. */
public interface AuditAdmin {
    String TOPIC = "TERN_AUDIT";

    /** Stands for the server itself in an entry. No user can have this name. */
    String SERVER = "(server)";

    /**
     * Returns a page of entries, newest first. A page of a search may be empty and still have a next page.
     *
     * @param text a substring to match, in any letter case; null for all
     */
    Page<Entry> list(@Nullable String text, Page.Request page);

    /**
     * @param json an object with {@code when}, {@code who}, {@code action}, {@code subject} and further details
     * @param broker the shard that stores it; null if there is only one
     */
    record Entry(Instant time, String json, @Nullable String broker) {}
}
