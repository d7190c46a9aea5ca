/** How {@code pub}, {@code sub} and {@code list} reach a server. They show offset ids and system properties, which the
 * public API hides, so they use the client library's parts directly. Start at {@link io.ternmq.cli.client.QueueAccess}. */
@NullMarked
package io.ternmq.cli.client;

import org.jspecify.annotations.NullMarked;
