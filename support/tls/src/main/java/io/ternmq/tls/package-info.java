/** The server's TLS support, shared by all ports. Start at {@link io.ternmq.tls.ServerTls}. */
@NullMarked
package io.ternmq.tls;

import org.jspecify.annotations.NullMarked;
