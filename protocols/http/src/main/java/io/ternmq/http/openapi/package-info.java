/** Generates the OpenAPI document from the API's operations. */
@NullMarked
package io.ternmq.http.openapi;

import org.jspecify.annotations.NullMarked;
