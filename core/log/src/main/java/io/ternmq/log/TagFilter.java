package io.ternmq.log;

/**
 * Filters by the tag hash in the index, before a message is read. A different tag with the same hash also matches, so
 * the reader must still compare the actual tag.
 */
@FunctionalInterface
public interface TagFilter {
    TagFilter ALL = tagHash -> true;

    /**
     * Returns whether the tag hash matches.
     *
     * @param tagHash 0 if the message has no tag
     */
    boolean matches(int tagHash);
}
