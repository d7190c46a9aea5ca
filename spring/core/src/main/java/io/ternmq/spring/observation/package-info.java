/**
 * Micrometer observations of sends and listeners: metrics, and traces that continue in the consumer. The W3C trace
 * context travels in the message property {@code traceparent}.
 */
@NullMarked
package io.ternmq.spring.observation;

import org.jspecify.annotations.NullMarked;
