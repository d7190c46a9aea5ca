package io.ternmq.node.admin;

import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.message.HostAddress;

/**
 * The caller of an admin request.
 *
 * @param name recorded in the audit log: the user's name, or a label if the principal has none
 * @param address the port is 0 if it is unknown
 */
public record AdminCaller(Principal principal, HostAddress address, String name) {
    public static final AdminCaller OWNER =
            new AdminCaller(Principal.OWNER, HostAddress.of(new byte[] {127, 0, 0, 1}, 0), "owner");
}
