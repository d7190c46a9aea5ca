package io.ternmq.admin.problem;

import io.ternmq.admin.common.Jobs;
import java.util.Locale;

/**
 * Every limit that rejects, drops or pauses. Its code is public, because it is the subject of problems and a label of
 * metrics, so a constant must not be renamed. The page {@code docs/reference/limits.md} is generated from it.
 */
public enum LimitKind {
    MEMORY_METADATA("topics, groups, offsets, stored settings, persistent sessions and retained messages"),
    MEMORY_TRANSACTIONS("pending transactions and deduplication ids"),
    MEMORY_LEASES("unacknowledged messages and partitions being consumed"),
    MEMORY_CONNECTIONS("connections"),
    MEMORY_SUBSCRIPTIONS("subscriptions, group members and wills"),
    MEMORY_WAITING("waiting requests"),
    MEMORY_REQUESTS("requests in progress"),
    MEMORY_DELIVERIES("messages being delivered"),

    // Connections and requests
    CONNECTIONS(
            Effect.SHARED,
            Unit.COUNT,
            "connections of one protocol",
            Size.setting("connection.count-max"),
            "New connections from the addresses that have most are closed.",
            "raise connection.count-max, or find the client that does not close its connections"),
    CONNECTION_REQUESTS(
            Effect.PAUSES_CLIENT,
            Unit.COUNT,
            "requests in flight on one RocketMQ or TernMQ connection",
            Size.setting("connection.requests-max"),
            "The server stops reading from the connection. A gateway responds with \"busy\".",
            "use more connections, or raise connection.requests-max"),
    CONNECTION_PIPELINE(
            Effect.PAUSES_CLIENT,
            Unit.COUNT,
            "sends in flight on one Kafka or MQTT connection",
            Size.described("16 requests or 8 MiB for Kafka, 1,000 messages or 4 MiB for MQTT"),
            "The server stops reading from the connection.",
            "use more connections"),
    CONNECTION_LONG_POLLS(
            Effect.REJECTS_CLIENT,
            Unit.COUNT,
            "long polls of one RocketMQ or TernMQ connection",
            Size.setting("connection.waiting-pulls-max"),
            "Further long polls are rejected.",
            "raise connection.waiting-pulls-max, or consume fewer partitions in one process"),
    CONNECTION_SEND_RATE(
            Effect.PAUSES_CLIENT,
            Unit.COUNT,
            "the send rate of one connection",
            Size.setting("connection.send-rate", "none by default"),
            "The connection is slowed down. gRPC rejects the sends that are over a second ahead.",
            "raise connection.send-rate or connection.send-byte-rate"),
    CONNECTION_GROUPS(
            Effect.REJECTS_CLIENT,
            Unit.COUNT,
            "groups and subscriptions of one connection",
            Size.described("1,024 groups, 2 MiB"),
            "The client cannot join further groups.",
            "spread the groups over several clients"),
    CONNECTION_STALL(
            Effect.REJECTS_CLIENT,
            Unit.COUNT,
            "the time for which a client leaves data unread",
            Size.setting("connection.stall-timeout"),
            "The connection is closed, after as little as 3 s if memory for responses is scarce.",
            "fix the client or its network, or raise connection.stall-timeout"),
    RESPONSE_MEMORY(
            Effect.PAUSES_CLIENT,
            Unit.BYTES,
            "memory for responses that clients have yet to read",
            Size.described("a quarter of TERN_DIRECT, and a share of it for each client"),
            "Reads get smaller, and large messages wait. HTTP and admin requests are rejected as busy.",
            "raise TERN_DIRECT if consumers fall behind"),
    IN_FLIGHT_BYTES(
            Effect.OVERLOAD,
            Unit.BYTES,
            "the size of the sends in flight",
            Size.setting("memory.in-flight-size"),
            "Sends are rejected as busy. gRPC has a fixed limit of 24 MiB. Kafka and MQTT pause instead, when the memory budget has no room for a request, and MQTT also at 48 MiB.",
            "send more slowly, or raise memory.in-flight-size and TERN_HEAP"),
    UNPARSED_BYTES(
            Effect.OVERLOAD,
            Unit.BYTES,
            "the size of partially received requests",
            Size.setting("memory.unparsed-size"),
            "The connection that exceeds the limit is closed. gRPC has a fixed limit of 32 MiB.",
            "send smaller batches, or raise memory.unparsed-size"),
    MESSAGE_SIZE(
            Effect.REJECTS_CLIENT,
            Unit.BYTES,
            "the size of a message or batch",
            Size.setting(
                    "kafka.message-size-max",
                    "4 MiB for a body, up to 16 MiB for Kafka and MQTT; or the topic's max.message.bytes"),
            "The send is rejected.",
            "send smaller batches, or store large contents elsewhere and send a reference"),
    REQUEST_SIZE(
            Effect.REJECTS_CLIENT,
            Unit.BYTES,
            "the size of a Kafka, HTTP or gRPC request",
            Size.described("8 MiB; for Kafka's Produce, 100 MiB or 40 % of the memory budget"),
            "The request is rejected. Kafka's connection is closed.",
            "send smaller requests"),

    // Queues of work
    SHARD_QUEUE(
            Effect.OVERLOAD,
            Unit.COUNT,
            "requests that wait for a shard",
            Size.described("16,384 requests or 32 MiB"),
            "Requests are delayed, or rejected as busy.",
            "send more slowly, use a faster disk, or add a shard"),
    READ_QUEUE(
            Effect.OVERLOAD,
            Unit.COUNT,
            "reads that wait for the disk",
            Size.fixed(16_384),
            "Reads are rejected as busy.",
            "use a faster disk, or leave more memory to the page cache"),
    ADMIN_QUEUE(
            Effect.OVERLOAD,
            Unit.COUNT,
            "admin requests and logins that wait for a thread",
            Size.fixed(1_024),
            "Further ones are rejected as busy. A gateway allows 64 for each connection.",
            "make tools and scripts ask less often"),
    FORWARDED_BYTES(
            Effect.OVERLOAD,
            Unit.BYTES,
            "the size of the requests that a node forwards to a shard's leader",
            Size.fixed(16 << 20),
            "Requests are delayed, or rejected as busy.",
            "send more slowly, or check the network between the nodes"),
    EMBEDDED_CALLBACKS(
            Effect.OVERLOAD,
            Unit.COUNT,
            "completed futures of an embedded queue whose callbacks have yet to run",
            Size.fixed(16_384),
            "Calls block, and then throw BusyException.",
            "do not block in the callbacks of futures"),

    // Consumers
    LONG_POLLS(
            Effect.SHARED,
            Unit.COUNT,
            "long polls of one shard",
            Size.fixed(200_000),
            "Further long polls are rejected.",
            "run fewer consumers, or add a shard"),
    GROUP_OPEN_MESSAGES(
            Effect.PAUSES_CLIENT,
            Unit.COUNT,
            "unacknowledged messages of a group",
            Size.setting("group.open-messages-max", "one for each KiB of heap"),
            "The group gets no new messages. One group may have half of what the others leave free.",
            "acknowledge messages sooner, or raise group.open-messages-max and TERN_HEAP"),
    PARTITION_OPEN_MESSAGES(
            Effect.PAUSES_CLIENT,
            Unit.COUNT,
            "unacknowledged messages of a group in one partition",
            Size.described("8,192, or 4,096 in a database, besides 25,000 retries of ordering keys"),
            "The group gets no new messages from the partition.",
            "acknowledge messages sooner, or add partitions"),
    GROUP_RATE(
            Effect.PAUSES_CLIENT,
            Unit.COUNT,
            "the rate limit of a group or of its members",
            Size.described("the group's attributes; none by default"),
            "Receives and fetches wait.",
            "raise the group's rate limit if its lag grows"),
    GROUP_FAIR_KEYS(
            Effect.PAUSES_CLIENT,
            Unit.COUNT,
            "fair keys of a group that have a backlog in one partition, or whose rate is remembered",
            Size.described("25,000 with a backlog, or fewer on a small heap; 20,000 more with a rate"),
            "Further keys wait behind the others.",
            "add partitions, raise TERN_HEAP, or choose a header with fewer values"),
    GROUP_LANES(
            Effect.REJECTS_CLIENT,
            Unit.COUNT,
            "lanes of a group in one topic, and their members",
            Size.described("64 lanes of 10,000 members"),
            "Consumers of further lanes are rejected.",
            "stop the consumers of lanes that are no longer needed"),
    MEMBER_BYTES(
            Effect.SHARED,
            Unit.BYTES,
            "memory for the members and subscriptions of one shard",
            Size.described("follows the heap, at least 16 MiB"),
            "Clients cannot join further groups.",
            "raise TERN_HEAP, or use shorter filters"),
    PARTITION_LOCKS(
            Effect.SHARED,
            Unit.COUNT,
            "partitions that ordered consumers have locked in one shard",
            Size.fixed(16_384),
            "Further locks are rejected.",
            "use fewer partitions for ordered consumers, or add a shard"),
    REDRIVEN_DEAD_LETTERS(
            Effect.REJECTS_CLIENT,
            Unit.COUNT,
            "dead letters of a group that are resolved before an older one, below feature level 7",
            Size.fixed(1_000),
            "Further ones cannot be resolved.",
            "finalize the upgrade, or resolve the oldest dead letters"),
    RESOLVED_DEAD_LETTERS(
            Effect.REJECTS_CLIENT,
            Unit.COUNT,
            "blocks of 2,048 dead letters of a group in which some are resolved before an older one",
            Size.fixed(4_096),
            "Dead letters of further blocks cannot be resolved.",
            "resolve the oldest dead letters"),

    // Stored state
    PENDING_TRANSACTIONS(
            Effect.SHARED,
            Unit.COUNT,
            "pending transactional messages of one shard",
            Size.setting("transaction.undecided-max"),
            "New ones of the producer groups that have the most are rejected.",
            "make the producers commit or roll back, or raise transaction.undecided-max"),
    TRANSACTION_CHECKS(
            Effect.PAUSES_CLIENT,
            Unit.BYTES,
            "transaction checks that producers have yet to read",
            Size.fixed(8 << 20),
            "Checks are skipped, and repeated later.",
            "make the producers' transaction checkers faster"),
    DEDUPLICATION_IDS(
            Effect.SHARED,
            Unit.COUNT,
            "deduplication ids of one shard",
            Size.described("follows the heap"),
            "Sends to topics with a deduplication window are rejected.",
            "shorten the topics' deduplication.window, or raise TERN_HEAP"),
    KEYED_JOBS(
            Effect.SHARED,
            Unit.COUNT,
            "pending keyed jobs of one shard, and the results that are kept for retries",
            Size.described("follows the heap"),
            "Keyed sends to the topics with the most jobs are rejected.",
            "cancel jobs or send fewer, or raise TERN_HEAP"),
    RESCHEDULED_MESSAGES(
            Effect.SHARED,
            Unit.COUNT,
            "waiting timed messages of one shard that were rescheduled",
            Size.fixed(50_000),
            "The topics that have the most can reschedule no further message.",
            "cancel the message and send it again"),
    TABLE_ENTRIES(
            Effect.SHARED,
            Unit.COUNT,
            "entries in a shard's internal table of users, locks, Kafka's groups and in-memory MQTT state",
            Size.ofHeap(1, 200_000, 8_000_000),
            "No entry is added. The last tenth is reserved for users, schedules and other settings.",
            "raise TERN_HEAP, or delete groups, users and MQTT sessions that are no longer needed"),
    TABLE_BYTES(
            Effect.SHARED,
            Unit.BYTES,
            "the size of a shard's internal table",
            new Size("", followHeap(16, 32 << 20, 1 << 30), "a sixteenth of the heap, from 32 MiB to 1 GiB"),
            "No entry is added or enlarged. The last tenth is reserved for users, schedules and other settings.",
            "raise TERN_HEAP, or delete groups, users and MQTT sessions that are no longer needed"),
    INDEX_ROWS(
            Effect.SHARED,
            Unit.COUNT,
            "partitions and in-memory persistent MQTT sessions of one shard",
            Size.described("half of TERN_DIRECT at 40 bytes each, which is 1.2 million with 96 MB"),
            "New topics, partitions and persistent sessions are rejected.",
            "raise TERN_DIRECT, or delete topics that are no longer needed"),
    CREATED_PARTITIONS(
            Effect.SHARED,
            Unit.COUNT,
            "partitions and persistent MQTT sessions that one shard has ever created",
            Size.fixed(2_000_000_000),
            "New topics, partitions and persistent sessions are rejected.",
            "copy the data to a new server with tern copy"),
    SCHEDULES(
            Effect.SHARED,
            Unit.COUNT,
            "schedules",
            Size.fixed(1_000),
            "New schedules are rejected. So are bodies beyond 8 MiB in all.",
            "delete schedules that are no longer needed"),

    // Users and administration
    USERS(
            Effect.SHARED,
            Unit.COUNT,
            "users",
            Size.ofHeap(16, 10_000, 40_000),
            "New users are rejected.",
            "raise TERN_HEAP, delete users that are no longer needed, or log devices in by certificate"),
    TOKENS(
            Effect.SHARED,
            Unit.COUNT,
            "access tokens",
            Size.fixed(10_000),
            "New tokens are rejected.",
            "revoke tokens that are no longer needed"),
    USER_TOKENS(
            Effect.REJECTS_CLIENT,
            Unit.COUNT,
            "access tokens of a user who creates its own",
            Size.fixed(20),
            "The user cannot create further tokens.",
            "revoke one of its tokens, or create the token as an administrator"),
    USER_JOBS(
            Effect.REJECTS_CLIENT,
            Unit.COUNT,
            "running jobs in the groups of a user without the role operator",
            Size.fixed(4),
            "The user's further jobs are rejected.",
            "wait for a job to end, or cancel one"),
    USER_SCHEDULES(
            Effect.REJECTS_CLIENT,
            Unit.COUNT,
            "schedules for the topics of a user without the role operator",
            Size.fixed(100),
            "The user's new schedules are rejected. So are bodies beyond 1 MiB in all.",
            "delete schedules, or create the schedule as an operator"),
    USER_BYTES_IN(
            Effect.PAUSES_CLIENT,
            Unit.BYTES,
            "the bytes per second that one user sends",
            Size.described("the user's quota; none by default"),
            "The user's senders are slowed down. Sends that are over 2 s ahead are rejected as busy. MQTT's wait, and Kafka's until they would time out.",
            "raise the limit with tern user quota, or make the user send less"),
    USER_BYTES_OUT(
            Effect.PAUSES_CLIENT,
            Unit.BYTES,
            "the bytes per second that one user consumes",
            Size.described("the user's quota; none by default"),
            "The user's consumers get their messages later.",
            "raise the limit with tern user quota if the user's lag grows"),
    USER_CONNECTIONS(
            Effect.REJECTS_CLIENT,
            Unit.COUNT,
            "connections of one user",
            Size.described("the user's quota; none by default"),
            "The user's further connections are rejected.",
            "raise the limit with tern user quota, or make the user share its connections"),
    USER_PARTITIONS(
            Effect.REJECTS_CLIENT,
            Unit.COUNT,
            "partitions that one user has created",
            Size.described("the user's quota; none by default"),
            "The user cannot create topics or add partitions.",
            "raise the limit with tern user quota, or delete topics that the user has created"),
    USER_STORED_BYTES(
            Effect.REJECTS_CLIENT,
            Unit.BYTES,
            "the size of one user's stored messages",
            Size.described("the user's quota; none by default"),
            "The user's sends are rejected.",
            "raise the limit with tern user quota, cancel the user's delayed messages with tern timer cancel, "
                    + "or purge its topics or shorten their retention"),
    FAILED_LOGINS(
            Effect.REJECTS_CLIENT,
            Unit.COUNT,
            "failed logins of one name from one address",
            Size.described("10 in a row"),
            "Further logins are rejected unchecked, for a time that grows from 1 s to a minute.",
            "correct the credentials of the client, or block its address"),
    SIGN_OUTS(
            Effect.REJECTS_CLIENT,
            Unit.COUNT,
            "sign-outs from sessions that have not expired yet",
            Size.described("32 for each user, 1,000 in all"),
            "A further sign-out ends all sessions of its user.",
            "use an access token in scripts, instead of signing in and out"),
    ADMIN_JOBS(
            Effect.REJECTS_CLIENT,
            Unit.COUNT,
            "running jobs, such as redrives",
            Size.fixed(Jobs.RUNNING_MAX),
            "Further jobs are rejected.",
            "wait for a job to end, or cancel one"),
    RUNNING_BACKUPS(
            Effect.REJECTS_CLIENT,
            Unit.COUNT,
            "running backups of one shard",
            Size.fixed(8),
            "Further backups are rejected.",
            "wait for a backup to end; an abandoned one ends after 5 minutes"),
    DECLARING_INSTANCES(
            Effect.REJECTS_CLIENT,
            Unit.COUNT,
            "running instances that declare definitions, of one user or one database",
            Size.fixed(2_000),
            "Further instances start without applying their definitions, and keep trying.",
            "give each application a user of its own, or use 'tern apply'"),
    ALERT_DEFINITIONS(
            Effect.REJECTS_CLIENT,
            Unit.COUNT,
            "alert rules, channels or silences",
            Size.fixed(100),
            "Further ones are rejected.",
            "delete those that are no longer needed"),
    ALERTS(
            Effect.REJECTS_CLIENT,
            Unit.COUNT,
            "pending and firing alerts",
            Size.fixed(1_000),
            "Further alerts do not start, and are not notified. Each rule can still have 10.",
            "raise the thresholds of rules that match many topics or groups"),

    // Kafka
    KAFKA_GROUP_SIZE(
            Effect.REJECTS_CLIENT,
            Unit.COUNT,
            "the size of one Kafka group",
            Size.described("follows the heap: 1,000 to 8,000 members, and 1 to 3 MiB of subscriptions or assignments"),
            "Joins fail with GROUP_MAX_SIZE_REACHED.",
            "raise TERN_HEAP, or split the group"),
    KAFKA_FETCH_SESSIONS(
            Effect.PAUSES_CLIENT,
            Unit.BYTES,
            "memory for Kafka's fetch sessions",
            Size.described("a tenth of the memory budget, and a quarter of that for one session"),
            "The consumer gets no session, and names all its partitions in each request.",
            "raise TERN_HEAP if the consumers' bandwidth matters"),
    KAFKA_SHARE_PARTITIONS(
            Effect.REJECTS_CLIENT,
            Unit.COUNT,
            "partitions of one member of a Kafka share group",
            Size.ofHeap(8, 16_384, 1_000_000),
            "Fetches fail with SHARE_SESSION_LIMIT_REACHED. A subscription to more topics than that is rejected.",
            "raise TERN_HEAP, or subscribe to fewer topics in one consumer"),
    KAFKA_PATTERNS(
            Effect.OVERLOAD,
            Unit.COUNT,
            "subscriptions of Kafka's consumers whose regular expression waits to be matched",
            Size.fixed(2_000),
            "The consumers retry.",
            "subscribe by name, or use simpler expressions"),
    KAFKA_PRODUCERS(
            Effect.SHARED,
            Unit.COUNT,
            "pairs of an idempotent Kafka producer and a partition",
            Size.described("400,000 in each part of a shard's table"),
            "Batches of new producers are rejected.",
            "reuse producers instead of creating new ones, or add a shard"),
    KAFKA_TRANSACTIONAL_IDS(
            Effect.SHARED,
            Unit.COUNT,
            "Kafka's transactional ids",
            Size.described("a quarter of the memory budget, at about 1.2 KB each"),
            "New ids are rejected.",
            "reuse transactional ids, or raise TERN_HEAP"),
    KAFKA_OPEN_TRANSACTIONS(
            Effect.SHARED,
            Unit.COUNT,
            "Kafka's open transactions",
            Size.ofHeap(16, 10_000, 50_000),
            "New transactions of the users or addresses that have the most wait.",
            "make the producers commit sooner, or raise TERN_HEAP"),
    KAFKA_TRANSACTION_PARTITIONS(
            Effect.REJECTS_CLIENT,
            Unit.COUNT,
            "partitions in one Kafka transaction",
            Size.ofHeap(16, 10_000, 50_000),
            "Further partitions are rejected.",
            "use smaller transactions, or raise TERN_HEAP"),

    // gRPC and HTTP
    GRPC_CALLS(
            Effect.SHARED,
            Unit.COUNT,
            "gRPC calls in flight, including long polls",
            Size.fixed(20_000),
            "Further calls are rejected.",
            "run fewer consumers, or add a shard"),
    GRPC_CLIENTS(
            Effect.SHARED,
            Unit.COUNT,
            "gRPC clients of one shard",
            Size.described("16,384, with 8 million characters of names and filters"),
            "New clients are rejected.",
            "share clients within a process"),
    HTTP_EVENT_STREAMS(
            Effect.REJECTS_CLIENT,
            Unit.COUNT,
            "event streams, of which each open page of the console has one",
            Size.fixed(64),
            "Further streams get status 429.",
            "close pages of the console"),
    USER_EVENT_STREAMS(
            Effect.REJECTS_CLIENT,
            Unit.COUNT,
            "event streams of a user without the role reader",
            Size.fixed(8),
            "The user's further streams get status 429.",
            "close pages of the console"),
    DECODED_RECORD(
            Effect.REJECTS_CLIENT,
            Unit.COUNT,
            "a record that is decoded with its schema for display",
            Size.described("1 MiB, 200,000 values, 64 levels, 2 MiB as JSON"),
            "The record is shown as bytes, and a search by field skips it.",
            "decode the record with a consumer"),
    SCHEMA_CACHE(
            Effect.PAUSES_CLIENT,
            Unit.BYTES,
            "text of the schemas that a node has cached",
            Size.fixed(2 * 1024 * 1024),
            "The least recently used schemas are dropped, and are fetched again when they are needed.",
            "browse fewer topics with large schemas at once"),
    SCHEMA_LOOKUPS(
            Effect.PAUSES_CLIENT,
            Unit.COUNT,
            "schemas that a node is fetching from the schema registry",
            Size.fixed(256),
            "Further schemas are fetched later. One user may have 16.",
            "check the schema registry's response time"),

    // MQTT
    MQTT_SESSIONS(
            Effect.SHARED,
            Unit.COUNT,
            "persistent MQTT sessions",
            Size.setting("mqtt.sessions-max"),
            "Clients that ask for a new persistent session are rejected.",
            "delete abandoned sessions with 'tern unused', or raise mqtt.sessions-max"),
    MQTT_RETAINED(
            Effect.SHARED,
            Unit.COUNT,
            "retained MQTT messages",
            Size.setting("mqtt.retained-max"),
            "Retained messages for further topics are rejected.",
            "raise mqtt.retained-max, or delete retained messages"),
    MQTT_WILLS(
            Effect.SHARED,
            Unit.BYTES,
            "the size of stored MQTT wills",
            Size.setting("mqtt.wills-size-max"),
            "Further wills are not stored, so a restart loses them. From half the limit, a will of over 4 KiB is rejected.",
            "raise mqtt.wills-size-max, or use smaller wills"),
    MQTT_SUBSCRIPTIONS(
            Effect.REJECTS_CLIENT,
            Unit.COUNT,
            "subscriptions of one MQTT client",
            Size.setting("mqtt.subscriptions-max"),
            "Further subscriptions are rejected.",
            "subscribe with wildcards, or raise mqtt.subscriptions-max"),
    MQTT_FILTERS_LENGTH(
            Effect.REJECTS_CLIENT,
            Unit.COUNT,
            "characters in the filters of one MQTT client",
            Size.setting("mqtt.filters-length-max"),
            "Further subscriptions are rejected.",
            "subscribe with wildcards, or raise mqtt.filters-length-max"),
    MQTT_SESSION_MESSAGES(
            Effect.REJECTS_CLIENT,
            Unit.COUNT,
            "messages queued for one MQTT client",
            Size.setting("mqtt.session-messages-max"),
            "A persistent session loses its oldest messages. Without a queue on disk, at least 100,000 can wait.",
            "make the client read faster or connect more often, or raise mqtt.session-messages-max"),
    MQTT_SESSION_EXPIRY(
            Effect.REJECTS_CLIENT,
            Unit.COUNT,
            "the time for which an offline MQTT session keeps its messages",
            Size.setting("mqtt.session-expiry-max"),
            "The session ends, and its queued messages are dropped.",
            "raise mqtt.session-expiry-max, or delete the sessions of retired clients"),
    MQTT_SLOW_SUBSCRIBER(
            Effect.REJECTS_CLIENT,
            Unit.COUNT,
            "the lag of an MQTT subscriber while memory for deliveries is short",
            Size.described("5 s"),
            "Its QoS 0 messages are dropped.",
            "make the client read faster, or raise TERN_HEAP"),
    MQTT_DELIVERY_MEMORY(
            Effect.OVERLOAD,
            Unit.BYTES,
            "memory for routing MQTT messages and resuming sessions",
            Size.described("what is left of memory-deliveries"),
            "Deliveries wait until subscribers have read earlier ones.",
            "raise TERN_HEAP if subscribers fall behind"),
    MQTT_BRIDGE_STATES(
            Effect.REJECTS_CLIENT,
            Unit.COUNT,
            "states that MQTT bridges publish under $SYS",
            Size.setting("connection.count-max"),
            "The oldest state is dropped, also when memory is short.",
            "give each bridge a fixed client id"),
    MQTT_IN_FLIGHT(
            Effect.PAUSES_CLIENT,
            Unit.COUNT,
            "unacknowledged messages to one MQTT client",
            Size.setting("mqtt.in-flight-max"),
            "Further messages wait. A client may ask for a lower limit.",
            "raise the client's Receive Maximum, or mqtt.in-flight-max"),
    MQTT_RECEIVE(
            Effect.REJECTS_CLIENT,
            Unit.COUNT,
            "unacknowledged messages from one MQTT 5 client",
            Size.setting("mqtt.receive-max"),
            "The connection is closed.",
            "make the client respect the server's Receive Maximum, or raise mqtt.receive-max"),
    MQTT_PACKET_SIZE(
            Effect.REJECTS_CLIENT,
            Unit.BYTES,
            "the size of a packet from an MQTT client",
            Size.setting("mqtt.packet-size-max"),
            "The connection is closed.",
            "send smaller messages, or raise mqtt.packet-size-max"),
    MQTT_HEADER_SIZE(
            Effect.REJECTS_CLIENT,
            Unit.BYTES,
            "the size of an MQTT packet without its payload",
            Size.setting("mqtt.header-size-max"),
            "The connection is closed.",
            "send fewer filters or properties in one packet, or raise mqtt.header-size-max"),
    MQTT_PROPERTIES_SIZE(
            Effect.REJECTS_CLIENT,
            Unit.BYTES,
            "the size of an MQTT message's topic name and properties",
            Size.setting("mqtt.properties-size-max"),
            "The message is rejected.",
            "move data from the properties to the payload"),
    MQTT_CLIENT_PACKET_SIZE(
            Effect.REJECTS_CLIENT,
            Unit.BYTES,
            "the size of a packet to an MQTT 5 client",
            Size.described("the client's Maximum Packet Size"),
            "The message is skipped for that client.",
            "raise the client's Maximum Packet Size"),

    // A queue in a database
    DATABASE_SENDS(
            Effect.OVERLOAD,
            Unit.COUNT,
            "messages that wait to be written to the database",
            Size.fixed(20_000),
            "Sends throw BusyException. They also do at 64 MiB.",
            "send more slowly, or check the database's load"),
    DATABASE_REQUESTS(
            Effect.OVERLOAD,
            Unit.COUNT,
            "requests that wait for one connection to the database",
            Size.fixed(10_000),
            "Calls throw BusyException.",
            "check the database's load"),
    DATABASE_HTTP_GROUPS(
            Effect.SHARED,
            Unit.COUNT,
            "pairs of a group and a topic that one server consumes for HTTP clients",
            Size.fixed(1_024),
            "Receives of further pairs get status 429.",
            "run more servers");

    /** Who shares a limit, and what happens when it is reached. */
    public enum Effect {
        /** All clients share the limit, so any of them may be rejected until an operator acts. */
        SHARED,
        /** All clients share a queue of work, which drains by itself. A healthy server at full load can fill it. */
        OVERLOAD,
        /** Only the client, group or session that exceeds the limit has requests rejected or messages dropped. */
        REJECTS_CLIENT,
        /** Each client has its own limit, and waits when it reaches it. This is ordinary flow control. */
        PAUSES_CLIENT;

        ProblemKind whenNear() {
            return this == SHARED ? ProblemKind.LIMIT_NEAR : whenReached();
        }

        public ProblemKind whenReached() {
            return switch (this) {
                case SHARED -> ProblemKind.LIMIT_REACHED;
                case OVERLOAD -> ProblemKind.OVERLOADED;
                case REJECTS_CLIENT -> ProblemKind.CLIENT_LIMITED;
                case PAUSES_CLIENT -> ProblemKind.CLIENT_PAUSED;
            };
        }
    }

    private enum Unit {
        COUNT,
        BYTES
    }

    /** Where the size of a limit comes from.  */
    private record Size(String setting, int fixed, String text, int heapKibEach, int least, int most) {
        Size(String setting, int fixed, String text) {
            this(setting, fixed, text, 0, 0, 0);
        }

        static Size setting(String key) {
            return new Size(key, 0, "");
        }

        /** For a setting whose default value does not tell the size. */
        static Size setting(String key, String text) {
            return new Size(key, 0, text);
        }

        static Size fixed(int max) {
            return new Size("", max, "");
        }

        /** One for each so many KiB of heap, within the bounds. */
        static Size ofHeap(int kibEach, int min, int max) {
            return new Size("", followHeap(kibEach * KIB, min, max), "", kibEach, min, max);
        }

        static Size described(String text) {
            return new Size("", 0, text);
        }
    }

    private static final int KIB = 1024;
    private static final int MIB = KIB * KIB;

    private final Effect effect;
    private final Unit unit;
    private final String description;

    @SuppressWarnings("ImmutableEnumChecker") // a record of strings and numbers
    private final Size size;

    private final String consequence;
    private final String remedy;

    /** A category of the memory budget. */
    LimitKind(String content) {
        this(
                Effect.SHARED,
                Unit.BYTES,
                "memory for " + content,
                Size.setting("memory.budget-size", "a share of it, by default of 60 % of the heap"),
                "Requests of the largest owners are rejected.",
                "raise TERN_HEAP, which the budget follows, or delete what is no longer needed");
    }

    LimitKind(Effect effect, Unit unit, String description, Size size, String consequence, String remedy) {
        this.effect = effect;
        this.unit = unit;
        this.description = description;
        this.size = size;
        this.consequence = consequence;
        this.remedy = remedy;
    }

    /** Returns the size of a limit that allows one unit for each so many bytes of this JVM's heap, within the bounds. */
    public static int followHeap(int heapBytesEach, int min, int max) {
        return (int) Math.max(min, Math.min(max, Runtime.getRuntime().maxMemory() / heapBytesEach));
    }

    public String code() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public Effect effect() {
        return effect;
    }

    /** Returns whether each user has the limit, is hit under its name, and has a problem of its own when it reaches it. */
    public boolean isPerUser() {
        return name().startsWith("USER_");
    }

    public String description() {
        return description;
    }

    /** Returns the key of the setting that changes the limit; empty if there is none. */
    public String setting() {
        return size.setting;
    }

    /** Returns the size of a limit that is one number for the life of the process. The code that enforces the limit takes it from here. */
    public int max() {
        if (size.fixed == 0) {
            throw new IllegalStateException(code() + " has no fixed size");
        }
        return size.fixed;
    }

    /** Returns the size for the manual; empty if the default of the {@link #setting} tells it. */
    public String sizeText() {
        if (size.heapKibEach > 0) {
            return "one for each " + size.heapKibEach + " KiB of heap, from " + format(size.least) + " to "
                    + format(size.most);
        }
        return size.fixed == 0 || !size.text.isEmpty() ? size.text : format(size.fixed);
    }

    /** Returns sentences that say what happens at the limit. */
    public String consequence() {
        return consequence;
    }

    public String remedy() {
        return remedy;
    }

    /** Formats an amount in this limit's unit. */
    String format(long amount) {
        if (unit == Unit.COUNT) {
            return String.format(Locale.ROOT, "%,d", amount);
        }
        return amount > 0 && amount % MIB == 0 ? amount / MIB + " MiB" : amount / KIB + " KiB";
    }
}
