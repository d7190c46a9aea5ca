/**
 * The listener infrastructure. {@link io.ternmq.spring.listener.TernListenerRegistry} holds all listeners, starts and
 * stops them with the application, and supports programmatic registration.
 */
@NullMarked
package io.ternmq.spring.listener;

import org.jspecify.annotations.NullMarked;
