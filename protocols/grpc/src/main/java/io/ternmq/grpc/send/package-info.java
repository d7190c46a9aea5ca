/** The produce path for gRPC clients. Start at {@link io.ternmq.grpc.send.SendHandler}. */
@NullMarked
package io.ternmq.grpc.send;

import org.jspecify.annotations.NullMarked;
