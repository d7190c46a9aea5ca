package io.ternmq.broker.account;

import io.ternmq.broker.command.RefusedException;

/**
 * Authorizes outgoing messages at the time of delivery.
 *
 * <p>A {@link Principal} is a snapshot of a user's rights at login, and a long poll, stream or session outlives it. Every
 * method here takes such a snapshot, of any age, and decides by the rights that its user has now.
 *
 * <p>Thread-safe. A check that passes takes a few map lookups, no lock and no allocation.
 */
public final class Authorizer {
    private final Authentication authentication;

    Authorizer(Authentication authentication) {
        this.authentication = authentication;
    }

    /**
     * Returns the same login with its current rights.
     *
     * @return {@link Principal#STRANGER} if the user was disabled or deleted (even if the name is in use again), if the login's
     *     token was deleted or has expired, or if the login was anonymous and the server now requires one
     */
    public Principal current(Principal login) {
        return authentication.refresh(login);
    }

    /**
     * Returns the current principal of a stored session.
     *
     * @param identity a {@link Principal#identity()}, or a bare user name, which matches whichever user has that name
     */
    public Principal restore(String identity) {
        if (identity.isEmpty()) {
            return authentication.anonymous();
        }
        Principal user = authentication.again(Principal.nameOf(identity));
        return user == Principal.ANONYMOUS || user.hasIdentity(identity) ? user : Principal.STRANGER;
    }

    /** Returns whether the user of a stored identity was deleted, as opposed to disabled. Its name may be in use again. */
    public boolean isDeleted(String identity) {
        String name = Principal.nameOf(identity);
        return !restore(identity).isKnown()
                && (!authentication.exists(name) || authentication.again(name).isKnown());
    }

    /** Returns whether a message of the topic may be delivered to a subscriber that has no consumer group. */
    public boolean mayDeliver(Principal login, String topic) {
        return current(login).mayReceiveAlone(topic);
    }

    /** Returns whether a message of the topic may be delivered to a member of the group. */
    public boolean mayDeliver(Principal login, String topic, String group) {
        Principal now = current(login);
        return now.mayReceive(group) && now.mayReceiveAlone(topic);
    }

    /**
     * Checks that a message of the topic may be delivered to a consumer of the group.
     *
     * @throws RefusedException naming the missing right
     */
    public void requireDeliver(Principal login, String topic, String group) {
        current(login).toReceive(topic, group);
    }

    /** Returns whether a producer may get a transaction check, which contains the whole message, for the topic. */
    public boolean mayDeliverTransactionCheck(Principal login, String topic) {
        return current(login).maySend(topic);
    }

    /** Returns whether a producer may get a reply. A reply does not name its request's topic, so any right to send will do. */
    public boolean mayDeliverReply(Principal login) {
        return current(login).maySendAnywhere();
    }
}
