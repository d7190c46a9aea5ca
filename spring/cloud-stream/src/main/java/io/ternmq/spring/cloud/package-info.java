/**
 * The {@code ternmq} binder for Spring Cloud Stream. A destination is a topic and a binding's group is a consumer
 * group. It uses the queue at {@code ternmq.address}.
 */
@NullMarked
package io.ternmq.spring.cloud;

import org.jspecify.annotations.NullMarked;
