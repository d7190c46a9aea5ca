/**
 * Sending and receiving over HTTP, for scripts and languages without a client library. The messaging logic is in the
 * broker. The JSON properties of the records are documented in {@code openapi/descriptions.properties}.
 */
@NullMarked
package io.ternmq.http.messaging;

import org.jspecify.annotations.NullMarked;
