package io.ternmq.broker.account;

import io.ternmq.protocol.access.Authenticator;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.request.RejectedException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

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

    /** See {@link Authenticator#current}. */
    public Principal current(Principal login) {
        return authentication.current(login);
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
        if (Principal.isProviderIdentity(identity)) {
            return authentication.providerUser(identity);
        }
        if (UnlistedUsers.isUnlisted(identity)) {
            return authentication.unlistedUser(Principal.nameOf(identity));
        }
        Principal user = authentication.currentPrincipal(Principal.nameOf(identity));
        return user == Principal.ANONYMOUS || user.hasIdentity(identity) ? user : Principal.UNAUTHENTICATED;
    }

    /**
     * Returns whether the user of a stored identity was deleted, as opposed to disabled. Also true if a new user has
     * since taken the name.
     */
    public boolean isDeleted(String identity) {
        String name = Principal.nameOf(identity);
        return !restore(identity).isAuthenticated()
                && (!authentication.exists(name)
                        || authentication.currentPrincipal(name).isAuthenticated());
    }

    /** Returns whether the message may be delivered to a member of the group. */
    public boolean mayDeliver(Principal login, MessageRecord message, String group) {
        Principal now = current(login);
        return now.mayReceive(group) && now.mayReadMessage(message.topic(), message::property);
    }

    /** Returns the check that each message of the topic must pass; null if {@link #requireDeliver} covers them all. */
    public @Nullable Predicate<MessageRecord> messageCheck(Principal login, String topic) {
        return login.name().isEmpty() || !Names.isGroupTopic(topic)
                ? null
                : message -> current(login).mayReadMessage(topic, message::property);
    }

    /**
     * Checks that a message of the topic may be delivered to a consumer of the group.
     *
     * @throws RejectedException naming the missing right
     */
    public void requireDeliver(Principal login, String topic, String group) {
        current(login).requireReceive(topic, group);
    }

    /** Returns whether a producer may get a transaction check, which contains the whole message, for the topic. */
    public boolean mayDeliverTransactionCheck(Principal login, String topic) {
        return current(login).maySend(topic);
    }

    /** See {@link Principal#mayReplyTo}. */
    public boolean mayDeliverReply(Principal replier, Principal requester) {
        return current(replier).mayReplyTo(current(requester));
    }
}
