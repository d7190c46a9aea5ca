package io.ternmq.server.cli;

import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;

/**
 * The dependencies of every command.
 *
 * @param clock the wall clock
 * @param nanoClock the monotonic clock
 */
record CommandContext(Console console, EpochClock clock, NanoClock nanoClock) {}
