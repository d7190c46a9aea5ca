package io.ternmq.http.call;

import io.ternmq.protocol.message.HostAddress;
import org.jspecify.annotations.Nullable;

/**
 * How the client reached the server, after applying the headers of trusted proxies.
 *
 * @param address the client's address; the port is 0 if a proxy reported it
 * @param forwardedHost the host and port that the client called, if a trusted proxy reported them
 * @param prefix the path under which a trusted proxy exposes this server, such as {@code /mq}; otherwise empty
 */
public record RequestOrigin(
        HostAddress address, boolean isSecure, @Nullable String forwardedHost, String prefix) {
    public String ip() {
        return address.toSocketAddress().getAddress().getHostAddress();
    }
}
