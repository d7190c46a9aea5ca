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
 * An authenticated caller and its permissions. The {@code require} methods throw if the permission is missing; a
 * successful check costs one map lookup and no allocation. A group's retry and dead-letter topics are covered by the
 * permissions on the group. Effectively immutable and thread-safe.
 */
public final class Principal {
    public static final Principal OWNER = new Principal("", 0, Role.ADMIN, List.of());

    public static final Principal ANONYMOUS = new Principal("", 0, Role.ADMIN, List.of());

    /** An unauthenticated client while authentication is required. Has no permissions. */
    public static final Principal STRANGER = new Principal("", 0, Role.APPLICATION, List.of());

    /** Permissions are cached for up to this many names, and computed on each call beyond that. */
    private static final int REMEMBERED_MAX = 4_096;

    private static final char IDENTITY_SEPARATOR = '/';

    private final String name;
    private final String identity;
    private final @Nullable TokenLogin token;
    private final Role role;
    private final boolean mayUseAll;
    private final List<Grant> grants;
    private final Map<String, Integer> topicRights;
    private final Map<String, Integer> groupRights;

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

    Principal with(TokenLogin login) {
        return new Principal(this, login);
    }

    @Nullable
    TokenLogin token() {
        return token;
    }

    boolean hasSameVersion(Principal other) {
        return topicRights == other.topicRights;
    }

    public String identity() {
        return identity;
    }

    public boolean hasIdentity(String stored) {
        return identity.equals(stored) || name.equals(stored);
    }

    static String nameOf(String identity) {
        int separator = identity.indexOf(IDENTITY_SEPARATOR);
        return separator < 0 ? identity : identity.substring(0, separator);
    }

    /** Returns the user name; empty for {@link #OWNER}, {@link #ANONYMOUS} and {@link #STRANGER}. */
    public String name() {
        return name;
    }

    public Role role() {
        return role;
    }

    /** Returns whether the caller is authenticated, or authentication is not required. */
    public boolean isKnown() {
        return this != STRANGER;
    }

    /** Returns whether the role allows sending to and receiving from every topic. */
    public boolean mayUseAll() {
        return mayUseAll;
    }


    public void toSend(String topic) {
        if (!maySend(topic)) {
            throw refused("send to the topic", topic);
        }
    }

    public boolean maySend(String topic) {
        return mayUseAll
                || (isKnown() && topic.equals(Names.TRACE_TOPIC)) // clients send traces there automatically
                || mayUse(Right.SEND, topic);
    }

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

    /** Requires permission to consume the topic as a member of the group. */
    public void toReceive(String topic, String group) {
        if (!mayUseAll) {
            toReceive(group);
            boolean isLook = group.equals(Names.TOOLS_GROUP) && mayLook();
            if (!isLook && !mayUse(Right.RECEIVE, topic)) {
                throw refused("receive from the topic", topic);
            }
        }
    }

    /** Returns whether the caller may read the topic without a consumer group. */
    public boolean mayReceiveAlone(String topic) {
        return mayUseAll || mayLook() || mayUse(Right.RECEIVE, topic);
    }

    /** Requires permission to be a member of the group. */
    public void toReceive(String group) {
        if (!mayReceive(group)) {
            throw refused("consume as a member of the group", group);
        }
    }

    public boolean mayReceive(String group) {
        return mayUseAll
                || (isKnown() && group.equals(Names.TOOLS_GROUP)) // used by clients that read without a group
                || has(Right.RECEIVE, groupRights(group));
    }

    /** Sending to a retry topic needs only the group's receive right, because some clients nack a message that way. */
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


    /** Requires any right on the topic, or the reader role. */
    public void toSeeTopic(String topic) {
        if (!mayLook() && !mayUse(Right.SEND, topic) && !mayUse(Right.RECEIVE, topic) && !mayUse(Right.MANAGE, topic)) {
            throw refused("view the topic", topic);
        }
    }

    /** Requires any right on the group, or the reader role. */
    public void toSeeGroup(String group) {
        if (!mayLook() && groupRights(group) == 0) {
            throw refused("view the group", group);
        }
    }

    /** Requires permission to create, update or delete the topic. */
    public void toManageTopic(String topic) {
        if (!mayUseAll && !has(Right.MANAGE, topicRights(topic))) {
            throw refused("manage the topic", topic);
        }
    }

    /** Requires permission to create, update or delete the group. */
    public void toManageGroup(String group) {
        if (!mayUseAll && !has(Right.MANAGE, groupRights(group))) {
            throw refused("manage the group", group);
        }
    }

    // ---- server-wide

    public void toBeKnown() {
        if (!isKnown()) {
            throw unknown();
        }
    }

    /** Returns whether the role allows reading everything. */
    public boolean mayLook() {
        return role.includes(Role.READER);
    }

    /** Requires the reader role. */
    public void toLook() {
        to(Role.READER, "view the whole server");
    }

    /** Requires the operator role, which may change everything except users. */
    public void toOperate() {
        to(Role.OPERATOR, "do this");
    }

    /** Requires the admin role, which may change users and their permissions. */
    public void toAdminister() {
        to(Role.ADMIN, "manage users");
    }

    private void to(Role needed, String deed) {
        if (!role.includes(needed)) {
            throw refused(deed + " (expected: the role " + needed.word() + ")", null);
        }
    }

    // ---- internals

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
            boolean isMeant = !isOwn || grant.pattern().equals(thing); // wildcards do not match internal topics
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
