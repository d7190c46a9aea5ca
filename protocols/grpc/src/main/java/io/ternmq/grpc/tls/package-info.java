/** TLS and plaintext on the same gRPC port. Start at {@link io.ternmq.grpc.tls.TlsOrPlain}. */
@NullMarked
package io.ternmq.grpc.tls;

import org.jspecify.annotations.NullMarked;
