/**
 * The building blocks of REST resources. An {@link io.ternmq.http.call.Operation} declares a method, path, parameters
 * and schemas, and has a handler that receives a {@link io.ternmq.http.call.HttpCall}. Both the routes and the OpenAPI
 * document are generated from operations.
 */
@NullMarked
package io.ternmq.http.call;

import org.jspecify.annotations.NullMarked;
