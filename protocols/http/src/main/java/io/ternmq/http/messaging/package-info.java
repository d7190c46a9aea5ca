/**
 * Sending and receiving over HTTP, for scripts and languages without a client library. The messaging logic is in the
 * broker.
 */
@NullMarked
package io.ternmq.http.messaging;

import org.jspecify.annotations.NullMarked;
