/**
 * The REST resources of {@code /api/v1}, one class per subject. They only translate requests; the rules for topics and
 * messages are in the broker. The JSON properties of their records are documented in
 * {@code openapi/descriptions.properties}.
 */
@NullMarked
package io.ternmq.http.api;

import org.jspecify.annotations.NullMarked;
