/**
 * MQTT session state: subscriptions and undelivered messages. A persistent session is a settings row plus its own
 * queue in the log. That queue holds only references, so each message is stored once however many clients subscribe.
 * <pre>
 *   topic queue ─► router: match subscriptions ─┬─► outbox of a non-persistent session ─► client
 *                                               └─► reference in the session queue ─► outbox ─► client
 * </pre>
 *
 * <p>When the heap runs short, offline sessions are parked on disk ({@code ParkedSessions}), and so are the references of
 * retained messages ({@code RetainedIndex}).
 *
 * <p>Start at {@link io.ternmq.mqtt.session.MqttSessions}. Everything runs on the MQTT event loop.
 */
@NullMarked
package io.ternmq.mqtt.session;

import org.jspecify.annotations.NullMarked;
