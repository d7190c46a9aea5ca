/**
 * Connects the commands {@code pub}, {@code sub} and {@code list} to a server. These commands show offset ids and
 * system properties, which the public API hides, so they use the client library's internal classes directly. Start at
 * {@link io.ternmq.cli.client.QueueAccess}.
 */
@NullMarked
package io.ternmq.cli.client;

import org.jspecify.annotations.NullMarked;
