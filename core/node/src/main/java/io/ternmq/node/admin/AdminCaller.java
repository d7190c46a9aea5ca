package io.ternmq.node.admin;

import io.ternmq.admin.AuditAdmin;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.message.HostAddress;

/**
 * The caller of an admin request.
 *
 * @param name recorded in the audit log: the user's name, or a label if the principal has none
 * @param address the port is 0 if it is unknown
 * @param payer the identity of the user whose quota is charged, also while a grant's rule acts as the owner
 */
public record AdminCaller(Principal principal, HostAddress address, String name, String payer) {
    public static final AdminCaller OWNER =
            new AdminCaller(Principal.OWNER, HostAddress.of(new byte[] {127, 0, 0, 1}, 0), AuditAdmin.SERVER);

    public AdminCaller(Principal principal, HostAddress address, String name) {
        this(principal, address, name, principal.identity());
    }
}
