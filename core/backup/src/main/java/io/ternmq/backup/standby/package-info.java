/**
 * A server that follows another site's rounds, and can replace that site. Start at {@link
 * io.ternmq.backup.standby.StandbyPhase}, which lists what a standby does, and at {@link
 * io.ternmq.backup.standby.Standby}, which one thread drives.
 */
@NullMarked
package io.ternmq.backup.standby;

import org.jspecify.annotations.NullMarked;
