package io.ternmq.broker.account;

/**
 * Authorizes outgoing messages at delivery time.
 *
 * <p>A {@link Principal} is a snapshot of a user's permissions at login, and a long poll, stream or session can
 * outlive it. Every method here takes such a snapshot and decides by the user's current permissions.
 *
 * <p>Thread-safe. A successful check takes a few map lookups, no lock and no allocation.
 */
public final class Authorizer {
    private final Authentication authentication;

    Authorizer(Authentication authentication) {
        this.authentication = authentication;
    }

    public Principal current(Principal login) {
        return authentication.refresh(login);
    }

    public Principal restore(String identity) {
        if (identity.isEmpty()) {
            return authentication.anonymous();
        }
        Principal user = authentication.currentPrincipal(Principal.nameOf(identity));
        return user == Principal.ANONYMOUS || user.hasIdentity(identity) ? user : Principal.UNAUTHENTICATED;
    }

    public boolean isDeleted(String identity) {
        String name = Principal.nameOf(identity);
        return !restore(identity).isAuthenticated()
                && (!authentication.exists(name)
                        || authentication.currentPrincipal(name).isAuthenticated());
    }

    public boolean mayDeliver(Principal login, String topic) {
        return current(login).mayReceiveWithoutGroup(topic);
    }

    public boolean mayDeliver(Principal login, String topic, String group) {
        Principal now = current(login);
        return now.mayReceive(group) && now.mayReceiveWithoutGroup(topic);
    }

    public void requireDeliver(Principal login, String topic, String group) {
        current(login).requireReceive(topic, group);
    }

    public boolean mayDeliverTransactionCheck(Principal login, String topic) {
        return current(login).maySend(topic);
    }

    public boolean mayDeliverReply(Principal login) {
        return current(login).maySendAnywhere();
    }
}
