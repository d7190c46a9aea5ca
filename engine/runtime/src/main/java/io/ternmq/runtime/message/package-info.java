/**
 * Message handling shared by producers and consumers: body conversion, context propagation, ids and blocking on
 * futures.
 */
@NullMarked
package io.ternmq.runtime.message;

import org.jspecify.annotations.NullMarked;
