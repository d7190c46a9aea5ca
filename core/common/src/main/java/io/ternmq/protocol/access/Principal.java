package io.ternmq.protocol.access;

import io.ternmq.admin.AclOperation;
import io.ternmq.admin.Grant;
import io.ternmq.admin.Quota;
import io.ternmq.admin.Right;
import io.ternmq.admin.Role;
import io.ternmq.admin.TokenView;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.state.StateId;
import io.ternmq.protocol.state.StateKey;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An authenticated caller and its permissions. The {@code require} methods throw if the permission is missing; a
 * successful check costs one map lookup and no allocation. A group's retry and dead-letter topics need the permission
 * on the group, and each message in them also {@linkplain #mayReadMessage that on its original topic}.
 * DENY rules win over grants, and a role wins over both.
 * Effectively immutable and thread-safe.
 */
public final class Principal {
    /**
     * The principal of the embedding application and of the server's internal clients. It has all permissions and is
     * never revoked.
     */
    public static final Principal OWNER = new Principal("", 0, Role.ADMIN, List.of());

    /**
     * Any network client while no login is required. May do everything until the server starts to require logins; see
     * {@link Authenticator#current}.
     */
    public static final Principal ANONYMOUS = new Principal("", 0, Role.ADMIN, List.of());

    /** An unauthenticated client while authentication is required. Has no permissions. */
    public static final Principal UNAUTHENTICATED = new Principal("", 0, Role.APPLICATION, List.of());

    /** Like {@link #UNAUTHENTICATED}, for a client whose secret has expired since it logged in. */
    public static final Principal SECRET_EXPIRED = new Principal("", 0, Role.APPLICATION, List.of());

    /** Like {@link #UNAUTHENTICATED}, for a client whose provider's token has expired since it logged in. */
    public static final Principal TOKEN_EXPIRED = new Principal("", 0, Role.APPLICATION, List.of());

    /** A client with the token from the file {@code http-token}. May do everything until that token is revoked. */
    public static final Principal SETUP_TOKEN = new Principal("", 0, Role.ADMIN, List.of());

    /** Permissions are cached for up to this many names, and computed on each call beyond that. */
    private static final int CACHED_MAX = 4_096;

    /** Separates the parts of an identity. Only a distinguished name can contain it, and is escaped. */
    private static final char IDENTITY_SEPARATOR = '/';

    private static final String PROVIDER_MARK = "/oidc/";

    /**
     * Stands for a subgroup's slash in an identity. No user's name has this character, whereas {@code %2F} in a
     * released identity is part of a group's name.
     */
    private static final char GROUP_SLASH = '\u001f';

    private static final String EVERY_NAME = "*";

    private final String name;
    private final String identity;
    private final @Nullable TokenLogin token;
    private final @Nullable Long secretChanges;
    private final @Nullable SessionLogin session;
    private final long expiresMs;
    private final boolean isOfProvider;
    private final Role role;
    private final boolean mayUseAll;
    private final List<Grant> grants;
    private final List<AccessRules> rules;
    private final List<StateKey<Quota>> quotaHolders;
    private final Denials denials;
    private final MqttRights mqttRights;
    private final Map<String, Integer> topicRights;
    private final Map<String, Integer> groupRights;

    /** The key and the expiry of the token that a principal logged in with. */
    public record TokenLogin(StateId key, long expiresMs) {}

    /**
     * An HTTP session.
     *
     * @param digest that of the credentials that it began with
     * @param expiresMs also tells it from its owner's other sessions
     */
    public record SessionLogin(String digest, long expiresMs) {}

    public Principal(String name, long createdMs, Role role, List<Grant> grants) {
        this(name, createdMs, role, new AccessRules(grants, List.of(), List.of()), AccessRules.NONE);
    }

    /** @param shared the rules for {@linkplain UserNames#EVERYONE every user} */
    public Principal(String name, long createdMs, Role role, AccessRules own, AccessRules shared) {
        this(
                name,
                name.isEmpty() ? "" : escape(name) + IDENTITY_SEPARATOR + createdMs,
                name,
                role,
                List.of(own, shared),
                List.of());
    }

    /** @param mqttUser what <code>${user}</code> stands for */
    private Principal(
            String name,
            String identity,
            String mqttUser,
            Role role,
            List<AccessRules> rules,
            List<StateKey<Quota>> quotaHolders) {
        this.quotaHolders = quotaHolders;
        this.name = name;
        this.identity = identity;
        this.isOfProvider = isProviderIdentity(identity);
        this.expiresMs = Long.MAX_VALUE;
        this.token = null;
        this.secretChanges = null;
        this.session = null;
        this.topicRights = new ConcurrentHashMap<>();
        this.groupRights = new ConcurrentHashMap<>();
        this.role = role;
        this.mayUseAll = role.includes(Role.OPERATOR);
        this.grants = rules.stream()
                .flatMap(each -> each.grants().stream())
                .distinct()
                .toList();
        this.rules = List.copyOf(rules);
        this.denials = new Denials(
                rules.stream().flatMap(each -> each.denials().stream()).toList());
        this.mqttRights = new MqttRights(mqttUser, grants);
    }

    private Principal(
            Principal user,
            @Nullable TokenLogin token,
            @Nullable Long secretChanges,
            @Nullable SessionLogin session,
            long expiresMs) {
        this.expiresMs = expiresMs;
        this.isOfProvider = user.isOfProvider;
        this.name = user.name;
        this.identity = user.identity;
        this.token = token;
        this.secretChanges = secretChanges;
        this.session = session;
        this.topicRights = user.topicRights;
        this.groupRights = user.groupRights;
        this.role = user.role;
        this.mayUseAll = user.mayUseAll;
        this.grants = user.grants;
        this.rules = user.rules;
        this.quotaHolders = user.quotaHolders;
        this.denials = user.denials;
        this.mqttRights = user.mqttRights;
    }

    /** Returns a principal for the same user that is valid only as long as the given token is valid. */
    public Principal with(TokenLogin login) {
        return new Principal(this, login, null, null, expiresMs);
    }

    /** Returns a principal for the same user that is valid only as long as the secret after that many changes. */
    public Principal withSecret(long changes) {
        return new Principal(this, null, changes, null, expiresMs);
    }

    /** Returns a principal for the same user that is valid only as long as the session. */
    public Principal withSession(SessionLogin login) {
        return new Principal(this, null, null, login, expiresMs);
    }

    /** Returns a principal for the same user of a provider that is valid only before the given time. */
    public Principal withExpiry(long timeMs) {
        return new Principal(this, null, null, session, timeMs);
    }

    /** Returns when the provider's token expires; {@link Long#MAX_VALUE} for any other login. */
    public long expiresMs() {
        return expiresMs;
    }

    /**
     * Returns a user of the identity provider, who has the rights of several stored users together.
     *
     * @param identity from {@link #providerIdentity}
     * @param quotaHolders the stored users whose quota may apply to it, in order of precedence
     */
    public static Principal ofProvider(String identity, Role role, List<AccessRules> rules, List<String> quotaHolders) {
        String name = nameOf(identity);
        String subject = unescape(subjectOf(name));
        // A grant for every user can contain ${user}, which must not have the same value for users of two issuers.
        boolean isBare = Issuer.ofUser(name) == Issuer.MAIN && Issuer.ofUser(subject) != Issuer.WORKLOAD;
        return new Principal(
                name,
                identity,
                isBare ? subject : name,
                role,
                rules,
                quotaHolders.stream().map(Quotas.ROWS::key).toList());
    }

    /** Returns the name of a provider's user without its issuer's prefix. */
    public static String subjectOf(String name) {
        return name.substring(issuerOf(name).userPrefix().length());
    }

    /** Returns the issuer in the name or the identity of a provider's user. */
    public static Issuer issuerOf(String identity) {
        return Objects.requireNonNull(Issuer.ofUser(identity), identity);
    }

    private static String escape(String name) {
        return name.replace("%", "%25").replace("/", "%2F");
    }

    private static String unescape(String text) {
        return text.replace("%2F", "/").replace("%25", "%");
    }

    /**
     * Returns a text such as {@code oidc:ada/oidc/shop/staff}. It holds the groups, so that any node can look up their
     * rights without the token.
     *
     * @param groups without control characters
     */
    public static String providerIdentity(Issuer issuer, String subject, List<String> groups) {
        return issuer.userPrefix()
                + escape(subject)
                + PROVIDER_MARK
                + groups.stream().map(group -> group.replace('/', GROUP_SLASH)).collect(Collectors.joining("/"));
    }

    public static boolean isProviderIdentity(String identity) {
        return Issuer.ofUser(identity) != null
                && identity.startsWith(PROVIDER_MARK, identity.indexOf(IDENTITY_SEPARATOR));
    }

    /** Returns the stored users of the groups in a {@link #providerIdentity}, such as {@code oidc-group:shop}. */
    public static List<String> groupUsersOf(String identity) {
        String groups = identity.substring(identity.indexOf(IDENTITY_SEPARATOR) + PROVIDER_MARK.length());
        String prefix = issuerOf(identity).groupPrefix();
        return groups.isEmpty()
                ? List.of()
                : Stream.of(groups.split("/", -1))
                        .map(group -> prefix + group.replace(GROUP_SLASH, '/'))
                        .toList();
    }

    public boolean isOfProvider() {
        return isOfProvider;
    }

    /** Returns null unless this principal logged in with a session cookie. */
    public @Nullable SessionLogin session() {
        return session;
    }

    /** Returns which of the user's secrets this principal logged in with; null for any other login. */
    public @Nullable Long secretChanges() {
        return secretChanges;
    }

    public @Nullable TokenLogin token() {
        return token;
    }

    /** Returns whether this is {@link #SETUP_TOKEN}, or a session that began with it. */
    public boolean isSetupToken() {
        return hasSameVersion(SETUP_TOKEN);
    }

    /** Returns the user's name, or {@link TokenView#SETUP_USER}; empty if the caller has presented no credential. */
    public String loginName() {
        return isSetupToken() ? TokenView.SETUP_USER : name;
    }

    /** Returns whether both were derived from the same version of an account. */
    @SuppressWarnings("ReferenceEquality") // the same instance is meant
    public boolean hasSameVersion(Principal other) {
        return topicRights == other.topicRights;
    }

    /**
     * Returns the text that identifies this user in stored state, such as a persistent session. A deleted user and a
     * later user of the same name have different identities. Empty if this principal is not a user.
     */
    public String identity() {
        return identity;
    }

    /** Returns whether the stored text is this user's {@link #identity()} or plain user name. */
    public boolean hasIdentity(String stored) {
        if (isOfProvider) { // its groups may have changed
            return isProviderIdentity(stored) && nameOf(stored).equals(name);
        }
        return identity.equals(stored) || name.equals(stored);
    }

    /** Returns the user name in an {@link #identity()}. */
    public static String nameOf(String identity) {
        int separator = identity.indexOf(IDENTITY_SEPARATOR);
        if (separator < 0) {
            return identity;
        }
        String name = identity.substring(0, separator);
        return isProviderIdentity(identity) ? name : unescape(name);
    }

    /** Returns the user name; empty for {@link #OWNER}, {@link #ANONYMOUS} and {@link #UNAUTHENTICATED}. */
    public String name() {
        return name;
    }

    public Role role() {
        return role;
    }

    public List<Grant> grants() {
        return grants;
    }

    /** The first of these quotas that is set applies. Empty if only the user's own can. */
    List<StateKey<Quota>> quotaHolders() {
        return quotaHolders;
    }

    /** Returns whether the name is the user's own, or one whose quota it may share. */
    public boolean mayViewQuota(String holder) {
        return name.equals(holder)
                || quotaHolders.stream().anyMatch(key -> key.name(0).equals(holder));
    }

    /** Returns whether the caller is authenticated, or authentication is not required. */
    public boolean isAuthenticated() {
        return this != UNAUTHENTICATED && this != SECRET_EXPIRED && this != TOKEN_EXPIRED;
    }

    /** Returns whether the role allows sending to and receiving from every topic. */
    public boolean mayUseAll() {
        return mayUseAll;
    }

    // ---- messages

    public void requireSend(String topic) {
        if (!maySend(topic)) {
            throw denied("send to the topic", topic);
        }
    }

    public boolean maySend(String topic) {
        return mayUseAll
                || (isAuthenticated()
                        && topic.equals(Names.TRACE_TOPIC) // clients send traces automatically
                        && !denials.denies(Grant.Kind.TOPIC, topic, AclOperation.WRITE))
                || mayUse(Right.SEND, topic);
    }

    /** Rejects a send that would create its topic against a DENY rule. */
    public void requireAutoCreate(String topic) {
        if (!mayUseAll && !Names.isGroupTopic(topic) && denials.denies(Grant.Kind.TOPIC, topic, AclOperation.CREATE)) {
            throw denied("create the topic", topic);
        }
    }

    /** Returns whether the role or any grant allows sending. */
    public boolean maySendAnywhere() {
        if (mayUseAll) {
            return true;
        }
        for (int i = 0; i < grants.size(); i++) {
            if (grants.get(i).kind() == Grant.Kind.TOPIC
                    && grants.get(i).rights().contains(Right.SEND)
                    && !denials.denies(Grant.Kind.TOPIC, grants.get(i).pattern(), AclOperation.WRITE)) {
                return true;
            }
        }
        return false;
    }

    /** @param id a Kafka producer's {@code transactional.id}, exactly as the client has sent it */
    public boolean mayUseTransactionalId(String id) {
        return mayUseAll || has(Right.SEND, rights(Grant.Kind.TRANSACTION, id));
    }

    public boolean mayViewTransactionalId(String id) {
        return mayRead() || rights(Grant.Kind.TRANSACTION, id) != 0;
    }

    /** Requires permission to consume the topic as a member of the group. */
    public void requireReceive(String topic, String group) {
        if (!mayUseAll) {
            requireReceive(group);
            boolean isAdminRead = group.equals(Names.TOOLS_GROUP) && mayRead();
            if (!isAdminRead && !mayUse(Right.RECEIVE, topic)) {
                throw denied("receive from the topic", topic);
            }
        }
    }

    /** Returns whether the caller may consume the topic as a member of the group. */
    public boolean mayReceive(String topic, String group) {
        return mayUseAll || (mayReceive(group) && mayUse(Right.RECEIVE, topic));
    }

    /** Returns whether the caller may read the topic without a consumer group. */
    public boolean mayReceiveWithoutGroup(String topic) {
        return mayUseAll || mayRead() || mayUse(Right.RECEIVE, topic);
    }

    /** Requires permission to be a member of the group. */
    public void requireReceive(String group) {
        if (!mayReceive(group)) {
            throw denied("consume as a member of the group", group);
        }
    }

    public boolean mayReceive(String group) {
        return mayUseAll
                || (isAuthenticated() && group.equals(Names.TOOLS_GROUP)) // used by clients that read without a group
                || has(Right.RECEIVE, groupRights(group));
    }

    /**
     * Returns whether the caller may see a stored message. A retry or dead letter is protected like its original.
     *
     * @param topic the topic that holds the message
     * @param property looks up the message's properties
     */
    public boolean mayReadMessage(String topic, Function<String, @Nullable String> property) {
        return mayRead()
                || (mayUse(Right.RECEIVE, topic)
                        && (!Names.isGroupTopic(topic) || mayReceiveOriginal(topic, property)));
    }

    /** Returns whether the caller may nack a message by sending it to the retry topic, as RocketMQ's clients can. */
    public boolean maySendBack(String retryTopic, Function<String, @Nullable String> property) {
        return maySend(retryTopic)
                || (mayUse(Right.RECEIVE, retryTopic)
                        && property.apply(PropertyNames.RETRY_TOPIC) != null
                        && mayReceiveOriginal(retryTopic, property));
    }

    /** Like {@link #requireSend}, but admits a consumer to its retry topic, where {@link #maySendBack} decides. */
    public void requireSendOrSendBack(String topic) {
        if (!maySend(topic) && !(Names.isRetryTopic(topic) && mayUse(Right.RECEIVE, topic))) {
            requireSend(topic);
        }
    }

    private boolean mayReceiveOriginal(String groupTopic, Function<String, @Nullable String> property) {
        String source = Objects.requireNonNullElse(property.apply(PropertyNames.RETRY_TOPIC), groupTopic);
        String origin = Names.isGroupTopic(source)
                ? Objects.requireNonNullElse(property.apply(PropertyNames.DEAD_LETTER_ORIGIN_TOPIC), source)
                : source;
        if (!Names.isGroupTopic(origin)) {
            return mayUse(Right.RECEIVE, origin);
        }
        return mayReceiveEveryTopic() || isNamedMemberOf(Names.groupOf(origin)); // the original topic is unknown
    }

    /**
     * Returns whether nothing but a grant on the group {@code *} admits the caller to the group, which may therefore be
     * another team's. A guest must not affect the group's messages of topics that it may not receive.
     */
    public boolean isGuestOf(String group) {
        return !mayRead() && !group.equals(Names.TOOLS_GROUP) && !mayReceiveEveryTopic() && !isNamedMemberOf(group);
    }

    /** Requires more than a grant on the group {@code *}, for an action that affects all of a group's topics. */
    public void requireNoGuestOf(String group) {
        if (isGuestOf(group)) {
            throw denied(
                    "do this in the group '" + group + "' (expected: a grant to receive that names the group)", null);
        }
    }

    /** Requires the right to receive one of the topics that a group consumes, unless there are none. */
    public void requireSharedTopic(String group, List<String> topics) {
        if (!topics.isEmpty() && topics.stream().noneMatch(this::mayReceiveWithoutGroup)) {
            throw denied(
                    "consume as a member of the group '" + group
                            + "', which consumes other topics (expected: the right to receive from one of them, or a grant that names the group)",
                    null);
        }
    }

    private boolean isNamedMemberOf(String group) {
        return has(Right.RECEIVE, groupRights(group))
                && grantsOn(Grant.Kind.GROUP, group)
                        .anyMatch(grant -> grant.rights().contains(Right.RECEIVE)
                                && !grant.pattern().equals(EVERY_NAME));
    }

    /**
     * Returns whether the caller may receive from a topic to which the requester may send. A reply does not name its
     * request's topic, so no more can be checked.
     */
    public boolean mayReplyTo(Principal requester) {
        if (mayUseAll) {
            return requester.maySendAnywhere();
        }
        return topicGrants(Right.RECEIVE)
                .anyMatch(own -> requester.mayUseAll
                        ? !denials.denies(Grant.Kind.TOPIC, own.pattern(), AclOperation.READ)
                        : requester.topicGrants(Right.SEND).anyMatch(sent -> sharesTopic(own, requester, sent)));
    }

    private boolean sharesTopic(Grant own, Principal requester, Grant sent) {
        String narrower = own.matches(sent.pattern()) ? sent.pattern() : own.pattern();
        return own.overlaps(sent)
                && !denials.denies(Grant.Kind.TOPIC, narrower, AclOperation.READ)
                && !requester.denials.denies(Grant.Kind.TOPIC, narrower, AclOperation.WRITE);
    }

    private Stream<Grant> topicGrants(Right right) {
        return grants.stream()
                .filter(grant ->
                        grant.kind() == Grant.Kind.TOPIC && grant.rights().contains(right));
    }

    private boolean mayReceiveEveryTopic() {
        return has(Right.RECEIVE, topicRights(EVERY_NAME)) && !denials.deniesSome(Grant.Kind.TOPIC, AclOperation.READ);
    }

    private boolean mayUse(Right right, String topic) {
        if (!Names.isGroupTopic(topic)) {
            return has(right, topicRights(topic));
        }
        return has(Right.RECEIVE, groupRights(Names.groupOf(topic)))
                && (right == Right.RECEIVE
                        || (right == Right.SEND
                                && Names.isRetryTopic(topic)
                                && mayReceiveEveryTopic()
                                && !denials.deniesSome(Grant.Kind.TOPIC, AclOperation.WRITE)));
    }

    // ---- MQTT: needs a grant on either the broker topic or an MQTT topic filter

    /** Requires permission to publish to an MQTT topic name that maps to the given broker topic. */
    public void requirePublish(String topic, String mqttName, String clientId) {
        if (!mayPublish(topic, mqttName, clientId)) {
            throw denied("send to the topic '" + topic + "' or publish to", mqttName);
        }
    }

    public boolean mayPublish(String topic, String mqttName, String clientId) {
        return maySend(topic)
                || (hasMqttRight(Right.SEND, mqttName, clientId) && isOpenToMqtt(topic, AclOperation.WRITE));
    }

    /**
     * Returns whether an MQTT client may receive a message of the broker topic.
     *
     * @param mqttName the message's MQTT topic name, or a topic filter; for a filter, every matching name must be
     *     permitted
     */
    public boolean mayReceivePublished(String topic, String mqttName, String clientId) {
        return mayReadMessage(topic, property -> null)
                || (hasMqttRight(Right.RECEIVE, mqttName, clientId) && isOpenToMqtt(topic, AclOperation.READ));
    }

    /** @param group the group of a shared subscription; null for other subscriptions */
    public boolean mayReceivePublished(String topic, String mqttName, String clientId, @Nullable String group) {
        return (group == null || mayReceive(group)) && mayReceivePublished(topic, mqttName, clientId);
    }

    /**
     * Returns whether an MQTT client may subscribe to a filter. It gets only those messages that it may receive.
     *
     * @param topic the broker topic of the filter; null if the filter begins with a wildcard
     */
    public boolean maySubscribe(@Nullable String topic, String filter, String clientId) {
        return topic == null ? isAuthenticated() : mayReceiveWithoutGroup(topic) || mayReceiveSome(filter, clientId);
    }

    /** Returns whether a grant on an MQTT topic filter covers the name. Ignores the role and all other grants. */
    public boolean hasMqttRight(Right right, String mqttName, String clientId) {
        return mqttRights.covers(right, mqttName, clientId);
    }

    /** Returns whether an MQTT grant permits receiving from at least one topic name that matches the filter. */
    public boolean mayReceiveSome(String filter, String clientId) {
        return mqttRights.overlaps(Right.RECEIVE, filter, clientId);
    }

    /**
     * Returns names, and prefixes with a wildcard, that include all topics from which an MQTT client may receive.
     * They can include {@link #deniedTopics} too.
     *
     * @param commonTopics those that can have messages of any MQTT topic name
     */
    public List<String> mqttReceivableTopics(Set<String> commonTopics) {
        if (mayRead()) {
            return List.of(EVERY_NAME);
        }
        List<String> byFilter = mqttRights.receivedTopics().toList();
        Stream<String> byTopic = grants.stream()
                .filter(grant ->
                        grant.kind() == Grant.Kind.TOPIC && grant.rights().contains(Right.RECEIVE))
                .map(Grant::pattern);
        return Stream.of(byTopic, byFilter.stream(), commonTopics.stream().filter(topic -> !byFilter.isEmpty()))
                .flatMap(Function.identity())
                .toList();
    }

    /** Returns the names, and the prefixes with a wildcard, from which DENY rules keep the caller from receiving. */
    public List<String> deniedTopics() {
        return mayRead() ? List.of() : denials.patterns(Grant.Kind.TOPIC, AclOperation.READ);
    }

    private boolean isOpenToMqtt(String topic, AclOperation operation) {
        return isOrdinary(topic) && !denials.denies(Grant.Kind.TOPIC, topic, operation);
    }

    private static boolean isOrdinary(String topic) {
        return !Names.isInternalTopic(topic) && !Names.isGroupTopic(topic);
    }

    // ---- topics and groups

    /** Requires any right on the topic, or the reader role. */
    public void requireViewTopic(String topic) {
        if (!mayViewTopic(topic)) {
            throw denied("view the topic", topic);
        }
    }

    public boolean mayViewTopic(String topic) {
        return mayRead()
                || mayUse(Right.SEND, topic)
                || mayUse(Right.RECEIVE, topic)
                || mayUse(Right.MANAGE, topic)
                || mayUse(Right.CREATE, topic)
                || mayUse(Right.VIEW, topic);
    }

    /** Requires permission to read the topic's messages without consuming them. */
    public void requireBrowse(String topic) {
        if (!mayReceiveWithoutGroup(topic)) {
            throw denied("read the messages of the topic", topic);
        }
    }

    /**
     * Requires any grant on a topic or group, or the reader role. The listing code must still filter its result down to the entries that
     * this principal may view.
     */
    public void requireList() {
        if (grants.stream().noneMatch(grant -> grant.kind() == Grant.Kind.TOPIC || grant.kind() == Grant.Kind.GROUP)) {
            requireRead();
        }
    }

    /** Requires any right on the group, or the reader role. */
    public void requireViewGroup(String group) {
        if (!mayViewGroup(group)) {
            throw denied("view the group", group);
        }
    }

    public boolean mayViewGroup(String group) {
        return mayRead() || groupRights(group) != 0;
    }

    /** Requires permission to create, update or delete the topic. */
    public void requireManageTopic(String topic) {
        if (!mayManageTopic(topic)) {
            throw denied("manage the topic", topic);
        }
    }

    public boolean mayManageTopic(String topic) {
        return mayUseAll || has(Right.MANAGE, topicRights(topic));
    }

    /** Requires permission to delete the topic or its messages. */
    public void requireDeleteTopic(String topic) {
        if (!mayDeleteTopic(topic)) {
            requireManageTopic(topic);
        }
    }

    public boolean mayDeleteTopic(String topic) {
        return mayManageTopic(topic) || isAllowedToDelete(Grant.Kind.TOPIC, topic);
    }

    /** Requires permission to delete the group or its offsets. */
    public void requireDeleteGroup(String group) {
        if (!mayDeleteGroup(group)) {
            requireManageGroup(group);
        }
    }

    public boolean mayDeleteGroup(String group) {
        return mayManageGroup(group) || isAllowedToDelete(Grant.Kind.GROUP, group);
    }

    public void requireCreateTopic(String topic) {
        if (!has(Right.CREATE, topicRights(topic))) {
            requireManageTopic(topic);
        }
    }

    public boolean mayCreateTopic(String topic) {
        return mayManageTopic(topic) || has(Right.CREATE, topicRights(topic));
    }

    /** Requires permission to create, update or delete the group. */
    public boolean mayManageGroup(String group) {
        return mayUseAll || has(Right.MANAGE, groupRights(group));
    }

    public void requireManageGroup(String group) {
        if (!mayManageGroup(group)) {
            throw denied("manage the group", group);
        }
    }

    // ---- Kafka: a grant that was made from ACLs implies no more than they do

    public boolean mayAutoCreateInKafka(String topic) {
        return maySend(topic)
                && (mayCreateTopic(topic)
                        || allows(
                                Grant.Kind.TOPIC,
                                topic,
                                AclOperation.CREATE,
                                (source, grant) -> grant.rights().contains(Right.SEND)
                                        && source.implies(grant, AclOperation.CREATE)));
    }

    public boolean mayDescribeConfigs(Grant.Kind kind, String resource) {
        if (kind == Grant.Kind.TOPIC && !isOrdinary(resource)) {
            return mayViewTopic(resource);
        }
        return mayRead()
                || allows(
                        kind,
                        resource,
                        AclOperation.DESCRIBE_CONFIGS,
                        (source, grant) -> source.implies(grant, AclOperation.DESCRIBE_CONFIGS));
    }

    private Stream<Grant> grantsOn(Grant.Kind kind, String resource) {
        return grants.stream().filter(grant -> grant.kind() == kind && grant.matches(resource));
    }

    private boolean isAllowedToDelete(Grant.Kind kind, String resource) {
        return allows(
                kind,
                resource,
                AclOperation.DELETE,
                (source, grant) -> (kind == Grant.Kind.GROUP
                                || isOrdinary(resource)
                                || grant.pattern().equals(resource))
                        && (grant.rights().contains(Right.MANAGE)
                                || source.hasAcl(grant.resource(), AclOperation.DELETE)));
    }

    /** Returns whether the operation is not denied, and a grant on the resource passes the test. */
    private boolean allows(
            Grant.Kind kind, String resource, AclOperation operation, BiPredicate<AccessRules, Grant> test) {
        return !denials.denies(kind, resource, operation)
                && rules.stream()
                        .anyMatch(source -> source.grants().stream()
                                .anyMatch(grant ->
                                        grant.kind() == kind && grant.matches(resource) && test.test(source, grant)));
    }

    /** Returns whether the caller has the ACL {@code DESCRIBE} on the cluster. */
    public boolean mayDescribeCluster() {
        return !denials.deniesOnCluster(AclOperation.DESCRIBE)
                && rules.stream().anyMatch(source -> source.hasAcl(null, AclOperation.DESCRIBE));
    }

    // ---- server-wide

    public void requireAuthenticated() {
        if (!isAuthenticated()) {
            throw unauthenticated();
        }
    }

    /** Returns whether the role allows reading everything. */
    public boolean mayRead() {
        return role.includes(Role.READER);
    }

    /** Returns whether the caller may see the metrics, which name every topic and group but hold no messages. */
    public boolean mayMonitor() {
        return mayRead() || mayDescribeCluster() || (mayViewEvery(Grant.Kind.TOPIC) && mayViewEvery(Grant.Kind.GROUP));
    }

    private boolean mayViewEvery(Grant.Kind kind) {
        return rights(kind, EVERY_NAME) != 0 && !denials.deniesSome(kind, AclOperation.DESCRIBE);
    }

    public void requireMonitor() {
        if (!mayMonitor()) {
            throw denied(
                    "view the whole server (expected: the role reader, or grants on the topic * and the group *)",
                    null);
        }
    }

    /** Requires the reader role. */
    public void requireRead() {
        requireRole(Role.READER, "view the whole server");
    }

    /** Requires the operator role, which may change everything except users. */
    public void requireOperator() {
        requireRole(Role.OPERATOR, "do this");
    }

    /** Requires the admin role, which may change users and their permissions. */
    public void requireAdmin() {
        requireAdmin("manage users");
    }

    /** @param action what the caller tries to do, for the rejection */
    public void requireAdmin(String action) {
        requireRole(Role.ADMIN, action);
    }

    private void requireRole(Role required, String action) {
        if (!role.includes(required)) {
            throw denied(action + " (expected: the role " + required.label() + ")", null);
        }
    }

    // ---- internals

    private static boolean has(Right right, int rights) {
        return (rights & right.bit()) != 0;
    }

    private int topicRights(String topic) {
        return rights(Grant.Kind.TOPIC, topic, topicRights);
    }

    private int groupRights(String group) {
        return rights(Grant.Kind.GROUP, group, groupRights);
    }

    private int rights(Grant.Kind kind, String resource, Map<String, Integer> cache) {
        if (grants.isEmpty()) {
            return 0;
        }
        Integer cached = cache.get(resource);
        if (cached != null) {
            return cached;
        }
        int rights = rights(kind, resource);
        if (cache.size() < CACHED_MAX) {
            cache.put(resource, rights);
        }
        return rights;
    }

    private int rights(Grant.Kind kind, String resource) {
        boolean isInternal = kind == Grant.Kind.TOPIC && Names.isInternalTopic(resource);
        int rights = 0;
        for (Grant grant : grants) {
            boolean applies = !isInternal || grant.pattern().equals(resource); // wildcards do not match internal topics
            if (grant.kind() == kind && applies && grant.matches(resource)) {
                rights |= grant.bits();
            }
        }
        return denials.restrict(kind, resource, rights);
    }

    private RejectedException denied(String action, @Nullable String resource) {
        return isAuthenticated()
                ? new RejectedException(
                        ErrorCode.NOT_PERMITTED,
                        "the user '" + name + "' may not " + action + (resource == null ? "" : " '" + resource + "'"))
                : unauthenticated();
    }

    private RejectedException unauthenticated() {
        if (this == TOKEN_EXPIRED) { // the Java client knows the first two words
            return new RejectedException(
                    ErrorCode.UNAUTHENTICATED, "token: expired during the request (expected: a new one)");
        }
        return new RejectedException(
                ErrorCode.UNAUTHENTICATED,
                this == SECRET_EXPIRED
                        ? "the secret of this login has expired (expected: the user's new secret)"
                        : "no login (expected: the name and secret of a user, since this server has users)");
    }

    @Override
    public String toString() {
        return this == OWNER ? "owner" : this == ANONYMOUS ? "anonymous" : isAuthenticated() ? loginName() : "stranger";
    }
}
