package io.ternmq.broker.send;

import io.ternmq.protocol.message.MqttOrigin;
import io.ternmq.protocol.send.SendOrigin;
import io.ternmq.shard.command.AppendRule;

/**
 * Marks a send of the server itself: a resend, a schedule's tick or an MQTT publication.
 *
 * @param alongside what is stored atomically with the message, which must then be the only one
 * @param isTrusted whether the server has set the message's payer and its properties of {@link MqttOrigin}, if any
 * @param isDue whether the message is a delayed one. Like the shard's timers, it is stored even if its topic has become
 *     read-only
 */
public record ServerOrigin(AppendRule alongside, boolean isTrusted, boolean isDue) implements SendOrigin {

    public ServerOrigin(AppendRule alongside, boolean isTrusted) {
        this(alongside, isTrusted, false);
    }
}
