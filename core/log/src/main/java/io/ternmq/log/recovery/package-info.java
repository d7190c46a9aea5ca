/**
 * Works on the files of a log that is not open: recovers them, dumps them, or recreates them from a backup. Start at
 * {@link Recovery}.
 */
@NullMarked
package io.ternmq.log.recovery;

import org.jspecify.annotations.NullMarked;
