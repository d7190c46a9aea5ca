package io.ternmq.pubsub;

import io.ternmq.admin.WireName;
import java.util.Map;

/** @param endsMs until when each rule applies, by its text in the settings */
@WireName("TopicMapping.StoredRules")
public record StoredRules(Map<String, Long> endsMs) {}
