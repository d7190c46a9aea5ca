/** The background tasks that keep slow disk work off the writer thread. Start at {@link Maintenance}. */
@NullMarked
package io.ternmq.log.maintenance;

import org.jspecify.annotations.NullMarked;
