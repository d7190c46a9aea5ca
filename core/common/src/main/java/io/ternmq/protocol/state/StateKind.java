package io.ternmq.protocol.state;

/** The kinds of the server's own state. The module that owns a kind declares its {@link StateType}. */
public enum StateKind {
    ACCOUNT(1),
    ACCESS_TOKEN(2),
    HAS_USERS(3),
    KEY_FINGERPRINT(4),
    QUOTA(160),
    USER_PARTITIONS(161),
    USER_STORED_BYTES(162),
    ALERT_RULE(5),
    ALERT_CHANNEL(6),
    ALERT_SILENCE(7),
    NOTIFIED_ALERTS(8),

    GROUP_STATE(10),
    GROUP_MEMBER(11),
    OFFSET_METADATA(12),
    QUEUE_LOCK(13),
    LANE(14),
    REQUEST_MODE(15),
    REDRIVE_MARKS(16),
    RESOLVED_PAGE(250),
    KAFKA_ONLY(17),
    GROUP_LAST_USED(18),
    GROUP_UNUSED(19),
    GROUP_DECLARED(172),
    SUBSCRIPTION(230),
    UNSUBSCRIBED(231),
    LATE_START(232),
    RETENTION_LOSSES(233),
    TRANSACTIONAL_ID(140),
    PENDING_OFFSET(141),

    SCHEDULE(20),
    SCHEDULE_PROGRESS(21),
    LIVE_SETTING(22),
    REPLICATION_FACTOR(23),
    CLOCK_JUMPS(24),
    CLOCK_HISTORY(25),
    SWEEP_BEFORE(26),
    RETENTION_UNTIL(27),
    TOPIC_DELETED_AT(28),
    SCHEDULE_PAYER(163),

    DEFINITION_OWNER(170),
    DECLARING_INSTANCE(171),
    CLEANER_CHECKPOINT(120),
    ERASURE(121),

    LAST_BACKUP(30),
    LAST_OWN_BACKUP(31),
    BACKUP_ATTEMPTS(32),
    BACKUP_POSITIONS(33),
    RESTORE_ID(34),
    RESTORE_POINT(35),
    RETENTION_HOLD(36),
    SITE(200),
    SITE_FENCE(201),
    STANDBY_LEVEL(202),
    FORWARD_CURSOR(130),
    FORWARD_MARK(131),

    MQTT_SESSION(50),
    MQTT_SUBSCRIPTIONS(51),
    MQTT_FLIGHT(52),
    MQTT_EXPIRY(53),
    MQTT_DROPPED(54),
    MQTT_UNPARKED(55),
    MQTT_WILL(56),
    MQTT_RECEIPT(57),
    MQTT_RETAINED(58),
    MQTT_RETAINED_PAGED(59),
    MQTT_PAGE(60),
    MQTT_DELAYED(61),
    MQTT_QUEUED(62),
    MQTT_TOPIC_MAP(63),
    MQTT_GROUP_START(64),
    MQTT_FOLLOWED(65),
    MQTT_LINK_EPOCH(66),
    MQTT_HOME_EPOCH(67),
    MQTT_LEGACY_TOPIC_ID(68),
    MQTT_BEHIND(69),
    MQTT_RETAIN_FILTERS(79),

    APPLIED_VERSION(40),
    VERSION_BASE(41),
    TOPICS_DELETED(42),
    GROUPS_DELETED(43),
    SHARD_COUNT(100),
    ADDED_SHARD(101),
    FORMER_PLACEMENT(102),
    DELETING_TOPIC(44),
    DELETING_GROUP(45),
    DELETING_GROUP_WITH_OFFSETS(46),
    DEAD_LETTER_RETENTION_COPIED(47),
    PARTITION_EPOCHS(110),
    HIGHEST_EPOCH(111),
    UNCERTAIN_LOG_END(112),
    CLUSTER_ID(190),
    ;

    private static final StateKind[] ALL = values();

    private final int code;

    StateKind(int code) {
        this.code = code;
    }

    /** @throws IllegalArgumentException if this version does not know the code */
    public static StateKind of(int code) {
        for (StateKind kind : ALL) {
            if (kind.code == code) {
                return kind;
            }
        }
        throw new IllegalArgumentException("kind of state: " + code
                + " (expected: one this version knows; the log was written by a newer TernMQ)");
    }

    /** Returns the stored number, which is never reused. */
    public int code() {
        return code;
    }

    /** Returns whether values must never be shown. */
    public boolean isSecret() {
        return this == ACCOUNT || this == ACCESS_TOKEN || this == KEY_FINGERPRINT || this == ALERT_CHANNEL;
    }
}
