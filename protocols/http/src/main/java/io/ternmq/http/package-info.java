/**
 * The REST API, metrics and health checks, on Vert.x. Start at {@link io.ternmq.http.HttpServer}. Admin requests are
 * delegated to {@link io.ternmq.node.admin.AdminEntry}; this module contains no messaging logic.
 */
@NullMarked
package io.ternmq.http;

import org.jspecify.annotations.NullMarked;
