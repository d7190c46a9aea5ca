/** Writes, fsyncs and scans the segment files, and tracks the disk space for them. Start at {@link SegmentFiles}. */
@NullMarked
package io.ternmq.log.segment;

import org.jspecify.annotations.NullMarked;
