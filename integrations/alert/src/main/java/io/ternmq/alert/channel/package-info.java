/**
 * Notification channels. Each service has its own message format, signature, limits and response. Start at
 * {@link io.ternmq.alert.channel.NotificationSender}.
 */
@NullMarked
package io.ternmq.alert.channel;

import org.jspecify.annotations.NullMarked;
