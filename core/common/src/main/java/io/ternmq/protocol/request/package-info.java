/** The outcome of a request: its result, or why it was rejected. */
@NullMarked
package io.ternmq.protocol.request;

import org.jspecify.annotations.NullMarked;
