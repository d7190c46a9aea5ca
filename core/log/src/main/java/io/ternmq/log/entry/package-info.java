/** The format of a log entry: its header, records, table and checksums. Start at {@link EntryLayout}. */
@NullMarked
package io.ternmq.log.entry;

import org.jspecify.annotations.NullMarked;
