/**
 * The service provider interface through which {@link io.ternmq.TernMQ#open} finds engines. Applications do not need
 * it.
 */
@NullMarked
package io.ternmq.spi;

import org.jspecify.annotations.NullMarked;
