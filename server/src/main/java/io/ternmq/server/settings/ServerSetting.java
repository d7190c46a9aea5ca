package io.ternmq.server.settings;

import io.ternmq.admin.common.TemporaryGroups;
import io.ternmq.backup.BackupSettings;
import io.ternmq.cli.text.Quantity;
import io.ternmq.cli.text.ValueType;
import io.ternmq.cluster.config.NodeTlsMode;
import io.ternmq.http.auth.TrustedProxies;
import io.ternmq.log.DataFormat;
import io.ternmq.node.ShardRouter;
import io.ternmq.protocol.access.AccessMode;
import io.ternmq.protocol.limit.MemoryBudget;
import io.ternmq.protocol.mqtt.TopicFilter;
import io.ternmq.protocol.remoting.HostPort;
import io.ternmq.protocol.upgrade.FeatureLevel;
import io.ternmq.pubsub.TopicRules;
import io.ternmq.tls.ClientAuthentication;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * All server settings, each with its key, default, unit, range and description. {@code docs/reference/settings.md} and
 * {@code tern server --help} are generated from this list.
 */
public final class ServerSetting {

    private static final long KIB = 1L << 10;
    private static final long MIB = 1L << 20;
    private static final long GIB = 1L << 30;
    private static final long TIB = 1L << 40;
    private static final long SECOND_MS = 1_000;
    private static final long MINUTE_MS = 60 * SECOND_MS;
    private static final long HOUR_MS = 60 * MINUTE_MS;
    private static final long DAY_MS = 24 * HOUR_MS;
    static final long TEN_YEARS_MS = 3_650 * DAY_MS;

    /** Filled by {@link #define}, so the order of the declarations below is the order of the documentation. */
    private static final List<Setting<?>> ALL = new ArrayList<>();

    public static final Setting<String> DATA_DIR =
            define("data.dir", Text.path(), "data", "Directory for all persistent data. Created if it does not exist.");

    public static final Setting<String> DEFINITIONS = define(
            "data.definitions",
            Text.file().orEmpty(),
            "",
            "File of topics, groups and schedules, as exported by GET /api/v1/definitions. Imported "
                    + "at startup if the server has no topics and no groups yet.");

    public static final Setting<Integer> FEATURE_LEVEL = define(
            "feature.level",
            WholeNumber.of(FeatureLevel.OLDEST.number(), FeatureLevel.NEWEST.number()),
            Integer.toString(FeatureLevel.NEWEST.number()),
            "Feature level of a new server or cluster. Version 0.6 can open level 7, and 0.5 level 6. A lower "
                    + "number counts as 6. Existing data keeps its level, or gets level 6, until 'tern upgrade finalize'.");

    public static final Setting<String> STORE_URL = define(
            "store.url",
            Text.matching("jdbc:\\w+:.+", "a JDBC URL").orEmpty(),
            "",
            "Serves the queue in this database over HTTP, instead of a queue in data.dir. Other protocols are off.");

    public static final Setting<String> STORE_SETTINGS = define(
            "store.settings",
            Text.matching("|[^=,]+=[^,]*(,[^=,]+=[^,]*)*", "name=value pairs, separated by commas, or empty"),
            "",
            "Settings of the queue in store.url, such as prefix=shop_,retention.time=72h.");

    public static final Setting<String> HOST = define(
            "server.host",
            Text.host(),
            "127.0.0.1",
            "Address to listen on; 0.0.0.0 listens on all addresses of the machine.");

    public static final Setting<String> ADVERTISE = define(
            "server.advertise",
            Text.host().orEmpty(),
            "",
            "Host name or address advertised to clients. If empty: the listen address or, when "
                    + "listening on all addresses, the machine's first non-loopback address.");

    public static final Setting<Integer> SHARDS = define(
            "server.shards",
            WholeNumber.of(1, ShardRouter.SHARDS_MAX),
            "1",
            "Number of shards of a new server without a cluster; more shards use more cores. Each has its own log and "
                    + "appears to clients as one broker, with ports 10 above the previous shard's. An existing data "
                    + "directory keeps its shards; 'tern cluster add-shard' adds one.");

    public static final Setting<Integer> NAME_SERVER_PORT = define(
            "nameserver.port",
            WholeNumber.port().orZeroFor("the same as broker.port"),
            "9876",
            "Name server port, which clients are configured with. Both this port and broker.port "
                    + "serve name server and broker requests.");

    public static final Setting<Integer> BROKER_PORT = define(
            "broker.port",
            WholeNumber.port().orZeroFor("any free port"),
            "10911",
            "Broker port, advertised to clients in routes. The server also listens on this port minus"
                    + " 2 (the VIP channel), which older clients and admin tools use.");

    public static final Setting<Boolean> GRPC_ENABLED =
            define("grpc.enabled", new YesNo(), "true", "Whether to serve RocketMQ 5 gRPC clients.");

    public static final Setting<Integer> GRPC_PORT = define(
            "grpc.port",
            WholeNumber.of(1, 65_535).orZeroFor("any free port"),
            "8081",
            "Port for gRPC clients; accepts both TLS and plaintext. --port P sets it to P - 1.");

    public static final Setting<String> GRPC_CERTIFICATE =
            define("grpc.tls-certificate", Text.file().orEmpty(), "", "Overrides tls.certificate for gRPC clients.");

    public static final Setting<String> GRPC_KEY =
            define("grpc.tls-key", Text.file().orEmpty(), "", "File with the private key of grpc.tls-certificate.");

    public static final Setting<AccessMode> ACCESS = define(
            "access",
            new OneOf<>(AccessMode.class),
            "auto",
            "When clients must log in. auto: if other machines can reach the server, or a user exists. required: "
                    + "always. off: never, so whoever can reach the server is its administrator.");

    public static final Setting<String> ACCESS_FIRST_ADMIN_FILE = define(
            "access.first-admin-file",
            Text.file().orEmpty(),
            "",
            "File with the lines user=NAME and secret=SECRET. A server that requires logins and has no users creates "
                    + "this administrator. If empty: the user admin, with a new secret in admin.credentials in data.dir.");

    public static final Setting<String> ACCESS_RECOVERY_FILE = define(
            "access.recovery-file",
            Text.file().orEmpty(),
            "",
            "File with the lines user=NAME and secret=SECRET. At its start, the server makes this user an enabled "
                    + "administrator with this secret. Use it after losing the last administrator's secret.");

    public static final Setting<String> ACCESS_KEY_FILE = define(
            "access.key-file",
            Text.file().orEmpty(),
            "",
            "File with the key that encrypts user secrets; created with the first secret. All nodes of "
                    + "a cluster need the same key. If empty: access.key in data.dir.");

    public static final Setting<Long> AUDIT_RETENTION_TIME = define(
            "audit.retention-time",
            Quantity.time(SECOND_MS, TEN_YEARS_MS),
            "90d",
            "How long audit entries are kept. If other messages are kept longer, the entries expire with them.");

    public static final Setting<Long> AUDIT_RETENTION_SIZE = define(
            "audit.retention-size",
            Quantity.bytes(MIB, TIB),
            "256MiB",
            "Maximum size of the audit entries that each shard keeps; beyond it, the oldest are deleted.");

    public static final Setting<String> OIDC_ISSUER = define(
            "oidc.issuer",
            Text.matching("(https?://\\S+)?", "the provider's https address, or empty"),
            "",
            "Address of an OpenID Connect provider whose tokens the server accepts. Requires oidc.audience.");

    public static final Setting<String> OIDC_ISSUER_ALIASES = define(
            "oidc.issuer-aliases",
            Text.words("values").orEmpty(),
            "",
            "Other values of the claim iss in the tokens of oidc.issuer, as Entra ID and Google have.");

    public static final Setting<String> OIDC_AUDIENCE = define(
            "oidc.audience",
            Text.words("names").orEmpty(),
            "",
            "The values of which the claim aud of a token must contain one.");

    public static final Setting<String> OIDC_USER_CLAIM = define(
            "oidc.user-claim",
            Text.words("names of claims"),
            "sub",
            "The claim that names a user, in the audit log too. Users must not be able to choose its value. "
                    + "A token without it is named CLAIM:VALUE after the next of these claims that it has.");

    public static final Setting<String> OIDC_GROUPS_CLAIM = define(
            "oidc.groups-claim",
            Text.words("names of claims"),
            "groups",
            "The claims that list a user's groups. A name can be a path, such as realm_access.roles.");

    public static final Setting<String> OIDC_REQUIRED_CLAIMS = define(
            "oidc.required-claims",
            Text.pairs().orEmpty(),
            "",
            "Claims that every token of oidc.issuer must have, such as email_verified=true.");

    public static final Setting<String> OIDC_CLIENT_ID = define(
            "oidc.client-id",
            Text.matching("\\S*", "a name without spaces, or empty"),
            "",
            "The provider's client for the console and 'tern login'. If empty: the first of oidc.audience.");

    public static final Setting<String> OIDC_CLIENT_SECRET_FILE = define(
            "oidc.client-secret-file",
            Text.file().orEmpty(),
            "",
            "File with the secret of oidc.client-id. If empty: the client is public.");

    public static final Setting<String> OIDC_SCOPE = define(
            "oidc.scope",
            Text.matching("[ -~]+", "scopes, separated by spaces"),
            "openid profile",
            "The scopes that the console and 'tern login' ask for. With Cognito, the default is openid.");

    public static final Setting<String> OIDC_PARAMETERS = define(
            "oidc.parameters",
            Text.pairs().orEmpty(),
            "",
            "Further parameters with which the console and 'tern login' begin a sign-in, such as Auth0's audience. "
                    + "Anyone can read them.");

    public static final Setting<Long> OIDC_SESSION_TIME = define(
            "oidc.session-time",
            Quantity.time(300 * SECOND_MS, TEN_YEARS_MS),
            "8h",
            "Time after which the console asks the provider for a user's groups again, by a new sign-in.");

    public static final Setting<String> OIDC_TRUST = define(
            "oidc.trust",
            Text.file().orEmpty(),
            "",
            "PEM file with the CA certificates of the provider. If empty: those of the JVM.");

    public static final Setting<String> OIDC_WORKLOAD_ISSUER = define(
            "oidc.workload.issuer",
            Text.matching("(https?://\\S+)?", "the issuer's https address, or empty"),
            "",
            "A second issuer of tokens, such as a Kubernetes cluster, whose users are named oidc-workload:SUBJECT. "
                    + "Requires oidc.workload.audience.");

    public static final Setting<String> OIDC_WORKLOAD_AUDIENCE = define(
            "oidc.workload.audience",
            Text.words("names").orEmpty(),
            "",
            "The values of which the claim aud of a workload's token must contain one.");

    public static final Setting<String> OIDC_WORKLOAD_GROUPS_CLAIM = define(
            "oidc.workload.groups-claim",
            Text.words("names of claims"),
            "kubernetes.io.namespace",
            "The claims that list a workload's groups.");

    public static final Setting<String> OIDC_WORKLOAD_KEYS_URL = define(
            "oidc.workload.keys-url",
            Text.matching("(https?://\\S+)?", "an https address, or empty"),
            "",
            "Address of the keys of oidc.workload.issuer. If empty: the one that the issuer's metadata names.");

    public static final Setting<String> OIDC_WORKLOAD_TOKEN_FILE = define(
            "oidc.workload.token-file",
            Text.file().orEmpty(),
            "",
            "File with a token that the server presents to get those keys. It is read again for every request.");

    public static final Setting<String> OIDC_WORKLOAD_TRUST = define(
            "oidc.workload.trust",
            Text.file().orEmpty(),
            "",
            "PEM file with the CA certificates of oidc.workload.issuer. If empty: those of the JVM.");

    public static final Setting<String> TLS_CERTIFICATE = define(
            "tls.certificate",
            Text.file().orEmpty(),
            "",
            "PEM file with the server's TLS certificate, followed by its chain. Reloaded when it "
                    + "changes. If empty: a self-signed certificate is generated on each start.");

    public static final Setting<String> TLS_KEY =
            define("tls.key", Text.file().orEmpty(), "", "File with the private key of tls.certificate.");

    public static final Setting<String> TLS_KEY_PASSWORD_FILE = define(
            "tls.key-password-file",
            Text.file().orEmpty(),
            "",
            "File with the passwords of tls.key, grpc.tls-key and cluster.tls-key, if they are encrypted, one on each line.");

    public static final Setting<Boolean> TLS_REQUIRED = define(
            "tls.required",
            new YesNo(),
            "false",
            "Whether TLS is required for the clients of every protocol, except HTTP clients on this machine. "
                    + "Otherwise both TLS and plaintext are accepted. Unless set, true if tls.client-authorities is set.");

    public static final Setting<String> TLS_CLIENT_AUTHORITIES = define(
            "tls.client-authorities",
            Text.file().orEmpty(),
            "",
            "PEM file with the CA certificates for client certificates. If set, TLS clients must "
                    + "present a certificate (mutual TLS), unless tls.*-client-auth exempts their listener. Requires tls.certificate.");

    public static final Setting<String> TLS_PRINCIPAL_MAPPING_RULES = define(
            "tls.principal-mapping-rules",
            Text.matching("\\P{Cc}*", "rules on one line, or empty"),
            "",
            "Rules that turn the subject of a client certificate into a user name, as Kafka's ssl.principal.mapping.rules. "
                    + "If empty, the user is the whole subject if such a user exists, and otherwise the common name.");

    public static final Setting<ClientAuthentication> TLS_REMOTING_CLIENT_AUTH = define(
            "tls.remoting-client-auth",
            new OneOf<>(ClientAuthentication.class),
            "required",
            "Whether remoting clients and tern need a certificate for TLS. Applies if tls.client-authorities is set.");

    public static final Setting<ClientAuthentication> TLS_GRPC_CLIENT_AUTH = define(
            "tls.grpc-client-auth",
            new OneOf<>(ClientAuthentication.class),
            "required",
            "Whether gRPC clients need a certificate for TLS. Applies if tls.client-authorities is set.");

    public static final Setting<ClientAuthentication> TLS_KAFKA_CLIENT_AUTH = define(
            "tls.kafka-client-auth",
            new OneOf<>(ClientAuthentication.class),
            "required",
            "Whether Kafka clients need a certificate for TLS. Applies if tls.client-authorities is set.");

    public static final Setting<ClientAuthentication> TLS_MQTT_CLIENT_AUTH = define(
            "tls.mqtt-client-auth",
            new OneOf<>(ClientAuthentication.class),
            "required",
            "Whether MQTT clients need a certificate for TLS. Applies if tls.client-authorities is set.");

    public static final Setting<ClientAuthentication> TLS_HTTP_CLIENT_AUTH = define(
            "tls.http-client-auth",
            new OneOf<>(ClientAuthentication.class),
            "required",
            "Whether HTTP and WebSocket clients need a certificate for TLS. Applies if tls.client-authorities is set.");

    public static final Setting<String> EXTERNAL_ADDRESS = define(
            "external.address",
            new Text(
                    text -> text.isEmpty()
                            || (text.matches("([\\w.-]+|\\[[\\p{XDigit}:.]+]):\\d+")
                                    && HostPort.parse(text).isPresent()),
                    "HOST:PORT, or empty"),
            "",
            "The one address of clients that cannot reach the nodes, such as a load balancer's. It must lead to "
                    + "external.port of any node. If empty, the external ports are closed.");

    public static final Setting<Integer> EXTERNAL_PORT = define(
            "external.port",
            WholeNumber.port().orZeroFor("broker.port plus 2"),
            "0",
            "Port that serves all shards to remoting and TernMQ clients, with external.address in its routes.");

    public static final Setting<Integer> EXTERNAL_GRPC_PORT = define(
            "external.grpc-port",
            WholeNumber.port().orZeroFor("broker.port plus 3"),
            "0",
            "Port that serves all shards to gRPC clients.");

    public static final Setting<Integer> EXTERNAL_KAFKA_PORT = define(
            "external.kafka-port",
            WholeNumber.port().orZeroFor("broker.port plus 5"),
            "0",
            "Port that serves all shards to Kafka clients, as one broker.");

    public static final Setting<String> EXTERNAL_KAFKA_ADDRESS = define(
            "external.kafka-address",
            EXTERNAL_ADDRESS.type(),
            "",
            "The address that leads to external.kafka-port. If empty: the host of external.address, with that port.");

    public static final Setting<Boolean> KAFKA_ENABLED =
            define("kafka.enabled", new YesNo(), "true", "Whether to serve Kafka clients.");

    public static final Setting<PortList> KAFKA_PORT = define(
            "kafka.port",
            PortList.single(),
            "9092?",
            "Port for Kafka clients; accepts both TLS and plaintext. With a trailing '?', the server starts "
                    + "without it if it is in use. --port P sets it to P - 5, with a '?'.");

    public static final Setting<Boolean> KAFKA_CERTIFICATE_LOGIN = define(
            "kafka.certificate-login",
            new YesNo(),
            "false",
            "Whether a Kafka client that uses no SASL logs in as the user that its certificate names. "
                    + "Applies if tls.client-authorities is set.");

    public static final Setting<Integer> KAFKA_PARTITIONS = define(
            "kafka.partitions",
            WholeNumber.of(1, 1_024),
            "1",
            "Partitions, in all shards together, of a topic that a Kafka client creates without naming a number.");

    public static final Setting<Long> KAFKA_MESSAGE_SIZE_MAX = define(
            "kafka.message-size-max",
            Quantity.bytes(4 * MIB, 16 * MIB),
            "4MiB",
            "Largest value of a record that a Kafka producer may send. A higher limit needs more memory.");

    public static final Setting<Long> KAFKA_OFFSETS_RETENTION = define(
            "kafka.offsets-retention",
            Quantity.time(SECOND_MS, TEN_YEARS_MS),
            "7d",
            "Time after which an unused group is deleted with its offsets, if only Kafka consumers have used it "
                    + "and it has no backlog.");

    public static final Setting<Long> KAFKA_INITIAL_REBALANCE_DELAY = define(
            "kafka.initial-rebalance-delay",
            Quantity.time(0, 300 * SECOND_MS),
            "0s",
            "Time that an empty classic group waits for a further member.");

    public static final Setting<Long> KAFKA_TRANSACTION_TIMEOUT_MAX = define(
            "kafka.transaction-timeout-max",
            Quantity.time(SECOND_MS, TEN_YEARS_MS),
            "1h",
            "Longest transaction.timeout.ms that a Kafka producer may set.");

    public static final Setting<Long> KAFKA_TRANSACTIONAL_ID_RETENTION = define(
            "kafka.transactional-id-retention",
            Quantity.time(SECOND_MS, TEN_YEARS_MS),
            "7d",
            "Time after which a Kafka producer's unused transactional.id expires.");

    public static final Setting<Boolean> HTTP_ENABLED = define(
            "http.enabled", new YesNo(), "true", "Whether to serve the REST API, metrics and health checks over HTTP.");

    public static final Setting<PortList> HTTP_PORTS = define(
            "http.port",
            PortList.type(),
            "8080?",
            "Ports for HTTP. --port P sets it to P - 3, or to a free port if that one is in use.");

    public static final Setting<String> HTTP_HOST_NAMES = define(
            "http.host-names",
            Text.matching("[\\w.,-]*", "comma-separated host names, or empty"),
            "",
            "Allowed values of the HTTP Host header, in addition to localhost, IP addresses and "
                    + "server.advertise. Other names are rejected to prevent DNS rebinding.");

    public static final Setting<Long> HTTP_SESSION_TIME = define(
            "http.session-time",
            Quantity.time(300 * SECOND_MS, TEN_YEARS_MS),
            "30d",
            "Time after which a console session ends. Shortening it also ends the sessions that would last longer.");

    public static final Setting<String> HTTP_TRUSTED_PROXIES = define(
            "http.trusted-proxies",
            new Text(TrustedProxies::isValid, "comma-separated IP addresses or CIDR ranges").orEmpty(),
            "",
            "Reverse proxies whose X-Forwarded-For, -Proto, -Host and -Prefix headers are trusted.");

    public static final Setting<Boolean> MQTT_ENABLED =
            define("mqtt.enabled", new YesNo(), "true", "Whether to serve MQTT 3.1, 3.1.1 and 5 clients.");

    public static final Setting<PortList> MQTT_PORTS = define(
            "mqtt.port",
            PortList.type(),
            "1883?",
            "Ports for MQTT; each accepts both TLS and plaintext. With tls.certificate, the default "
                    + "also includes 8883. --port P sets it to P - 4, or to a free port if that one is in use. "
                    + "In a cluster, only ports without a '?' are served by all nodes.");

    public static final Setting<String> MQTT_WEBSOCKET_ORIGINS = define(
            "mqtt.websocket-origins",
            Text.matching(
                    "\\*|([\\w+.-]+://[\\w.:\\[\\]-]+(,(?!$)|$))*",
                    "comma-separated origins such as http://localhost:5173, or *, or empty"),
            "",
            "Web pages, besides the server's own, that may use MQTT over WebSocket without a password: while "
                    + "there are no users, or with the browser's client certificate.");

    public static final Setting<Long> MQTT_SESSION_EXPIRY_MAX = define(
            "mqtt.session-expiry-max",
            Quantity.time(SECOND_MS, 365 * DAY_MS).orZeroFor("no limit"),
            "0",
            "Maximum time that a persistent MQTT session is kept while its client is offline. It applies from a "
                    + "client's next connection.");

    public static final Setting<Integer> MQTT_SESSION_MESSAGES_MAX = define(
            "mqtt.session-messages-max",
            WholeNumber.of(1, 1_000_000_000).orZeroFor("no limit"),
            "0",
            "Maximum number of messages queued for a persistent MQTT session; beyond it, the oldest are dropped.");

    public static final Setting<Integer> MQTT_SESSIONS_MAX = define(
            "mqtt.sessions-max",
            WholeNumber.of(0, 5_000_000),
            "1000000",
            "Maximum number of persistent MQTT sessions; further ones are rejected.");

    public static final Setting<Integer> MQTT_SUBSCRIPTIONS_MAX = define(
            "mqtt.subscriptions-max",
            WholeNumber.of(1, 100_000),
            "10000",
            "Maximum number of subscriptions of one MQTT client; further ones are rejected.");

    public static final Setting<Integer> MQTT_FILTERS_LENGTH_MAX = define(
            "mqtt.filters-length-max",
            WholeNumber.of(1_024, 1_048_576),
            "1048576",
            "Maximum number of characters in all filters of one MQTT client.");

    public static final Setting<Integer> MQTT_RETAINED_MAX = define(
            "mqtt.retained-max",
            WholeNumber.of(0, 20_000_000),
            "5000000",
            "Maximum number of MQTT topics with a retained message; further ones are rejected.");

    public static final Setting<Integer> MQTT_TOPICS_MAX = define(
            "mqtt.topics-max",
            WholeNumber.of(0, 1_000_000),
            "5000",
            "Number of topics from which new first levels of MQTT topics share the topic TERN_DEVICES.");

    public static final Setting<List<TopicRules.MappingRule>> MQTT_TOPIC_MAP = define(
            "mqtt.topic-map",
            new TopicMapType(),
            "",
            "Stores the MQTT topics that match a filter in the given topic, such as +/state=device-state.");

    public static final Setting<List<TopicFilter>> MQTT_RETAIN_FILTERS = define(
            "mqtt.retain-filters",
            new TopicFiltersType(),
            "",
            "The MQTT topics whose retained messages other protocols can set with the property MQTT_RETAIN, such as config/#.");

    public static final Setting<Boolean> MQTT_RECORD_USER = define(
            "mqtt.record-user",
            new YesNo(),
            "false",
            "Whether the messages of MQTT clients carry the authenticated user in the property MQTT_USER.");

    public static final Setting<Boolean> MQTT_CLIENT_ID_AS_KEY = define(
            "mqtt.client-id-as-key",
            new YesNo(),
            "false",
            "Whether the client id is the key of an MQTT client's messages.");

    public static final Setting<Boolean> MQTT_BIND_CLIENT_IDS = define(
            "mqtt.bind-client-ids",
            new YesNo(),
            "false",
            "Whether an MQTT client id must be the name of its user, or start with that name and a tilde.");

    public static final Setting<Boolean> MQTT_DROP_FORBIDDEN = define(
            "mqtt.drop-forbidden",
            new YesNo(),
            "false",
            "Whether a forbidden publish of an MQTT 3 client is acknowledged and dropped, instead of closing the connection.");

    public static final Setting<Integer> MQTT_TOPIC_ALIASES_MAX = define(
            "mqtt.topic-aliases-max",
            WholeNumber.of(0, 64),
            "0",
            "Maximum number of topic aliases per MQTT 5 connection. Eclipse Paho for Java uses "
                    + "aliases whenever they are allowed, and then cannot recover from a lost connection.");

    public static final Setting<Integer> MQTT_OUTBOUND_ALIASES_MAX = define(
            "mqtt.outbound-aliases-max",
            WholeNumber.of(0, 65_535),
            "16",
            "Maximum number of topic aliases that the server assigns per MQTT 5 connection, if the client allows aliases.");

    public static final Setting<Long> MQTT_PACKET_SIZE_MAX = define(
            "mqtt.packet-size-max",
            Quantity.bytes(KIB, 16 * MIB + 64 * KIB),
            "4160KiB",
            "Maximum size of a packet from an MQTT client. A limit above the default needs more memory.");

    public static final Setting<Long> MQTT_HEADER_SIZE_MAX = define(
            "mqtt.header-size-max",
            Quantity.bytes(KIB, MIB),
            "256KiB",
            "Maximum size of an MQTT packet other than PUBLISH, and of the properties of a PUBLISH.");

    public static final Setting<Long> MQTT_PROPERTIES_SIZE_MAX = define(
            "mqtt.properties-size-max",
            Quantity.bytes(KIB, 32_000),
            "32000",
            "Maximum stored size of an MQTT message's topic name and properties.");

    public static final Setting<Integer> MQTT_TOPIC_LEVELS_MAX = define(
            "mqtt.topic-levels-max",
            WholeNumber.of(1, 256),
            "128",
            "Maximum number of levels in an MQTT topic name or filter.");

    public static final Setting<Integer> MQTT_CLIENT_ID_LENGTH_MAX = define(
            "mqtt.client-id-length-max",
            WholeNumber.of(23, 4_096),
            "1024",
            "Maximum number of characters in an MQTT client id.");

    public static final Setting<Integer> MQTT_RECEIVE_MAX = define(
            "mqtt.receive-max",
            WholeNumber.of(1, 65_535),
            "1000",
            "Maximum number of unacknowledged QoS 1 and 2 messages from one MQTT 5 client.");

    public static final Setting<Integer> MQTT_IN_FLIGHT_MAX = define(
            "mqtt.in-flight-max",
            WholeNumber.of(1, 2_000),
            "1000",
            "Maximum number of unacknowledged messages to one MQTT client; further ones wait.");

    public static final Setting<Long> MQTT_KEEP_ALIVE_MAX = define(
            "mqtt.keep-alive-max",
            Quantity.time(SECOND_MS, 65_535 * SECOND_MS).orZeroFor("no limit"),
            "0",
            "Longest MQTT keep alive. A client that requests more, or none, is assigned this one with MQTT 5, and rejected with MQTT 3.");

    public static final Setting<Long> MQTT_CONNECT_TIMEOUT = define(
            "mqtt.connect-timeout",
            Quantity.time(SECOND_MS, HOUR_MS),
            "10s",
            "How long an MQTT client may take to connect.");

    public static final Setting<Long> MQTT_WILL_GRACE = define(
            "mqtt.will-grace",
            Quantity.time(0, DAY_MS),
            "10s",
            "How long MQTT clients have to reconnect after a restart or leader change before their wills are published.");

    public static final Setting<Long> MQTT_WILLS_SIZE_MAX = define(
            "mqtt.wills-size-max", Quantity.bytes(KIB, 24 * MIB), "16MiB", "Maximum stored size of all MQTT wills.");

    public static final Setting<Long> MQTT_SYS_INTERVAL = define(
            "mqtt.sys-interval",
            Quantity.time(SECOND_MS, DAY_MS).orZeroFor("no statistics"),
            "10s",
            "Time between updates of the MQTT topics below $SYS/broker.");

    public static final Setting<String> CLUSTER_NAME =
            define("cluster.name", Text.name(), "DefaultCluster", "Cluster name that clients and tools see.");

    public static final Setting<String> CLUSTER_NODES = define(
            "cluster.nodes",
            Text.addresses(),
            "",
            "Bootstraps a cluster: the broker addresses of its initial nodes, including this one; "
                    + "must be the same on every node. At most one of them may have data. Ignored once the data"
                    + " directory belongs to a cluster. Nodes talk to each other on the broker port plus 1.");

    public static final Setting<String> CLUSTER_JOIN = define(
            "cluster.join",
            Text.addresses(),
            "",
            "Joins a running cluster: the broker address of one or more of its nodes. Ignored once "
                    + "the data directory belongs to a cluster.");

    public static final Setting<AcknowledgeMode> CLUSTER_ACKNOWLEDGE = define(
            "cluster.acknowledge",
            new OneOf<>(AcknowledgeMode.class),
            "majority",
            "When a cluster acknowledges a send. majority: after a quorum of nodes has it on disk. "
                    + "leader: sooner, once the leader has it in memory; the most recently acknowledged "
                    + "messages are lost if the leader fails.");

    public static final Setting<Boolean> CLUSTER_FOLLOWER_READS = define(
            "cluster.follower-reads",
            new YesNo(),
            "false",
            "Whether this node, as a follower, serves consumers that lag far behind, on the broker port plus 4.");

    public static final Setting<Integer> CLUSTER_FOLLOWER_READ_LAG = define(
            "cluster.follower-read-lag",
            WholeNumber.of(1, 1_000_000_000),
            "10000",
            "Number of unread messages in a queue from which a follower serves its consumer.");

    public static final Setting<Long> CLUSTER_ELECTION_TIMEOUT = define(
            "cluster.election-timeout",
            Quantity.time(200, MINUTE_MS),
            "1s",
            "Raft election timeout: a new leader is elected after 50 to 100 % of this time without a " + "heartbeat.");

    public static final Setting<Integer> CLUSTER_SHARDS = define(
            "cluster.shards",
            WholeNumber.of(1, ShardRouter.SHARDS_MAX),
            "1",
            "Number of shards of a new cluster. Each has its own log and leader, and appears to "
                    + "clients as one broker. Must be the same on all nodes; ignored once the data directory "
                    + "belongs to a cluster. Each shard's ports are 10 above the previous shard's.");

    public static final Setting<Integer> CLUSTER_REPLICAS = define(
            "cluster.replicas",
            new ReplicaCount(),
            "0",
            "Replication factor of a new cluster: the number of nodes that store each shard, at most "
                    + "all. The other nodes proxy its clients. Must be the same on all nodes; ignored once the "
                    + "data directory belongs to a cluster. 'tern cluster set-replicas' changes it.");

    public static final Setting<String> NODE_ZONE = define(
            "node.zone",
            Text.matching("[A-Za-z0-9._-]{1,63}", "1..63 letters, digits, '.', '-' or '_'")
                    .orEmpty(),
            "",
            "Availability zone or rack of this node. A cluster spreads each shard's replicas over the zones, and "
                    + "followers serve the consumers of their own zone. Kafka's clients see it as the broker's rack.");

    public static final Setting<Long> CLUSTER_BALANCE_DELAY = define(
            "cluster.balance-delay",
            Quantity.time(SECOND_MS, HOUR_MS),
            "30s",
            "With several shards: how long a node must be in sync before leadership is rebalanced to it.");

    public static final Setting<String> CLUSTER_SECRET_FILE = define(
            "cluster.secret-file",
            Text.file().orEmpty(),
            "",
            "File with a secret that all nodes share, as from 'openssl rand -base64 32'. If set, nodes use mutual "
                    + "TLS and reject peers without the secret. A second line holds the next secret during a rotation. "
                    + "Read at startup. A node that other machines can reach needs this or cluster.tls-certificate.");

    public static final Setting<NodeTlsMode> CLUSTER_TLS_MODE = define(
            "cluster.tls-mode",
            new OneOf<>(NodeTlsMode.class),
            "required",
            "With cluster.secret-file or cluster.tls-certificate: the steps that turn on TLS in a running cluster. "
                    + "allowed: accept TLS and plain text. preferred: also connect with TLS. required: accept only TLS.");

    public static final Setting<String> CLUSTER_TLS_CERTIFICATE = define(
            "cluster.tls-certificate",
            Text.file().orEmpty(),
            "",
            "PEM file with this node's certificate, issued for its address. If set, nodes use mutual "
                    + "TLS and reject peers without a trusted certificate. Changed files are reloaded.");

    public static final Setting<String> CLUSTER_TLS_KEY = define(
            "cluster.tls-key", Text.file().orEmpty(), "", "File with the private key of cluster.tls-certificate.");

    public static final Setting<String> CLUSTER_TLS_AUTHORITIES = define(
            "cluster.tls-authorities",
            Text.file().orEmpty(),
            "",
            "PEM file with the CA certificate for this cluster's nodes. Any certificate from this CA "
                    + "can read and change the cluster, so use a dedicated CA.");

    public static final Setting<String> REGISTRY_ADDRESS = define(
            "registry.address",
            new Text(
                    text -> text.isEmpty() || RegistrationPlan.isAddress(text),
                    "consul://, etcd://, zookeeper:// or nacos://, then HOST:PORT/NAME, or empty"),
            "",
            "Registers the server, or each node of a cluster, as NAME (default: ternmq). With several "
                    + "comma-separated HOST:PORT, a reachable one is used. Nacos takes ?namespace=ID&group=NAME.");

    public static final Setting<Long> REGISTRY_TIME_TO_LIVE = define(
            "registry.time-to-live",
            Quantity.time(5 * SECOND_MS, HOUR_MS),
            "15s",
            "How long a crashed server is still shown as ready in the registry.");

    public static final Setting<String> SCHEMA_REGISTRY_URL = define(
            "schema-registry.url",
            Text.matching("(https?://\\S+)?", "an http or https address, or empty"),
            "",
            "Address of a schema registry, with which Avro, Protobuf and JSON Schema records are decoded for display.");

    public static final Setting<String> SCHEMA_REGISTRY_CREDENTIALS_FILE = define(
            "schema-registry.credentials-file",
            Text.file().orEmpty(),
            "",
            "File whose only line is USER:PASSWORD for the schema registry.");

    public static final Setting<String> SCHEMA_REGISTRY_TRUST = define(
            "schema-registry.trust",
            Text.file().orEmpty(),
            "",
            "PEM file with the CA certificates of the schema registry. If empty: those of the JVM.");

    public static final Setting<String> REGISTRY_CREDENTIALS_FILE = define(
            "registry.credentials-file",
            Text.file().orEmpty(),
            "",
            "File whose only line is a token for Consul, or USER:PASSWORD for the other registries.");

    public static final Setting<String> REGISTRY_TLS_AUTHORITIES = define(
            "registry.tls-authorities",
            Text.file().orEmpty(),
            "",
            "PEM file with the CA certificates for the registry, or java for the JVM's trust store. "
                    + "If empty: connections to the registry are not encrypted.");

    public static final Setting<String> REGISTRY_TLS_CERTIFICATE = define(
            "registry.tls-certificate",
            Text.file().orEmpty(),
            "",
            "PEM file with the client certificate for a registry that requires mutual TLS.");

    public static final Setting<String> REGISTRY_TLS_KEY = define(
            "registry.tls-key",
            Text.file().orEmpty(),
            "",
            "File with the private key of registry.tls-certificate, in PEM, without a password.");

    public static final Setting<LogLevel> LOGGING_LEVEL = define(
            "logging.level",
            new OneOf<>(LogLevel.class),
            "info",
            "Lowest level of the lines that the server logs to standard error.");

    public static final Setting<String> BROKER_NAME = define(
            "broker.name",
            Text.name(),
            "broker-a",
            "Broker name in routes. Do not change it: clients that store offsets locally key them by " + "this name.");

    public static final Setting<FlushMode> FLUSH = define(
            "flush.mode",
            new OneOf<>(FlushMode.class),
            "sync",
            "When a send is acknowledged. sync: after fsync. async: once it is in the page cache; a "
                    + "power failure may lose the writes of the last flush.interval.");

    public static final Setting<Long> FLUSH_INTERVAL = define(
            "flush.interval",
            Quantity.time(1, MINUTE_MS),
            "500ms",
            "With flush.mode=async: the maximum time between appending a message and its fsync.");

    public static final Setting<Boolean> CREATE_TOPICS =
            define("topic.auto-create", new YesNo(), "true", "Whether the first message sent to a topic creates it.");

    public static final Setting<Boolean> CREATE_GROUPS =
            define("group.auto-create", new YesNo(), "true", "Whether the first consumer of a group creates it.");

    public static final Setting<String> TEMPORARY_GROUP_NAMES = define(
            TemporaryGroups.NAMES,
            new Text(TemporaryGroups::areValid, TemporaryGroups.NAMES_EXPECTED),
            TemporaryGroups.NAMES_DEFAULT,
            "Generated names of groups. Such a group is deleted with its backlog once it has been unused for "
                    + "group.temporary-timeout, unless someone has declared it. Empty for none.");

    public static final Setting<Long> TEMPORARY_GROUP_TIMEOUT = define(
            TemporaryGroups.TIMEOUT,
            Quantity.time(TemporaryGroups.TIMEOUT_MIN.toMillis(), TemporaryGroups.TIMEOUT_MAX.toMillis()),
            TemporaryGroups.TIMEOUT_DEFAULT,
            "Time after which an unused group holds no messages, if it has a generated name, or if it is a Kafka "
                    + "group that has never committed.");

    public static final Setting<Long> QUEUE_LOCK_TIME = define(
            "group.queue-lock-time",
            Quantity.time(SECOND_MS, 10 * MINUTE_MS),
            "15s",
            "A group consumes a queue either by offset (pull) or by lease (POP, gRPC), never both at "
                    + "once. The queue switches to the other mode after its consumers have been idle for this "
                    + "long, or immediately when they leave. Kafka's consumers are not kept apart.");

    public static final Setting<Integer> OPEN_MESSAGES_MAX = define(
            "group.open-messages-max",
            WholeNumber.of(1_024, Integer.MAX_VALUE).orZeroFor("one per KiB of heap"),
            "0",
            "Maximum number of unacknowledged messages of lease consumers (POP, gRPC), over all "
                    + "groups. A group is paused once its unacknowledged messages equal the remaining capacity."
                    + " Each uses about 250 bytes of heap.");

    public static final Setting<Long> ORDER_LOCK_TIME = define(
            "group.order-lock-time",
            Quantity.time(SECOND_MS, 10 * MINUTE_MS),
            "60s",
            "How long an orderly consumer's queue lock lasts without renewal, even across a server "
                    + "restart. RocketMQ consumers renew every 20 s and consider a lock valid for 30 s.");

    public static final Setting<Long> RETENTION_TIME = define(
            "log.retention-time",
            Quantity.time(SECOND_MS, TEN_YEARS_MS),
            "7d",
            "Messages older than this are deleted once every group of their topic has consumed them, unless the topic has its own time. A configured value is stored with the data.");

    public static final Setting<Long> RETENTION_SIZE = define(
            "log.retention-size",
            Quantity.bytes(MIB, 1_024 * TIB).orZeroFor("no limit"),
            "0",
            "While the log is larger than this, the oldest messages are deleted, consumed or not. Topics with their own retention do not count.");

    public static final Setting<Long> SEGMENT_SIZE =
            define("log.segment-size", Quantity.bytes(64 * KIB, GIB), "256MiB", "Size of each log segment file.");

    public static final Setting<Long> RESERVE_SIZE = define(
            "log.reserve-size",
            Quantity.bytes(0, TIB),
            "64MiB",
            "Reserved free disk space. While less is free, sends are rejected.");

    public static final Setting<Long> ERASURE_TIME = define(
            "log.erasure-time",
            Quantity.time(60 * SECOND_MS, TEN_YEARS_MS),
            "1d",
            "How soon the segments with purged or deleted messages are rewritten without them. Their files then stay"
                    + " for backup.grace.");
    public static final Setting<Long> CHECKPOINT_SIZE = define(
            "log.checkpoint-size",
            Quantity.bytes(64 * KIB, TIB),
            "128MiB",
            "A checkpoint is written after this many bytes were appended; a restart replays at most "
                    + "about this much.");

    public static final Setting<Long> CHECKPOINT_INTERVAL = define(
            "log.checkpoint-interval",
            Quantity.time(SECOND_MS, DAY_MS),
            "10m",
            "A checkpoint is written after this time, if anything was appended.");

    public static final Setting<Long> SCRUB_RATE = define(
            "log.scrub-rate",
            Quantity.bytes(KIB, GIB).orZeroFor("never"),
            "4MiB",
            "Bytes per second at which old messages are read in the background to detect corruption.");

    public static final Setting<Boolean> ACCEPT_DAMAGE = define(
            "log.accept-damage",
            new YesNo(),
            "false",
            "Allows writes to a log that opened read-only because corruption may have hidden state "
                    + "changes. Set it for one start only, after reading the previous start's report.");

    public static final Setting<String> BACKUP_DESTINATION = define(
            "backup.destination",
            new Text(
                    text -> text.chars().noneMatch(Character::isISOControl), "a directory or a bucket's URL, or empty"),
            "",
            "Where the server writes backups: a directory on its machine, or s3+https://HOST/BUCKET/PREFIX.");

    public static final Setting<Long> BACKUP_INTERVAL = define(
            "backup.interval",
            Quantity.shortTime(SECOND_MS, TEN_YEARS_MS).orZeroFor("no schedule"),
            "0",
            "Time between scheduled backups. Unless set, 1h with backup.continuous.");

    public static final Setting<Boolean> BACKUP_CONTINUOUS = define(
            "backup.continuous",
            new YesNo(),
            "false",
            "Whether new messages and changes go to backup.destination twice a second, for a standby or a restore.");

    public static final Setting<Integer> BACKUP_KEEP = define(
            "backup.keep",
            new WholeNumber(1, BackupSettings.KEEP_MAX, "all"),
            "7",
            "Number of backups to keep. Unless set, 48 with backup.continuous.");

    public static final Setting<Long> BACKUP_RATE = define(
            "backup.rate",
            Quantity.bytes(BackupSettings.RATE_MIN, TIB).orZeroFor("no limit"),
            "32MiB",
            "Bytes per second that a backup may copy.");

    public static final Setting<Long> BACKUP_GRACE = define(
            "backup.grace",
            Quantity.time(SECOND_MS, TEN_YEARS_MS).orZeroFor("never, not even for the next backup"),
            "1h",
            "How long purged, deleted and expired data stays on the disk if no backups are taken, so that a backup can"
                    + " still copy it. Unless set, at most log.retention-time.");

    public static final Setting<String> STANDBY_SOURCE = define(
            "standby.source",
            new Text(
                    text -> text.chars().noneMatch(Character::isISOControl),
                    "a directory, a bucket's URL, tern://HOST:PORT or http://HOST:PORT, or empty"),
            "",
            "Makes the server a standby of the site that writes this backup destination, or that has this address.");

    public static final Setting<String> STANDBY_HISTORY = define(
            "standby.history",
            Text.matching("[0-9a-f]{16}-\\d{1,9}(-[0-9a-f]{1,8})?", "a history that 'tern backup list' shows")
                    .orEmpty(),
            "",
            "The history to follow, if standby.source holds the backups of several.");

    public static final Setting<String> STANDBY_CREDENTIALS = define(
            "standby.credentials",
            new Text(text -> text.chars().noneMatch(Character::isISOControl), "a file path, or empty"),
            "",
            "File with an administrator's credentials, if standby.source is the address of a site with users.");

    public static final Setting<String> STANDBY_TRUST = define(
            "standby.trust",
            new Text(text -> text.chars().noneMatch(Character::isISOControl), "a file path, java, or empty"),
            "",
            "Connects to the address in standby.source with TLS, and trusts the certificates in this PEM file.");

    public static final Setting<Long> TRANSACTION_TIMEOUT = define(
            "transaction.timeout",
            Quantity.time(1, DAY_MS),
            "6s",
            "How long a transactional message may be pending before the first transaction check is "
                    + "sent to its producer group. A message's CHECK_IMMUNITY_TIME_IN_SECONDS can extend this, "
                    + "up to seven days.");

    public static final Setting<Long> TRANSACTION_CHECK_INTERVAL = define(
            "transaction.check-interval",
            Quantity.time(1, DAY_MS),
            "30s",
            "Interval between transaction checks of a pending message.");

    public static final Setting<Integer> TRANSACTION_CHECK_MAX = define(
            "transaction.check-max",
            WholeNumber.of(1, 1_000_000),
            "15",
            "Number of transaction checks, counted even if no producer is online, after which a message is moved to"
                    + " the topic TRANS_CHECK_MAX_TIME_TOPIC. Unless set, the message stays pending instead, and is"
                    + " checked at every tenth interval.");

    public static final Setting<Integer> TRANSACTION_UNDECIDED_MAX = define(
            "transaction.undecided-max",
            WholeNumber.of(1, 100_000_000),
            "200000",
            "Maximum number of pending (half) transactional messages; near it, those of the producer groups "
                    + "that have the most are rejected as 'busy'. Each uses about 120 bytes of heap.");

    public static final Setting<Integer> CONNECTIONS_MAX = define(
            "connection.count-max",
            WholeNumber.of(1, 1_000_000),
            "4096",
            "Maximum number of open connections; further ones are rejected.");

    public static final Setting<Integer> REQUESTS_MAX = define(
            "connection.requests-max",
            WholeNumber.of(1, 1_000_000),
            "4096",
            "Maximum number of in-flight requests per connection; beyond it, the server stops reading"
                    + " from the connection (back-pressure).");

    public static final Setting<Integer> WAITING_PULLS_MAX = define(
            "connection.waiting-pulls-max",
            WholeNumber.of(1, 1_000_000),
            "8192",
            "Maximum number of pending long polls per connection; further pulls return immediately.");

    public static final Setting<Long> STALL_TIMEOUT = define(
            "connection.stall-timeout",
            Quantity.time(SECOND_MS, HOUR_MS),
            "30s",
            "How long a client may read nothing while data waits for it, before its connection is closed.");

    public static final Setting<Long> IDLE_TIMEOUT = define(
            "connection.idle-timeout",
            Quantity.time(SECOND_MS, DAY_MS),
            "120s",
            "How long a connection may be idle before it is closed.");

    public static final Setting<String> PROXY_PROTOCOL_FROM = define(
            "connection.proxy-protocol-from",
            new Text(TrustedProxies::isValid, "comma-separated IP addresses or CIDR ranges").orEmpty(),
            "",
            "Load balancers that report their clients' addresses with the PROXY protocol, on any client port.");

    public static final Setting<Integer> SEND_RATE = define(
            "connection.send-rate",
            WholeNumber.of(1, 1_000_000_000).orZeroFor("no limit"),
            "0",
            "Rate limit per connection, in messages per second, with bursts of up to one second's "
                    + "worth. Above it, the server pauses reading from the connection, which throttles the "
                    + "client without rejecting anything. For gRPC, responses are delayed, and sends that would"
                    + " wait more than a second are rejected with a retryable error.");

    public static final Setting<Long> SEND_BYTE_RATE = define(
            "connection.send-byte-rate",
            Quantity.bytes(KIB, TIB).orZeroFor("no limit"),
            "0",
            "Rate limit per connection, in message bytes per second; works like connection.send-rate.");

    public static final Setting<Long> MEMORY_BUDGET = define(
            MemoryBudget.SETTING,
            Quantity.bytes(8 * MIB, 1_024 * GIB).orZeroFor("60 % of the heap"),
            "0",
            "Heap that clients may occupy with topics, groups, sessions, subscriptions, connections, requests and"
                    + " deliveries, over all protocols and shards. Requests beyond it are rejected. To raise it, raise the heap"
                    + " (TERN_HEAP): much more than 60 % of the heap is not safe.");

    public static final Setting<Long> IN_FLIGHT_SIZE = define(
            "memory.in-flight-size",
            Quantity.bytes(8 * MIB, GIB),
            "32MiB",
            "Maximum total size of the message bodies of in-flight sends; beyond it, sends are "
                    + "rejected as 'busy'.");

    public static final Setting<Long> UNPARSED_SIZE = define(
            "memory.unparsed-size",
            Quantity.bytes(8 * MIB, GIB),
            "16MiB",
            "Maximum total size of partially received requests; beyond it, connections are closed.");

    /** The settings that can change while the server runs. {@link LiveLimits} has their values. */
    private static final List<Setting<?>> LIVE = List.of(
            LOGGING_LEVEL,
            OPEN_MESSAGES_MAX,
            RETENTION_TIME,
            RETENTION_SIZE,
            TRANSACTION_UNDECIDED_MAX,
            CONNECTIONS_MAX,
            REQUESTS_MAX,
            WAITING_PULLS_MAX,
            STALL_TIMEOUT,
            IDLE_TIMEOUT,
            SEND_RATE,
            SEND_BYTE_RATE,
            IN_FLIGHT_SIZE,
            UNPARSED_SIZE);

    private ServerSetting() {}

    private static <T> Setting<T> define(String key, ValueType<T> type, String defaultText, String doc) {
        var setting = new Setting<>(key, type, defaultText, doc);
        ALL.add(setting);
        return setting;
    }

    public static List<Setting<?>> live() {
        return LIVE;
    }

    /** Returns all settings, in documentation order. */
    public static List<Setting<?>> all() {
        return Collections.unmodifiableList(ALL);
    }

    /**
     * Returns whether the settings, or the data directory that they name, are those of a cluster node. A standalone
     * server loads no cluster classes.
     */
    public static boolean isInCluster(ServerConfig config) {
        return !config.get(CLUSTER_NODES).isEmpty()
                || !config.get(CLUSTER_JOIN).isEmpty()
                || DataFormat.belongsToCluster(Path.of(config.get(DATA_DIR)));
    }

    static List<String> keys() {
        return ALL.stream().<String>map(Setting::key).toList();
    }

    static Optional<Setting<?>> find(String key) {
        return ALL.stream().filter(setting -> setting.key().equals(key)).findFirst();
    }
}
