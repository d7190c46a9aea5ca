package io.ternmq.server;

import io.ternmq.broker.account.AccessMode;
import io.ternmq.broker.memory.MemoryBudget;
import io.ternmq.http.guard.TrustedProxies;
import java.util.List;
import java.util.Optional;

/**
 * Everything that can be set, each with its key, default, unit, range and purpose. {@code docs/settings.md} and
 * {@code tern server --help} are made from this list.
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
    private static final long TEN_YEARS_MS = 3_650 * DAY_MS;

    /** Folder of everything that is kept. */
    public static final Setting<String> DATA_DIR = new Setting<>(
            "data.dir", Text.path(), "data", "Folder of everything that is kept. Created when it does not exist.");

    /** What a new server has from the beginning. */
    public static final Setting<String> DEFINITIONS = new Setting<>(
            "data.definitions",
            new Text(text -> true, "the path of a file, or nothing"),
            "",
            "A file of topics, groups and schedules, as GET /api/v1/definitions gives it. A server that has no topic and"
                    + " no group yet makes them when it starts.");

    /** Address to listen on. */
    public static final Setting<String> HOST = new Setting<>(
            "server.host",
            Text.host(),
            "127.0.0.1",
            "Address to listen on; 0.0.0.0 listens on all addresses of the machine.");

    /** What clients are told. */
    public static final Setting<String> ADVERTISE = new Setting<>(
            "server.advertise",
            Text.host().orNothing(),
            "",
            "Host name or address that clients are told to connect to. Nothing: the address listened on, or, when"
                    + " that is all of them, the machine's first address that is not loopback.");

    /** Port for name-server requests. */
    public static final Setting<Integer> NAME_SERVER_PORT = new Setting<>(
            "nameserver.port",
            WholeNumber.port().orZeroFor("the same as broker.port"),
            "9876",
            "Port that clients are configured with. Every port answers name-server and broker requests alike.");

    /** Port for broker requests. */
    public static final Setting<Integer> BROKER_PORT = new Setting<>(
            "broker.port",
            WholeNumber.port().orZeroFor("any free one"),
            "10911",
            "Port that clients are told in routes. The one two below it answers too: older clients and administration"
                    + " tools connect there.");

    /** Whether gRPC clients are served. */
    public static final Setting<Boolean> GRPC_ENABLED = new Setting<>(
            "grpc.enabled", new YesNo(), "true", "Whether RocketMQ's v5 clients, which speak gRPC, are served.");

    /** Port for gRPC. */
    public static final Setting<Integer> GRPC_PORT = new Setting<>(
            "grpc.port",
            WholeNumber.of(1, 65_535).orZeroFor("any free one"),
            "8081",
            "Port for gRPC clients, with TLS and without: each client chooses. --port P puts it on P - 1.");

    /** Whether HTTP is served. */
    public static final Setting<Boolean> HTTP_ENABLED = new Setting<>(
            "http.enabled", new YesNo(), "true", "Whether the REST API, metrics and health are served by HTTP.");

    /** Ports for HTTP. */
    public static final Setting<PortList> HTTP_PORTS = new Setting<>(
            "http.port",
            PortList.type(),
            "8080?",
            "Ports for HTTP. --port P puts it on P - 3, or on a free one where that is taken.");

    /** Names that browsers may use. */
    public static final Setting<String> HTTP_HOST_NAMES = new Setting<>(
            "http.host-names",
            new Text(text -> text.matches("[\\w.,-]*"), "host names with commas between, or nothing"),
            "",
            "Host names by which HTTP clients may call the server, besides localhost, addresses and server.advertise."
                    + " Others are refused, since a web page may have made them up.");

    /** Reverse proxies in front of HTTP. */
    public static final Setting<String> HTTP_TRUSTED_PROXIES = new Setting<>(
            "http.trusted-proxies",
            new Text(
                    text -> text.isEmpty() || TrustedProxies.isValid(text),
                    "IP addresses or CIDR ranges with commas between, or nothing"),
            "",
            "Reverse proxies whose X-Forwarded-For, -Proto, -Host and -Prefix headers are believed.");

    /** Whether MQTT is served. */
    public static final Setting<Boolean> MQTT_ENABLED = new Setting<>(
            "mqtt.enabled", new YesNo(), "true", "Whether clients that speak MQTT 3.1.1 or 5 are served.");

    /** Ports for MQTT. */
    public static final Setting<PortList> MQTT_PORTS = new Setting<>(
            "mqtt.port",
            PortList.type(),
            "1883?",
            "Ports for MQTT, with TLS and without: each client chooses. With tls.certificate 8883 as well, unless this is"
                    + " set. --port P puts it on P - 4, or on a free one where that is taken. In a cluster only a port without"
                    + " a '?' is answered by all nodes.");

    /** How long MQTT sessions are kept. */
    public static final Setting<Long> MQTT_SESSION_EXPIRY_MAX = new Setting<>(
            "mqtt.session-expiry-max",
            Quantity.time(SECOND_MS, 365 * DAY_MS),
            "7d",
            "How long the session of an MQTT client is kept at most while the client is away.");

    /** How many messages wait for an MQTT client. */
    public static final Setting<Integer> MQTT_SESSION_MESSAGES_MAX = new Setting<>(
            "mqtt.session-messages-max",
            WholeNumber.of(1, 1_000_000_000),
            "100000",
            "Messages that wait for an MQTT client that is away; the oldest are dropped beyond.");

    /** How many topic aliases an MQTT client may use. */
    public static final Setting<Integer> MQTT_TOPIC_ALIASES_MAX = new Setting<>(
            "mqtt.topic-aliases-max",
            WholeNumber.of(0, 64),
            "0",
            "Topic aliases that an MQTT 5 client may use on a connection. Eclipse Paho for Java uses them as soon as it may,"
                    + " and cannot go on after a lost connection then.");

    /** Who the server is. */
    public static final Setting<String> GRPC_CERTIFICATE = new Setting<>(
            "grpc.tls-certificate", Text.file().orNothing(), "", "As tls.certificate, for gRPC clients alone.");

    /** What proves it. */
    public static final Setting<String> GRPC_KEY = new Setting<>(
            "grpc.tls-key",
            Text.file().orNothing(),
            "",
            "File with the private key of grpc.tls-certificate, in PEM (PKCS#8), without a password.");

    /** Who has to log in. */
    public static final Setting<AccessMode> ACCESS = new Setting<>(
            "access",
            new OneOf<>(AccessMode.class),
            "auto",
            "When clients have to say who they are: auto, as soon as there is a user; required, always; off, never, for"
                    + " who lost the last administrator's secret.");

    /** What secrets are encrypted with. */
    public static final Setting<String> ACCESS_KEY_FILE = new Setting<>(
            "access.key-file",
            new Text(text -> true, "the path of a file, or nothing"),
            "",
            "File with the key that users' secrets are encrypted with; made with the first of them. All nodes of a"
                    + " cluster need the same. Nothing: access.key in data.dir.");

    /** Who the server is, to everybody. */
    public static final Setting<String> TLS_CERTIFICATE = new Setting<>(
            "tls.certificate",
            Text.file().orNothing(),
            "",
            "File with the certificate that the server shows to clients that encrypt, in PEM, followed by those that"
                    + " vouch for it. Read again when it changes. Nothing: a self-signed one is made for each run.");

    /** What proves that. */
    public static final Setting<String> TLS_KEY = new Setting<>(
            "tls.key",
            Text.file().orNothing(),
            "",
            "File with the private key of tls.certificate, in PEM (PKCS#8), without a password.");

    /** Whether plain text is refused. */
    public static final Setting<Boolean> TLS_REQUIRED = new Setting<>(
            "tls.required",
            new YesNo(),
            "false",
            "Whether RocketMQ's clients have to encrypt, and those of other machines by HTTP. Otherwise each client"
                    + " chooses.");

    /** Who issues clients' certificates. */
    public static final Setting<String> TLS_CLIENT_AUTHORITIES = new Setting<>(
            "tls.client-authorities",
            Text.file().orNothing(),
            "",
            "File with the certificates of who issues those of clients, in PEM. Then clients that encrypt have to show"
                    + " one. Needs tls.certificate.");

    /** Name of the cluster. */
    public static final Setting<String> CLUSTER_NAME =
            new Setting<>("cluster.name", Text.name(), "DefaultCluster", "Cluster name that clients and tools see.");

    /** The nodes that begin a cluster. */
    public static final Setting<String> CLUSTER_NODES = new Setting<>(
            "cluster.nodes",
            new Text(
                    text -> text.matches("([^,\\s]+:\\d{1,5}(,[^,\\s]+:\\d{1,5})*)?"),
                    "HOST:PORT with commas between, or nothing"),
            "",
            "Begins a cluster: the broker addresses of its first nodes, this one among them, the same on each. One alone may"
                    + " have data. Read only while the data folder knows no cluster. Nodes reach each other one port above.");

    /** A node of the cluster to join. */
    public static final Setting<String> CLUSTER_JOIN = new Setting<>(
            "cluster.join",
            new Text(
                    text -> text.matches("([^,\\s]+:\\d{1,5}(,[^,\\s]+:\\d{1,5})*)?"),
                    "HOST:PORT with commas between, or nothing"),
            "",
            "Joins a running cluster: the broker address of one or more of its nodes. Read only while the data folder knows"
                    + " no cluster.");

    /** Who this node is to others. */
    public static final Setting<String> CLUSTER_TLS_CERTIFICATE = new Setting<>(
            "cluster.tls-certificate",
            Text.file().orNothing(),
            "",
            "In a cluster: file with the certificate that this node shows to others, in PEM, for its address. With it, nodes"
                    + " encrypt, and talk to nobody without a certificate of theirs. Read at the start.");

    /** What proves that. */
    public static final Setting<String> CLUSTER_TLS_KEY = new Setting<>(
            "cluster.tls-key",
            Text.file().orNothing(),
            "",
            "File with the private key of cluster.tls-certificate, in PEM (PKCS#8), without a password.");

    /** Who else is a node. */
    public static final Setting<String> CLUSTER_TLS_AUTHORITIES = new Setting<>(
            "cluster.tls-authorities",
            Text.file().orNothing(),
            "",
            "File with the certificate of who issues those of this cluster's nodes, in PEM. Whoever has one from there may read"
                    + " and change the cluster: use an authority of its own.");

    /** When a cluster acknowledges a send. */
    public static final Setting<AcknowledgeMode> CLUSTER_ACKNOWLEDGE = new Setting<>(
            "cluster.acknowledge",
            new OneOf<>(AcknowledgeMode.class),
            "majority",
            "In a cluster: majority acknowledges a send once most nodes have it on their disks. leader does it sooner, when the"
                    + " leading node has it in memory: messages acknowledged last are lost if that node fails.");

    /** When a silent leader is replaced. */
    public static final Setting<Long> CLUSTER_ELECTION_TIMEOUT = new Setting<>(
            "cluster.election-timeout",
            Quantity.time(200, MINUTE_MS),
            "1s",
            "In a cluster: a leader that is silent for half to all of it is replaced.");

    /** Into how many logs a cluster's messages go. */
    public static final Setting<Integer> CLUSTER_SHARDS = new Setting<>(
            "cluster.shards",
            WholeNumber.of(1, 32),
            "1",
            "Shards of a new cluster, each with a log and a leader of its own; clients see a broker for each. Read only while"
                    + " the data folder knows no cluster, and the same on all nodes. Each takes ports 10 above those of the one"
                    + " before.");

    /** On how many nodes each of them is. */
    public static final Setting<Integer> CLUSTER_REPLICAS = new Setting<>(
            "cluster.replicas",
            new ReplicaCount(),
            "0",
            "How many nodes of a new cluster have each shard; at most all. The others hand clients on. Read only while the data"
                    + " folder knows no cluster, and the same on all nodes.");

    /** When the node leads that should. */
    public static final Setting<Long> CLUSTER_BALANCE_DELAY = new Setting<>(
            "cluster.balance-delay",
            Quantity.time(SECOND_MS, HOUR_MS),
            "30s",
            "With several shards: how long a node must have kept up before it is given the lead of its share of them.");

    /** Where the server is registered. */
    public static final Setting<String> REGISTRY_ADDRESS = new Setting<>(
            "registry.address",
            new Text(
                    text -> text.isEmpty() || ServiceRegistration.isAddress(text),
                    "consul://HOST:PORT/NAME or etcd://HOST:PORT/NAME, or nothing"),
            "",
            "Registers the server, or each node of a cluster, in Consul or etcd under that name; without a name: ternmq. Of"
                    + " several HOST:PORT with commas between, one that answers is used.");

    /** How long a dead server stays registered. */
    public static final Setting<Long> REGISTRY_TIME_TO_LIVE = new Setting<>(
            "registry.time-to-live",
            Quantity.time(5 * SECOND_MS, HOUR_MS),
            "15s",
            "How long a server that died without a word is still shown as ready in the registry.");

    /** Who asks the registry. */
    public static final Setting<String> REGISTRY_CREDENTIALS_FILE = new Setting<>(
            "registry.credentials-file",
            Text.file().orNothing(),
            "",
            "File whose only line is a token for Consul, or USER:PASSWORD for etcd.");

    /** Whom the server trusts to be the registry. */
    public static final Setting<String> REGISTRY_TLS_AUTHORITIES = new Setting<>(
            "registry.tls-authorities",
            Text.file().orNothing(),
            "",
            "File with the certificates of who issues the registry's, in PEM; java for those that Java trusts. Nothing: the"
                    + " registry is asked without encryption.");

    /** Who the server is to the registry. */
    public static final Setting<String> REGISTRY_TLS_CERTIFICATE = new Setting<>(
            "registry.tls-certificate",
            Text.file().orNothing(),
            "",
            "File with the certificate that the registry is shown, in PEM, where it wants one.");

    /** What proves that. */
    public static final Setting<String> REGISTRY_TLS_KEY = new Setting<>(
            "registry.tls-key",
            Text.file().orNothing(),
            "",
            "File with the private key of registry.tls-certificate, in PEM (PKCS#8), without a password.");

    /** Name of the broker in routes. */
    public static final Setting<String> BROKER_NAME = new Setting<>(
            "broker.name",
            Text.name(),
            "broker-a",
            "Broker name in routes. Clients that keep their own offsets keep them by this name: do not change it.");

    /** When a send is acknowledged. */
    public static final Setting<FlushMode> FLUSH = new Setting<>(
            "flush.mode",
            new OneOf<>(FlushMode.class),
            "sync",
            "When a send is acknowledged. sync: once the disk has it. async: once the operating system has it; a power"
                    + " cut may cost what the last flush.interval wrote.");

    /** How long appended messages may wait for their force. */
    public static final Setting<Long> FLUSH_INTERVAL = new Setting<>(
            "flush.interval",
            Quantity.time(1, MINUTE_MS),
            "500ms",
            "With flush.mode=async: how long appended messages may wait to be forced to the disk.");

    /** Whether a send makes its topic. */
    public static final Setting<Boolean> CREATE_TOPICS = new Setting<>(
            "topic.auto-create", new YesNo(), "true", "Whether the first message sent to a topic creates it.");

    /** Whether a consumer makes its group. */
    public static final Setting<Boolean> CREATE_GROUPS = new Setting<>(
            "group.auto-create", new YesNo(), "true", "Whether the first consumer of a group creates it.");

    /** When a queue goes from those who read it by offset to those who take from it by lease, and back. */
    public static final Setting<Long> QUEUE_LOCK_TIME = new Setting<>(
            "group.queue-lock-time",
            Quantity.time(SECOND_MS, 10 * MINUTE_MS),
            "15s",
            "A queue is read by offset or taken from by lease for a group, not both. How long those who do the one may"
                    + " be silent before those who do the other get the queue, unless they leave: then at once.");

    /** How many messages consumers may hold or have delayed. */
    public static final Setting<Integer> OPEN_MESSAGES_MAX = new Setting<>(
            "group.open-messages-max",
            WholeNumber.of(1_024, Integer.MAX_VALUE).orZeroFor("one for each KiB of the heap"),
            "0",
            "Messages that consumers by lease (POP, gRPC) of all groups have taken and not acknowledged. A group gets no more"
                    + " while it has as many as are still free. Each takes about 250 bytes of heap.");

    /** How long a consumer in order has its queues without a word. */
    public static final Setting<Long> ORDER_LOCK_TIME = new Setting<>(
            "group.order-lock-time",
            Quantity.time(SECOND_MS, 10 * MINUTE_MS),
            "60s",
            "How long a queue stays locked for a consumer in order that does not renew its lock, also over a restart"
                    + " of the server. RocketMQ's consumers renew every 20 s and trust a lock for 30 s.");

    /** After which age messages are deleted. */
    public static final Setting<Long> RETENTION_TIME = new Setting<>(
            "log.retention-time",
            Quantity.time(SECOND_MS, TEN_YEARS_MS),
            "72h",
            "Messages are deleted, whole segments at a time, once they are older.");

    /** Above which size messages are deleted. */
    public static final Setting<Long> RETENTION_SIZE = new Setting<>(
            "log.retention-size",
            Quantity.bytes(MIB, 1_024 * TIB).orZeroFor("no limit"),
            "0",
            "The oldest messages are deleted, whole segments at a time, while the log is larger.");

    /** How large a segment gets. */
    public static final Setting<Long> SEGMENT_SIZE = new Setting<>(
            "log.segment-size", Quantity.bytes(64 * KIB, GIB), "256MiB", "Size of the files that the log consists of.");

    /** The disk's last bytes. */
    public static final Setting<Long> RESERVE_SIZE = new Setting<>(
            "log.reserve-size",
            Quantity.bytes(0, TIB),
            "64MiB",
            "Free space that messages may not use: with less, sends are refused until there is room again.");

    /** After how many bytes a checkpoint is due. */
    public static final Setting<Long> CHECKPOINT_SIZE = new Setting<>(
            "log.checkpoint-size",
            Quantity.bytes(64 * KIB, TIB),
            "128MiB",
            "A checkpoint is written after so much was appended; a restart replays no more than about that.");

    /** After what time a checkpoint is due. */
    public static final Setting<Long> CHECKPOINT_INTERVAL = new Setting<>(
            "log.checkpoint-interval",
            Quantity.time(SECOND_MS, DAY_MS),
            "10m",
            "A checkpoint is written after so long, if anything was appended.");

    /** How fast old bytes are read to find damage. */
    public static final Setting<Long> SCRUB_RATE = new Setting<>(
            "log.scrub-rate",
            Quantity.bytes(KIB, GIB).orZeroFor("never"),
            "4MiB",
            "Bytes a second of old messages that are read to find damage.");

    /** Whether a shard that found damage may write again. */
    public static final Setting<Boolean> ACCEPT_DAMAGE = new Setting<>(
            "log.accept-damage",
            new YesNo(),
            "false",
            "Whether a log that opened read-only, because damage may hide changes of state, may be written again. Set"
                    + " it for one start, after reading what the start before said.");

    /** When a producer is asked first. */
    public static final Setting<Long> TRANSACTION_TIMEOUT = new Setting<>(
            "transaction.timeout",
            Quantity.time(1, DAY_MS),
            "6s",
            "How long a transactional message may be undecided before its producers are asked what became of it;"
                    + " CHECK_IMMUNITY_TIME_IN_SECONDS of a message may make it longer, up to seven days.");

    /** How often a producer is asked again. */
    public static final Setting<Long> TRANSACTION_CHECK_INTERVAL = new Setting<>(
            "transaction.check-interval",
            Quantity.time(1, DAY_MS),
            "30s",
            "How long after that its producers are asked again, each time.");

    /** How often a producer is asked at most. */
    public static final Setting<Integer> TRANSACTION_CHECK_MAX = new Setting<>(
            "transaction.check-max",
            WholeNumber.of(1, 1_000_000),
            "15",
            "How often they are asked at most, also when none of them is there; then the message goes to the topic"
                    + " TRANS_CHECK_MAX_TIME_TOPIC.");

    /** How many transactions may be undecided. */
    public static final Setting<Integer> TRANSACTION_UNDECIDED_MAX = new Setting<>(
            "transaction.undecided-max",
            WholeNumber.of(1, 100_000_000),
            "200000",
            "Transactional messages that are undecided; above it senders are answered 'busy'. Each takes about 120"
                    + " bytes of heap.");

    /** How many connections there may be. */
    public static final Setting<Integer> CONNECTIONS_MAX = new Setting<>(
            "connection.count-max", WholeNumber.of(1, 1_000_000), "4096", "Open connections; more are refused.");

    /** How many requests of a connection may wait. */
    public static final Setting<Integer> REQUESTS_MAX = new Setting<>(
            "connection.requests-max",
            WholeNumber.of(1, 1_000_000),
            "4096",
            "Requests of one connection that are not answered yet; above it the connection is not read.");

    /** How many pulls of a connection may wait. */
    public static final Setting<Integer> WAITING_PULLS_MAX = new Setting<>(
            "connection.waiting-pulls-max",
            WholeNumber.of(1, 1_000_000),
            "8192",
            "Pulls of one connection that wait for messages; more are answered at once.");

    /** How long a client may leave its answers unread. */
    public static final Setting<Long> STALL_TIMEOUT = new Setting<>(
            "connection.stall-timeout",
            Quantity.time(SECOND_MS, HOUR_MS),
            "30s",
            "How long a client may leave its answers unread before its connection is closed.");

    /** How long a client may be silent. */
    public static final Setting<Long> IDLE_TIMEOUT = new Setting<>(
            "connection.idle-timeout",
            Quantity.time(SECOND_MS, DAY_MS),
            "120s",
            "How long a client may be silent before its connection is closed.");

    /** How many messages a connection may send. */
    public static final Setting<Integer> SEND_RATE = new Setting<>(
            "connection.send-rate",
            WholeNumber.of(1, 1_000_000_000).orZeroFor("no limit"),
            "0",
            "Messages a second that one connection may send; a second's worth may come at once. Above it the"
                    + " connection is not read for a while: its client is slowed, nothing is refused. gRPC clients are"
                    + " answered later, and beyond a second of that told to try again.");

    /** How many bytes a connection may send. */
    public static final Setting<Long> SEND_BYTE_RATE = new Setting<>(
            "connection.send-byte-rate",
            Quantity.bytes(KIB, TIB).orZeroFor("no limit"),
            "0",
            "Bytes of messages a second that one connection may send; as connection.send-rate.");

    /** How many bytes of requests may be under way. */
    public static final Setting<Long> IN_FLIGHT_SIZE = new Setting<>(
            "memory.in-flight-size",
            Quantity.bytes(8 * MIB, GIB),
            "32MiB",
            "Bytes of all message bodies that are not answered yet; above it senders are answered 'busy'.");

    /** How many bytes of unfinished frames there may be. */
    public static final Setting<Long> UNPARSED_SIZE = new Setting<>(
            "memory.unparsed-size",
            Quantity.bytes(8 * MIB, GIB),
            "16MiB",
            "Bytes of all requests that have arrived in part; above it connections are closed.");

    /** How much of the heap clients may occupy. */
    public static final Setting<Long> MEMORY_BUDGET = new Setting<>(
            MemoryBudget.SETTING,
            Quantity.bytes(8 * MIB, 1_024 * GIB).orZeroFor("60 % of the heap"),
            "0",
            "Heap that clients may occupy with topics, groups, sessions, subscriptions, connections, requests and"
                    + " deliveries, over all protocols and shards. Requests beyond it are rejected. To raise it, raise the heap"
                    + " (TERN_HEAP): much more than 60 % of the heap is not safe.");

    private static final List<Setting<?>> ALL = List.of(
            DATA_DIR,
            DEFINITIONS,
            HOST,
            ADVERTISE,
            NAME_SERVER_PORT,
            BROKER_PORT,
            GRPC_ENABLED,
            GRPC_PORT,
            GRPC_CERTIFICATE,
            GRPC_KEY,
            ACCESS,
            ACCESS_KEY_FILE,
            TLS_CERTIFICATE,
            TLS_KEY,
            TLS_REQUIRED,
            TLS_CLIENT_AUTHORITIES,
            HTTP_ENABLED,
            HTTP_PORTS,
            HTTP_HOST_NAMES,
            HTTP_TRUSTED_PROXIES,
            MQTT_ENABLED,
            MQTT_PORTS,
            MQTT_SESSION_EXPIRY_MAX,
            MQTT_SESSION_MESSAGES_MAX,
            MQTT_TOPIC_ALIASES_MAX,
            CLUSTER_NAME,
            CLUSTER_NODES,
            CLUSTER_JOIN,
            CLUSTER_ACKNOWLEDGE,
            CLUSTER_ELECTION_TIMEOUT,
            CLUSTER_SHARDS,
            CLUSTER_REPLICAS,
            CLUSTER_BALANCE_DELAY,
            CLUSTER_TLS_CERTIFICATE,
            CLUSTER_TLS_KEY,
            CLUSTER_TLS_AUTHORITIES,
            REGISTRY_ADDRESS,
            REGISTRY_TIME_TO_LIVE,
            REGISTRY_CREDENTIALS_FILE,
            REGISTRY_TLS_AUTHORITIES,
            REGISTRY_TLS_CERTIFICATE,
            REGISTRY_TLS_KEY,
            BROKER_NAME,
            FLUSH,
            FLUSH_INTERVAL,
            CREATE_TOPICS,
            CREATE_GROUPS,
            QUEUE_LOCK_TIME,
            OPEN_MESSAGES_MAX,
            ORDER_LOCK_TIME,
            RETENTION_TIME,
            RETENTION_SIZE,
            SEGMENT_SIZE,
            RESERVE_SIZE,
            CHECKPOINT_SIZE,
            CHECKPOINT_INTERVAL,
            SCRUB_RATE,
            ACCEPT_DAMAGE,
            TRANSACTION_TIMEOUT,
            TRANSACTION_CHECK_INTERVAL,
            TRANSACTION_CHECK_MAX,
            TRANSACTION_UNDECIDED_MAX,
            CONNECTIONS_MAX,
            REQUESTS_MAX,
            WAITING_PULLS_MAX,
            STALL_TIMEOUT,
            IDLE_TIMEOUT,
            SEND_RATE,
            SEND_BYTE_RATE,
            MEMORY_BUDGET,
            IN_FLIGHT_SIZE,
            UNPARSED_SIZE);

    private ServerSetting() {}

    /**
     * All of them.
     *
     * @return in the order of the documentation
     */
    public static List<Setting<?>> all() {
        return ALL;
    }

    /**
     * Says whether settings ask for a node of a cluster.
     *
     * @param settings what to run with
     * @return false for a server on its own, which loads nothing of a cluster
     */
    public static boolean isInCluster(Settings settings) {
        return !settings.get(CLUSTER_NODES).isEmpty()
                || !settings.get(CLUSTER_JOIN).isEmpty();
    }

    /** Their keys, in the same order. */
    static List<String> keys() {
        return ALL.stream().<String>map(Setting::key).toList();
    }

    static Optional<Setting<?>> find(String key) {
        return ALL.stream().filter(setting -> setting.key().equals(key)).findFirst();
    }
}
