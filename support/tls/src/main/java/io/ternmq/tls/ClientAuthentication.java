package io.ternmq.tls;

import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContextBuilder;
import java.security.cert.X509Certificate;

/** Whether the TLS clients of a listener need a certificate. */
public enum ClientAuthentication {
    REQUIRED,
    /** A client may present a certificate, which must then be valid. */
    OPTIONAL,
    /** The server asks for none. */
    NONE;

    /** Configures the builder, unless the identity has no authorities for client certificates. */
    public void configure(SslContextBuilder builder, ServerIdentity identity) {
        if (this != NONE && !identity.clientAuthorities().isEmpty()) {
            builder.trustManager(identity.clientAuthorities().toArray(new X509Certificate[0]));
            builder.clientAuth(this == REQUIRED ? ClientAuth.REQUIRE : ClientAuth.OPTIONAL);
        }
    }
}
