package io.ternmq.mqtt.session;

import io.ternmq.admin.WireName;
import java.util.List;

/** A part of the subscriptions that do not fit in the main row. */
@WireName("MqttSessionStore.MoreSubscriptions")
public record MoreSubscriptions(List<SubscriptionOptions> subscriptions) {}
