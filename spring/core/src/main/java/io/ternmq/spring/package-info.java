/**
 * The Spring programming model: {@link io.ternmq.spring.TernListener} methods consume messages, and
 * {@link io.ternmq.spring.TernTemplate} sends them as part of Spring transactions.
 */
@NullMarked
package io.ternmq.spring;

import org.jspecify.annotations.NullMarked;
