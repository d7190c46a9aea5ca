package io.ternmq.protocol.remoting;

import java.util.Arrays;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Decodes the ext fields of {@link RequestCode#SEND_MESSAGE} (long names), and of {@link RequestCode#SEND_MESSAGE_V2}
 * and {@link RequestCode#SEND_BATCH_MESSAGE} (one-letter names). Reusable: {@link #read} overwrites all fields. Not
 * thread-safe.
 */
public final class SendRequest {
    /**
     * A request field that only TernMQ's client sets. If it is present, the response may omit the offset message ids.
     */
    public static final String WITHOUT_IDS = "noIds";

    /** A request field that only TernMQ's client sets; see {@link io.ternmq.protocol.send.SendTarget#routeSize}. */
    public static final String ROUTE_SIZE = "routeSize";

    /** A request field that only TernMQ's client sets; see {@link io.ternmq.protocol.message.BatchBody#bornTimestamp}. */
    public static final String BORN_TIMES = "bornTimes";

    /** A request field that only TernMQ's client sets; see {@link io.ternmq.protocol.send.SendOptions#format}. */
    public static final String OPTIONS = "options";

    /** A request field that only TernMQ's client sets: the queue of each message of a batch, separated by commas. */
    public static final String QUEUE_IDS = "queueIds";

    /** The field of a route that tells TernMQ's client that the server accepts {@link #QUEUE_IDS}. */
    public static final String ATOMIC_LISTS = "atomicLists";

    /** The queue of a request with {@link #QUEUE_IDS}, so that a server without that field rejects it. */
    public static final int SEVERAL_QUEUES = Integer.MAX_VALUE;

    /** The sender's timeout in milliseconds, if it is below the usual one. A throttled send is answered within it. */
    public static final String SHORT_TIMEOUT = "timeoutMs";

    /** The default of RocketMQ's clients and of ours. */
    public static final long USUAL_TIMEOUT_MS = 3_000;

    private static final byte[] NO_BYTES = {};
    /** The long names, in the order of their one-letter names: index 0 is 'a'. */
    private static final String[] LONG_NAMES = {
        "producerGroup",
        "topic",
        "defaultTopic",
        "defaultTopicQueueNums",
        "queueId",
        "sysFlag",
        "bornTimestamp",
        "flag",
        "properties",
        "reconsumeTimes",
        "unitMode",
        "maxReconsumeTimes",
        "batch"
    };

    private static final int PRODUCER_GROUP = 0;
    private static final int TOPIC = 1;
    private static final int DEFAULT_TOPIC = 2;
    private static final int DEFAULT_TOPIC_QUEUES = 3;
    private static final int QUEUE_ID = 4;
    private static final int SYS_FLAG = 5;
    private static final int BORN_TIMESTAMP = 6;
    private static final int FLAG = 7;
    private static final int PROPERTIES = 8;
    private static final int RECONSUME_TIMES = 9;
    private static final int UNIT_MODE = 10;
    private static final int MAX_RECONSUME_TIMES = 11;
    private static final int BATCH = 12;

    private final NameCache names;
    /** The ext field index of each name; -1 if it is missing. */
    private final int[] fieldOf = new int[LONG_NAMES.length];

    private final UnsafeBuffer properties = new UnsafeBuffer(NO_BYTES);
    private String producerGroup = "";
    private String topic = "";
    private String defaultTopic = "";
    private int defaultTopicQueues;
    private int queueId;
    private int sysFlag;
    private long bornTimestamp;
    private int flag;
    private int reconsumeTimes;
    private boolean unitMode;
    private int maxReconsumeTimes;
    private boolean batch;
    private int routeSize;

    public SendRequest(NameCache names) {
        this.names = names;
    }

    /**
     * Decodes a send request and returns this. The frame's header is referenced, not copied.
     *
     * @throws BadFieldException if a field is missing or invalid
     */
    public SendRequest read(RemotingFrame frame) {
        if (frame.code() == RequestCode.SEND_MESSAGE || frame.code() == RequestCode.SEND_REPLY_MESSAGE) {
            findLongNames(frame.fields());
        } else {
            findLetters(frame.fields());
        }
        producerGroup = name(frame, PRODUCER_GROUP);
        topic = name(frame, TOPIC);
        defaultTopic = name(frame, DEFAULT_TOPIC);
        defaultTopicQueues = intValue(frame, DEFAULT_TOPIC_QUEUES);
        queueId = intValue(frame, QUEUE_ID);
        sysFlag = intValue(frame, SYS_FLAG);
        bornTimestamp = frame.longValue(LONG_NAMES[BORN_TIMESTAMP], required(BORN_TIMESTAMP));
        flag = intValue(frame, FLAG);
        wrap(properties, frame, PROPERTIES);
        reconsumeTimes = intValue(frame, RECONSUME_TIMES, 0);
        unitMode = booleanValue(frame, UNIT_MODE);
        maxReconsumeTimes = intValue(frame, MAX_RECONSUME_TIMES, -1);
        batch = frame.code() == RequestCode.SEND_BATCH_MESSAGE || booleanValue(frame, BATCH);
        int routeField = frame.fields().find(ROUTE_SIZE);
        routeSize = routeField < 0 ? 0 : Math.max(0, frame.intValue(ROUTE_SIZE, routeField));
        return this;
    }

    public String producerGroup() {
        return producerGroup;
    }

    public String topic() {
        return topic;
    }

    /** Returns the template topic for auto-creation. */
    public String defaultTopic() {
        return defaultTopic;
    }

    /** Returns the queue count for an auto-created topic. */
    public int defaultTopicQueues() {
        return defaultTopicQueues;
    }

    /** Returns the target queue; negative means any. */
    public int queueId() {
        return queueId;
    }

    /** Returns the unvalidated {@link io.ternmq.protocol.message.SysFlag} bits sent by the client. */
    public int sysFlag() {
        return sysFlag;
    }

    /** Returns the producer's timestamp, in epoch milliseconds. */
    public long bornTimestamp() {
        return bornTimestamp;
    }

    public int flag() {
        return flag;
    }

    /** Returns the encoded properties, possibly empty; valid until the next {@link #read}. */
    public DirectBuffer properties() {
        return properties;
    }

    /** Returns the number of times a retried message was sent back; 0 if unspecified. */
    public int reconsumeTimes() {
        return reconsumeTimes;
    }

    /** Returns RocketMQ's unit mode flag; false if unspecified. */
    public boolean unitMode() {
        return unitMode;
    }

    /** Returns the retry limit of a retried message; -1 if unspecified. */
    public int maxReconsumeTimes() {
        return maxReconsumeTimes;
    }

    /** Returns whether the body is a {@link io.ternmq.protocol.message.BatchBody}. */
    public boolean isBatch() {
        return batch;
    }

    /** Returns 0 if unspecified. */
    public int routeSize() {
        return routeSize;
    }

    private void findLetters(HeaderFields fields) {
        Arrays.fill(fieldOf, -1);
        byte[] text = fields.text();
        for (int field = 0; field < fields.count(); field++) {
            int begin = fields.nameBegin(field);
            int letter = fields.nameEnd(field) - begin == 1 ? text[begin] - 'a' : -1;
            if (letter >= 0 && letter < fieldOf.length) {
                fieldOf[letter] = field;
            }
        }
    }

    private void findLongNames(HeaderFields fields) {
        for (int i = 0; i < LONG_NAMES.length; i++) {
            fieldOf[i] = fields.find(LONG_NAMES[i]);
        }
    }

    private String name(RemotingFrame frame, int which) {
        int field = required(which);
        HeaderFields fields = frame.fields();
        return names.string(fields.text(), fields.valueBegin(field), fields.valueEnd(field));
    }

    private void wrap(UnsafeBuffer view, RemotingFrame frame, int which) {
        int field = fieldOf[which];
        if (field < 0) {
            view.wrap(NO_BYTES);
            return;
        }
        HeaderFields fields = frame.fields();
        int begin = fields.valueBegin(field);
        view.wrap(fields.text(), begin, fields.valueEnd(field) - begin);
    }

    private int intValue(RemotingFrame frame, int which) {
        return frame.intValue(LONG_NAMES[which], required(which));
    }

    private int intValue(RemotingFrame frame, int which, int absent) {
        return fieldOf[which] < 0 ? absent : frame.intValue(LONG_NAMES[which], fieldOf[which]);
    }

    private boolean booleanValue(RemotingFrame frame, int which) {
        return fieldOf[which] >= 0 && frame.booleanValue(fieldOf[which]);
    }

    private int required(int which) {
        if (fieldOf[which] < 0) {
            throw new BadFieldException(LONG_NAMES[which], null, "a value");
        }
        return fieldOf[which];
    }
}
