/** Topic routes and queue assignments for gRPC clients. */
@NullMarked
package io.ternmq.grpc.route;

import org.jspecify.annotations.NullMarked;
