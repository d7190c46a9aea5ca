package io.ternmq.broker.send;

import io.ternmq.protocol.attribute.MessageType;
import io.ternmq.protocol.message.MqttOrigin;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.PropertyScanner;
import io.ternmq.protocol.message.TagHash;
import io.ternmq.shard.command.KeyHashes;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;

/** The message properties that the broker interprets, parsed in one pass. Reusable; not thread-safe. */
final class SentProperties {
    private final PropertyScanner scanner = new PropertyScanner();
    private final KeyHashes keys = new KeyHashes();

    /** The names of the properties that ask for a delivery time. */
    private final List<String> timerNames = new ArrayList<>(1);

    private boolean timerStored;
    private int tagHash;
    private int uniqueKeyIndex;
    private int uniqueKeyLength;
    private boolean delayed;
    private boolean cancelling;
    private boolean transactional;
    private boolean request;
    private boolean keyed;
    private boolean ordered;
    private boolean leased;
    private boolean regional;
    private boolean prioritized;
    private boolean lite;
    private boolean expiring;
    private boolean redriven;
    private boolean namingPayer;
    private boolean namingMqttClient;
    private boolean possiblyNamingMqttUser;

    /** Parses the properties in the buffer. Key hashes are computed for the given topic. */
    void scan(String topic, DirectBuffer buffer, int index, int length) {
        keys.begin(topic);
        tagHash = 0;
        uniqueKeyIndex = 0;
        uniqueKeyLength = 0;
        delayed = false;
        timerNames.clear();
        timerStored = false;
        cancelling = false;
        transactional = false;
        request = false;
        keyed = false;
        ordered = false;
        leased = false;
        regional = false;
        prioritized = false;
        lite = false;
        expiring = false;
        redriven = false;
        namingPayer = false;
        namingMqttClient = false;
        possiblyNamingMqttUser = false;
        scanner.wrap(buffer, index, length);
        while (scanner.next()) {
            parseProperty(buffer);
        }
    }

    /** Returns a new array with the hash of topic and key for each of the message's keys. */
    long[] keyHashes() {
        return keys.toArray();
    }

    long topicSeed() {
        return keys.topicSeed();
    }

    int tagHash() {
        return tagHash;
    }

    int uniqueKeyIndex() {
        return uniqueKeyIndex;
    }

    /** Returns the unique key's length in bytes; 0 if there is none. */
    int uniqueKeyLength() {
        return uniqueKeyLength;
    }

    /** Returns whether a delay level is set, even level 0. */
    boolean isDelayed() {
        return delayed;
    }

    /** Returns whether a delivery time is set, even a past one. */
    boolean isTimed() {
        return !timerNames.isEmpty();
    }

    /** Returns whether one of the properties that {@code TimerRule.dueMs} reads is set. */
    boolean hasTimerProperty(String name) {
        return name.equals(PropertyNames.TIMER_OUT_MS) ? timerStored : timerNames.contains(name);
    }

    /** Returns whether the message cancels a timed message. */
    boolean isCancelling() {
        return cancelling;
    }

    boolean isTransactional() {
        return transactional;
    }

    /** Returns whether the sender expects a reply. */
    boolean isRequest() {
        return request;
    }

    /** Returns whether the sender set a key. The unique key, which every message has, does not count. */
    boolean isKeyed() {
        return keyed;
    }

    boolean isOrdered() {
        return ordered;
    }

    /** Returns whether the message still carries a lease handle from an earlier delivery, which must be removed. */
    boolean isLeased() {
        return leased;
    }

    /** Returns whether the region property is already set, as on a previously consumed message. */
    boolean hasRegion() {
        return regional;
    }

    /** Returns whether this is a redriven or rescheduled message, which is stored again under the same id on purpose. */
    boolean isRedriven() {
        return redriven;
    }

    /** Returns whether the message targets a lite topic, which only RocketMQ supports. */
    boolean isLite() {
        return lite;
    }

    boolean isExpiring() {
        return expiring;
    }

    boolean hasPayer() {
        return namingPayer;
    }

    boolean hasMqttClient() {
        return namingMqttClient;
    }

    /** Also returns true for binary headers, which are not decoded here. */
    boolean mayHaveMqttUser() {
        return possiblyNamingMqttUser;
    }

    MessageType kind() {
        if (transactional) {
            return MessageType.TRANSACTION;
        }
        if (delayed || isTimed()) {
            return MessageType.DELAY;
        }
        if (ordered) {
            return MessageType.FIFO;
        }
        return prioritized ? MessageType.PRIORITY : MessageType.NORMAL;
    }

    private void addTimerName(String name) {
        if (!timerNames.contains(name)) {
            timerNames.add(name);
        }
    }

    private void parseProperty(DirectBuffer buffer) {
        if (scanner.nameIs(PropertyNames.UNIQUE_KEY)) {
            uniqueKeyIndex = scanner.valueIndex();
            uniqueKeyLength = scanner.valueLength();
            keys.addKey(buffer, uniqueKeyIndex, uniqueKeyLength);
        } else if (scanner.nameIs(PropertyNames.TAGS)) {
            tagHash = TagHash.of(buffer, scanner.valueIndex(), scanner.valueLength());
        } else if (scanner.nameIs(PropertyNames.KEYS)) {
            keyed |= keys.addKeys(buffer, scanner.valueIndex(), scanner.valueLength());
        } else if (scanner.isBinaryKey()) {
            keyed |= scanner.valueLength() > 0;
            keys.addKey(buffer, scanner.valueIndex(), scanner.valueLength());
        } else if (scanner.nameIs(PropertyNames.DELAY_LEVEL)) {
            delayed = true;
        } else if (scanner.nameIs(PropertyNames.TRANSACTION_PREPARED)) {
            transactional = buffer.getByte(scanner.valueIndex()) == 't';
        } else if (scanner.nameIs(PropertyNames.REPLY_TO_CLIENT)) {
            request = true;
        } else if (scanner.nameIs(PropertyNames.TIMER_DELIVER_MS)) {
            addTimerName(PropertyNames.TIMER_DELIVER_MS);
        } else if (scanner.nameIs(PropertyNames.TIMER_DELAY_SECONDS)) {
            addTimerName(PropertyNames.TIMER_DELAY_SECONDS);
        } else if (scanner.nameIs(PropertyNames.TIMER_DELAY_MS)) {
            addTimerName(PropertyNames.TIMER_DELAY_MS);
        } else if (scanner.nameIs(PropertyNames.TIMER_OUT_MS)) {
            timerStored = true;
        } else if (scanner.nameIs(PropertyNames.TIMER_CANCELLED_KEY)) {
            cancelling = true;
        } else if (scanner.nameIs(PropertyNames.SHARDING_KEY)) {
            ordered = true;
        } else if (scanner.nameIs(PropertyNames.POP_CHECK)) {
            leased = true;
        } else if (scanner.nameIs(PropertyNames.MSG_REGION)) {
            regional = true;
        } else if (scanner.nameIs(PropertyNames.PRIORITY)) {
            prioritized = true;
        } else if (scanner.nameIs(PropertyNames.LITE_TOPIC)) {
            lite = true;
        } else if (scanner.nameIs(PropertyNames.EXPIRES_AT_MS)) {
            expiring = true;
        } else if (scanner.nameIs(PropertyNames.REDRIVEN_FROM) || scanner.nameIs(PropertyNames.RESCHEDULED)) {
            redriven = true;
        } else if (scanner.nameIs(PropertyNames.PAYER)) {
            namingPayer = true;
        } else if (scanner.nameIs(MqttOrigin.CLIENT)) {
            namingMqttClient = true;
        } else if (scanner.nameIs(MqttOrigin.USER) || scanner.isBinaryHeaders()) {
            possiblyNamingMqttUser = true;
        }
    }
}
