/**
 * Collects the records of commands into entries, and adds their messages to the indexes. Start at
 * {@link EntryBuilder}.
 */
@NullMarked
package io.ternmq.log.append;

import org.jspecify.annotations.NullMarked;
