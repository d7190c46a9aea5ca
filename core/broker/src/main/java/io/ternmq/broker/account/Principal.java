package io.ternmq.broker.account;

import io.ternmq.broker.catalog.Names;
import io.ternmq.broker.catalog.SettingKey;
import io.ternmq.broker.command.Refusal;
import io.ternmq.broker.command.RefusedException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Who asks, and what he may do. The methods that begin with {@code to} refuse who may not; what is allowed costs a look into a map and
 * allocates nothing. A group's retry topic and dead letters belong to the group. Immutable to who uses it, thread-safe.
 */
public final class Principal {
    /** May do everything, and is never revoked: the application that embeds the broker, and the server's internal clients. */
    public static final Principal OWNER = new Principal("", 0, Role.ADMIN, List.of());

    /** Any network client while no login is required. May do everything until one is; see {@link Authorizer#current}. */
    public static final Principal ANONYMOUS = new Principal("", 0, Role.ADMIN, List.of());

    /** Did not say who he is, where that is asked: may do nothing. */
    public static final Principal STRANGER = new Principal("", 0, Role.APPLICATION, List.of());

    /** What is granted on so many names is remembered; on more it is worked out each time. */
    private static final int REMEMBERED_MAX = 4_096;

    /** Cannot occur in a user name. */
    private static final char IDENTITY_SEPARATOR = '/';

    private final String name;
    private final String identity;
    private final @Nullable TokenLogin token;
    private final Role role;
    private final boolean mayUseAll;
    private final List<Grant> grants;
    private final Map<String, Integer> topicRights;
    private final Map<String, Integer> groupRights;

    /** The catalog key and the expiry of the token that a principal logged in with. */
    record TokenLogin(SettingKey key, long expiresMs) {}

    Principal(String name, long createdMs, Role role, List<Grant> grants) {
        this.name = name;
        this.identity = name.isEmpty() ? "" : name + IDENTITY_SEPARATOR + createdMs;
        this.token = null;
        this.topicRights = new ConcurrentHashMap<>();
        this.groupRights = new ConcurrentHashMap<>();
        this.role = role;
        this.mayUseAll = role.includes(Role.OPERATOR);
        this.grants = List.copyOf(grants);
    }

    private Principal(Principal user, TokenLogin token) {
        this.name = user.name;
        this.identity = user.identity;
        this.token = token;
        this.topicRights = user.topicRights;
        this.groupRights = user.groupRights;
        this.role = user.role;
        this.mayUseAll = user.mayUseAll;
        this.grants = user.grants;
    }

    /** Returns this user, valid only as long as the token is. */
    Principal with(TokenLogin login) {
        return new Principal(this, login);
    }

    @Nullable
    TokenLogin token() {
        return token;
    }

    /** Returns whether both were derived from the same version of an account. */
    boolean hasSameVersion(Principal other) {
        return topicRights == other.topicRights;
    }

    /**
     * Returns the text to store with state that belongs to this user, such as a persistent session. It differs between a
     * deleted user and a later one of the same name, and is empty if there is no user.
     */
    public String identity() {
        return identity;
    }

    /** Returns whether this is the user of a stored {@link #identity()}, or of a bare user name. */
    public boolean hasIdentity(String stored) {
        return identity.equals(stored) || name.equals(stored);
    }

    static String nameOf(String identity) {
        int separator = identity.indexOf(IDENTITY_SEPARATOR);
        return separator < 0 ? identity : identity.substring(0, separator);
    }

    /** @return the user's name; empty for {@link #OWNER}, {@link #ANONYMOUS} and {@link #STRANGER} */
    public String name() {
        return name;
    }

    /** @return what he may do everywhere */
    public Role role() {
        return role;
    }

    /** @return whether it is known who he is, or nobody wants to know */
    public boolean isKnown() {
        return this != STRANGER;
    }

    /** @return whether he may send and receive everywhere */
    public boolean mayUseAll() {
        return mayUseAll;
    }

    // ---- messages

    /** Refuses who may not send to the topic. */
    public void toSend(String topic) {
        if (!maySend(topic)) {
            throw refused("send to the topic", topic);
        }
    }

    /** @return whether he may send to the topic */
    public boolean maySend(String topic) {
        return mayUseAll
                || (isKnown() && topic.equals(Names.TRACE_TOPIC)) // clients send there of themselves
                || mayUse(Right.SEND, topic);
    }

    /** Returns whether the role or any grant allows sending. */
    boolean maySendAnywhere() {
        if (mayUseAll) {
            return true;
        }
        for (int i = 0; i < grants.size(); i++) {
            if (grants.get(i).rights().contains(Right.SEND)) {
                return true;
            }
        }
        return false;
    }

    /** Refuses who may not read the topic as a member of the group. */
    public void toReceive(String topic, String group) {
        if (!mayUseAll) {
            toReceive(group);
            boolean isLook = group.equals(Names.TOOLS_GROUP) && mayLook();
            if (!isLook && !mayUse(Right.RECEIVE, topic)) {
                throw refused("receive from the topic", topic);
            }
        }
    }

    /** @return whether he may read the topic without being a member of a group */
    public boolean mayReceiveAlone(String topic) {
        return mayUseAll || mayLook() || mayUse(Right.RECEIVE, topic);
    }

    /** Refuses who may not be a member of the group. */
    public void toReceive(String group) {
        if (!mayReceive(group)) {
            throw refused("consume as a member of the group", group);
        }
    }

    /** @return whether he may be a member of the group */
    public boolean mayReceive(String group) {
        return mayUseAll
                || (isKnown() && group.equals(Names.TOOLS_GROUP)) // of who reads without a group
                || has(Right.RECEIVE, groupRights(group));
    }

    /** Sending to a retry topic is how some clients give a message back. */
    private boolean mayUse(Right right, String topic) {
        if (Names.isRetryTopic(topic)) {
            return has(Right.RECEIVE, groupRights(Names.groupOfRetryTopic(topic)));
        }
        if (Names.isDeadLetterTopic(topic)) {
            return right == Right.RECEIVE
                    && has(Right.RECEIVE, groupRights(topic.substring(Names.DEAD_LETTER_PREFIX.length())));
        }
        return has(right, topicRights(topic));
    }

    // ---- topics and groups

    /** Refuses who has nothing to do with the topic, and may not look at everything. */
    public void toSeeTopic(String topic) {
        if (!mayLook() && !mayUse(Right.SEND, topic) && !mayUse(Right.RECEIVE, topic) && !mayUse(Right.MANAGE, topic)) {
            throw refused("look at the topic", topic);
        }
    }

    /** Refuses who has nothing to do with the group, and may not look at everything. */
    public void toSeeGroup(String group) {
        if (!mayLook() && groupRights(group) == 0) {
            throw refused("look at the group", group);
        }
    }

    /** Refuses who may not make, change or delete the topic. */
    public void toManageTopic(String topic) {
        if (!mayUseAll && !has(Right.MANAGE, topicRights(topic))) {
            throw refused("manage the topic", topic);
        }
    }

    /** Refuses who may not make, change or delete the group. */
    public void toManageGroup(String group) {
        if (!mayUseAll && !has(Right.MANAGE, groupRights(group))) {
            throw refused("manage the group", group);
        }
    }

    // ---- the whole server

    /** Refuses who did not say who he is. */
    public void toBeKnown() {
        if (!isKnown()) {
            throw unknown();
        }
    }

    /** @return whether he may look at everything */
    public boolean mayLook() {
        return role.includes(Role.READER);
    }

    /** Refuses who may not look at everything. */
    public void toLook() {
        to(Role.READER, "look at the whole server");
    }

    /** Refuses who may not change what is not a user. */
    public void toOperate() {
        to(Role.OPERATOR, "do this");
    }

    /** Refuses who may not change users and their rights. */
    public void toAdminister() {
        to(Role.ADMIN, "manage users");
    }

    private void to(Role needed, String deed) {
        if (!role.includes(needed)) {
            throw refused(deed + " (expected: the role " + needed.word() + ")", null);
        }
    }

    // ---- how

    private static boolean has(Right right, int rights) {
        return (rights & right.bit) != 0;
    }

    private int topicRights(String topic) {
        return rights(Grant.Kind.TOPIC, topic, topicRights);
    }

    private int groupRights(String group) {
        return rights(Grant.Kind.GROUP, group, groupRights);
    }

    private int rights(Grant.Kind kind, String thing, Map<String, Integer> remembered) {
        if (grants.isEmpty()) {
            return 0;
        }
        Integer known = remembered.get(thing);
        if (known != null) {
            return known;
        }
        boolean isOwn = kind == Grant.Kind.TOPIC && Names.isOwnTopic(thing);
        int rights = 0;
        for (Grant grant : grants) {
            boolean isMeant = !isOwn || grant.pattern().equals(thing); // 'all topics' are those of applications
            if (grant.kind() == kind && isMeant && grant.matches(thing)) {
                rights |= grant.bits();
            }
        }
        if (remembered.size() < REMEMBERED_MAX) {
            remembered.put(thing, rights);
        }
        return rights;
    }

    private RefusedException refused(String deed, @Nullable String thing) {
        return isKnown()
                ? new RefusedException(
                        Refusal.NOT_PERMITTED,
                        "the user '" + name + "' may not " + deed + (thing == null ? "" : " '" + thing + "'"))
                : unknown();
    }

    private static RefusedException unknown() {
        return new RefusedException(
                Refusal.UNAUTHENTICATED,
                "no login (expected: the name and secret of a user, since this server has users)");
    }

    @Override
    public String toString() {
        return this == OWNER ? "owner" : this == ANONYMOUS ? "anonymous" : isKnown() ? name : "stranger";
    }
}
