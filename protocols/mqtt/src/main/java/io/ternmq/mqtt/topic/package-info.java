/** Shared subscription filters, and the tree that matches a topic name against many filters. */
@NullMarked
package io.ternmq.mqtt.topic;

import org.jspecify.annotations.NullMarked;
