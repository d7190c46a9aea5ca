package io.ternmq;

import java.time.Instant;
import java.util.Optional;

/**
 * Selects and orders stored messages. A message must meet all conditions.
 *
 * <pre>{@code MessageSelection.ALL.tag("paid").from(yesterday).newestFirst()}</pre>
 *
 * @param tag the tag
 * @param key one of the keys
 * @param text a substring of the body, read as UTF-8
 * @param sql a condition on the properties, as for {@link Filter#sql}
 * @param from the earliest store time, inclusive
 * @param to the latest store time, exclusive
 * @param isNewestFirst whether the newest message comes first
 * @param orderingGroup the {@linkplain Message#orderingGroup(String) ordering group} that the sender has set
 */
public record MessageSelection(
        Optional<String> tag,
        Optional<String> key,
        Optional<String> text,
        Optional<String> sql,
        Optional<Instant> from,
        Optional<Instant> to,
        boolean isNewestFirst,
        Optional<String> orderingGroup) {

    /** All messages, oldest first. */
    public static final MessageSelection ALL = new MessageSelection(
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            false);

    /**
     * Creates a selection.
     *
     * @throws IllegalArgumentException if the text or the condition is empty, so that every message would match
     */
    public MessageSelection {
        if (text.filter(String::isEmpty).isPresent()
                || sql.filter(String::isBlank).isPresent()) {
            throw new IllegalArgumentException("text or sql: empty (expected: a filter, or none)");
        }
    }

    /**
     * Creates a selection for any ordering group.
     *
     * @param tag the tag
     * @param key one of the keys
     * @param text a substring of the body
     * @param sql a condition on the properties
     * @param from the earliest store time, inclusive
     * @param to the latest store time, exclusive
     * @param isNewestFirst whether the newest message comes first
     */
    public MessageSelection(
            Optional<String> tag,
            Optional<String> key,
            Optional<String> text,
            Optional<String> sql,
            Optional<Instant> from,
            Optional<Instant> to,
            boolean isNewestFirst) {
        this(tag, key, text, sql, from, to, isNewestFirst, Optional.empty());
    }

    /**
     * Selects by tag.
     *
     * @param wanted the tag
     * @return a modified copy
     */
    public MessageSelection tag(String wanted) {
        return new MessageSelection(Optional.of(wanted), key, text, sql, from, to, isNewestFirst, orderingGroup);
    }

    /**
     * Selects by key.
     *
     * @param wanted one of the keys
     * @return a modified copy
     */
    public MessageSelection key(String wanted) {
        return new MessageSelection(tag, Optional.of(wanted), text, sql, from, to, isNewestFirst, orderingGroup);
    }

    /**
     * Selects by ordering group, which REST and the command line call the ordering key.
     *
     * @param wanted the ordering group that the sender has set
     * @return a modified copy
     */
    public MessageSelection orderingGroup(String wanted) {
        return new MessageSelection(tag, key, text, sql, from, to, isNewestFirst, Optional.of(wanted));
    }

    /**
     * Selects by body.
     *
     * @param part a case-sensitive substring; not empty
     * @return a modified copy
     */
    public MessageSelection text(String part) {
        return new MessageSelection(tag, key, Optional.of(part), sql, from, to, isNewestFirst, orderingGroup);
    }

    /**
     * Selects by properties.
     *
     * @param condition as for {@link Filter#sql}
     * @return a modified copy
     */
    public MessageSelection sql(String condition) {
        return new MessageSelection(tag, key, text, Optional.of(condition), from, to, isNewestFirst, orderingGroup);
    }

    /**
     * Leaves out earlier messages.
     *
     * @param time the earliest store time, inclusive
     * @return a modified copy
     */
    public MessageSelection from(Instant time) {
        return new MessageSelection(tag, key, text, sql, Optional.of(time), to, isNewestFirst, orderingGroup);
    }

    /**
     * Leaves out later messages.
     *
     * @param time the latest store time, exclusive
     * @return a modified copy
     */
    public MessageSelection to(Instant time) {
        return new MessageSelection(tag, key, text, sql, from, Optional.of(time), isNewestFirst, orderingGroup);
    }

    /**
     * Starts with the newest message.
     *
     * @return a modified copy
     */
    public MessageSelection newestFirst() {
        return new MessageSelection(tag, key, text, sql, from, to, true, orderingGroup);
    }
}
