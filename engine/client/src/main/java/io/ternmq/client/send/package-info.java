/**
 * Send requests. Single sends to one partition that are queued together are merged into one SEND_BATCH_MESSAGE; others
 * go out as SEND_MESSAGE_V2. Start at {@link io.ternmq.client.send.SendClient}.
 */
@NullMarked
package io.ternmq.client.send;

import org.jspecify.annotations.NullMarked;
