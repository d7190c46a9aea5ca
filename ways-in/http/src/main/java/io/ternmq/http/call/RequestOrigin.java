package io.ternmq.http.call;

import io.ternmq.protocol.message.HostAddress;
import org.jspecify.annotations.Nullable;

/**
 * How the client reached the server, after the headers of trusted proxies were applied.
 *
 * @param address of the client; its port is 0 if a proxy reported it
 * @param isSecure whether the client used TLS
 * @param forwardedHost the host and port that the client called, if a trusted proxy reported them
 * @param prefix the path under which a trusted proxy serves this server, such as {@code /mq}; else empty
 */
public record RequestOrigin(
        HostAddress address, boolean isSecure, @Nullable String forwardedHost, String prefix) {
    /** @return the client's IP address, without a port */
    public String ip() {
        return address.toSocketAddress().getAddress().getHostAddress();
    }

    /** @return the client's address, with its port if that is known */
    public String addressText() {
        return address.port() == 0 ? ip() : address.toString();
    }
}
