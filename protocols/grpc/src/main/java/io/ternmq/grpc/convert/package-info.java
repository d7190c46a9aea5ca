/** Converts between log records and protobuf messages, and validates names. Independent of gRPC calls. */
@NullMarked
package io.ternmq.grpc.convert;

import org.jspecify.annotations.NullMarked;
