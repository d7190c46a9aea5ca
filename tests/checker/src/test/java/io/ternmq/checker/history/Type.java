package io.ternmq.checker.history;

/** The types of {@link Operation}, and what their fields mean. */
public enum Type {
    /** The value is the retention time in microseconds, or 0 for no expiry. The key lists the topic's traits. */
    CREATE_TOPIC,
    /** Changes the partition count of the topic. */
    SET_PARTITIONS,
    /** Deletes the topic with its messages. */
    DELETE_TOPIC,
    /** Deletes the topic's messages. */
    PURGE,
    /** Sets a setting of the group to the value. */
    CONFIGURE,
    /** Has set the concurrency limit of the group's fair keys to the value. */
    LIMIT_KEYS,
    /** A consumer holds a lease of the fair key throughout. The lease began at most the value's microseconds earlier. */
    HOLD,
    /** Reads the setting of the group. */
    DESCRIBE,
    /** The key is the ordering key, and the value is the delay in microseconds. */
    SEND,
    /** Declares that the actor's client numbers its sends, so that its retries are stored once. */
    IDEMPOTENT_PRODUCER,
    /** Sends the numbers from 0 to below the value to one partition of a new topic. They are too many for single sends. */
    BURST,
    /** Reads a burst back. The key lists the stored numbers in their order, as ranges such as {@code 0-99,200-299}. */
    BURST_READ,
    /** Declares that the limit for recovery does not apply to the group, or without a group, to the actor. */
    UNTIMED,
    /**
     * Creates a schedule that sends to the topic. The value is its interval in microseconds, and
     * {@link Field#SCHEDULED_FOR} the true time of the operation's end.
     */
    SCHEDULE,
    /** A schedule's message that the read with the same key returned. */
    TICK,
    /** Takes all rights from the user that the key names, for good. That user is the actor of its own operations. */
    REVOKE,
    /** Asks for the offset that a partition's next message will get. */
    END_OFFSET,
    /** Commits the group's offset in the partition, which is durable before the response. */
    OFFSET_COMMIT,
    /** Reads the group's committed offset in the partition, or -1. */
    OFFSET_FETCH,
    /** Sends a transactional message. */
    PREPARE,
    /** The application or its transaction checker decides: the value is 1 for a commit, and 0 for a rollback. */
    DECIDE,
    /** Begins the transaction of Kafka's producer that the key names. The value is its timeout in microseconds. */
    BEGIN,
    /** Sends an output of {@link Field#INPUT} in the transaction that the key names. */
    TRANSACTIONAL_SEND,
    /** Commits the transaction that the key names, with any number of retries. */
    COMMIT,
    /** Aborts the transaction that the key names. */
    ABORT,
    /** Starts a second producer with the transactional id of the open transaction that the key names. */
    FENCE,
    /** Leaves the transaction that the key names to its timeout. */
    ABANDON,
    /** The coordinator gets the previous transaction's EndTxn again, during the transaction that the key names. */
    REPLAY,
    /**
     * Kafka Streams emits one side of the {@link Transfer} in {@link Field#INPUT}, and may or may not commit it. The
     * value is the new balance of the account in {@link Field#KEY}.
     */
    POSTING,
    /** Sends a message and inserts a row into the table that the key names, in one database transaction. The value is the delay in microseconds. */
    JOINED_SEND,
    /** Cancels a delayed message. It fails if the message was delivered already. The key is its job key, if any. */
    CANCEL,
    /**
     * The value is the lease in microseconds, or 0 if the client renews it. The key lists the group's traits, and the
     * fields are those that its filter requires.
     */
    SUBSCRIBE,
    /**
     * OK if the handler succeeded, FAILED if it threw, and UNKNOWN if the consumer abandoned the lease. The key is the
     * consumer's lane.
     */
    DELIVER,
    /** Acknowledges a delivery. */
    ACK,
    /** An operator found the message in the group's dead-letter queue. The value is the group's attempt limit. */
    DEAD_LETTER,
    /** Reads a whole topic or table. The key identifies the read, and the value is 1 once all senders have stopped. */
    READ,
    /** A message that the read with the same key returned. The value is its store time in milliseconds. */
    STORED,
    /**
     * Restores the topic, or all topics if it is empty. Its period is the restore point, as exactly as that is known.
     * The key identifies the restore.
     */
    RESTORE,
    /** A message that the restore with the same key holds. */
    RESTORED,
    /** An application has started all its workloads. */
    STARTED,
    /** The application has completed a final read of every topic and table. */
    ALL_READ,
    /** A fault, from its injection to its healing. The key is its name. */
    FAULT,
    /** In this period, the machine's clock was ahead by the value, in seconds. It was behind if that is negative. */
    CLOCK_JUMP,
    /** From the end of the machine's process to its next start. */
    DOWNTIME,
    /** The machine was paused, or its disk or database did not work. With a key, only its link to that machine. */
    OUTAGE,
    /** The machine led the shard whose number is the value, or tried to. The value -1 stands for all shards. */
    LEADER,
    /** Declares that the queue is in a database. Its processes share locks, so all of them count as leaders. */
    DATABASE,
    /** The machine's process died at a crash point. */
    CRASH_POINT,
    /** A commit was decided, and a node died before its markers. The key is "coordinator" or "participant". */
    DECISION_CRASH,
    /** The value is the size of the machine's segment files of the shard in the key. The offset is the log's end. */
    LOG_SIZE,
    /** No file holds the positions from the value on, although the shard in the key has earlier and later segments. */
    LOG_GAP,
    /** Declares that freed segments are deleted within seconds. The value is their size in bytes. */
    SHORT_GRACE,
    /** Declares that the run must reach the state that the key names. */
    GOAL,
    /** A restore, or a database failover with asynchronous replication, discarded the commits of this period. */
    LOST_COMMITS,
    /** An unplanned promotion may have discarded the commits of this period, which ends when the clients have moved. */
    LOST_SITE,
    /** The machine has replaced a site, and nothing may be lost. */
    PLANNED_SWITCH,
    /** Appends the messages that only a replaced site has. The value is their number. */
    TAIL,
    /** The site could not reach its backup destination. With the key "full", it could still read it. */
    STORE_OUTAGE,
    /** Sends directly to a machine of the site. The value is the number of promotions that have led to that site. */
    PROBE,
    /** In this period, no node could reach a majority of the members. */
    NO_QUORUM,
    /** The node stood for election in the shard whose number is the value. */
    ELECTION,
    /**
     * Another node had stood for election in the shard whose number is the value, and this leader had not noticed. The
     * offset is the longest time that one of its threads waited for a CPU meanwhile, in microseconds.
     */
    STALE_LEADER,
    /** A process exited by itself. It is OK if a fault explains that. */
    EXIT,
    /** A period without faults. It starts when all faults are healed. */
    RECOVERY,
    /** All replicas that should exist are members and have caught up. */
    IN_SYNC,
    /** A fault that lasts until the actor lists the problem in the key. */
    LASTING_FAULT,
    /** Reads the actor's health. The key lists the problems that keep it from being up. */
    PROBLEMS,
    /** Waits, after the last recovery, until the servers list no problems except those in the key. */
    ALL_CLEAR,
    /** The value is the checksum of the actor's copy of the log range that the key names. */
    REPLICA
}
