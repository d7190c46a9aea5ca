package io.ternmq.mqtt.connection;

import static io.ternmq.mqtt.connection.PacketProperty.AUTHENTICATION_DATA;
import static io.ternmq.mqtt.connection.PacketProperty.AUTHENTICATION_METHOD;
import static io.ternmq.mqtt.connection.PacketProperty.CONTENT_TYPE;
import static io.ternmq.mqtt.connection.PacketProperty.CORRELATION_DATA;
import static io.ternmq.mqtt.connection.PacketProperty.MAXIMUM_PACKET_SIZE;
import static io.ternmq.mqtt.connection.PacketProperty.MESSAGE_EXPIRY;
import static io.ternmq.mqtt.connection.PacketProperty.PAYLOAD_FORMAT;
import static io.ternmq.mqtt.connection.PacketProperty.REASON_STRING;
import static io.ternmq.mqtt.connection.PacketProperty.RECEIVE_MAXIMUM;
import static io.ternmq.mqtt.connection.PacketProperty.REQUEST_PROBLEM_INFORMATION;
import static io.ternmq.mqtt.connection.PacketProperty.REQUEST_RESPONSE_INFORMATION;
import static io.ternmq.mqtt.connection.PacketProperty.RESPONSE_TOPIC;
import static io.ternmq.mqtt.connection.PacketProperty.SERVER_REFERENCE;
import static io.ternmq.mqtt.connection.PacketProperty.SESSION_EXPIRY;
import static io.ternmq.mqtt.connection.PacketProperty.SUBSCRIPTION_IDENTIFIER;
import static io.ternmq.mqtt.connection.PacketProperty.TOPIC_ALIAS;
import static io.ternmq.mqtt.connection.PacketProperty.TOPIC_ALIAS_MAXIMUM;
import static io.ternmq.mqtt.connection.PacketProperty.USER_PROPERTY;
import static io.ternmq.mqtt.connection.PacketProperty.WILL_DELAY;
import static io.ternmq.mqtt.connection.PacketRejection.malformed;
import static io.ternmq.mqtt.connection.PacketRejection.protocolError;

import io.netty.buffer.ByteBuf;
import io.ternmq.mqtt.message.PublishContent;
import io.ternmq.mqtt.session.SubscriptionRequest;
import io.ternmq.mqtt.session.SubscriptionRequest.RetainHandling;
import io.ternmq.mqtt.topic.SharedFilter;
import io.ternmq.protocol.mqtt.TopicFilter;
import io.ternmq.protocol.mqtt.TopicName;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the packets of one connection, and rejects all that the specification calls malformed or a protocol error.
 * Netty's decoder accepts many of those, and rejects the protocol level of a Mosquitto bridge. Not thread-safe.
 */
final class PacketDecoder {
    private static final Set<PacketProperty> OF_CONNECT = EnumSet.of(
            SESSION_EXPIRY,
            RECEIVE_MAXIMUM,
            MAXIMUM_PACKET_SIZE,
            TOPIC_ALIAS_MAXIMUM,
            REQUEST_RESPONSE_INFORMATION,
            REQUEST_PROBLEM_INFORMATION,
            USER_PROPERTY,
            AUTHENTICATION_METHOD,
            AUTHENTICATION_DATA);
    private static final Set<PacketProperty> OF_WILL = EnumSet.of(
            WILL_DELAY, PAYLOAD_FORMAT, MESSAGE_EXPIRY, CONTENT_TYPE, RESPONSE_TOPIC, CORRELATION_DATA, USER_PROPERTY);
    private static final Set<PacketProperty> OF_PUBLISH = EnumSet.of(
            TOPIC_ALIAS,
            SUBSCRIPTION_IDENTIFIER,
            PAYLOAD_FORMAT,
            MESSAGE_EXPIRY,
            CONTENT_TYPE,
            RESPONSE_TOPIC,
            CORRELATION_DATA,
            USER_PROPERTY);
    private static final Set<PacketProperty> OF_REPLY = EnumSet.of(REASON_STRING, USER_PROPERTY);
    private static final Set<PacketProperty> OF_SUBSCRIBE = EnumSet.of(SUBSCRIPTION_IDENTIFIER, USER_PROPERTY);
    private static final Set<PacketProperty> OF_UNSUBSCRIBE = EnumSet.of(USER_PROPERTY);
    private static final Set<PacketProperty> OF_DISCONNECT =
            EnumSet.of(SESSION_EXPIRY, REASON_STRING, USER_PROPERTY, SERVER_REFERENCE);

    /** Mosquitto's bridges add this bit to the protocol level. */
    private static final int BRIDGE = 0x80;

    private static final int CONNECT_RESERVED = 0x01;
    private static final int CLEAN_START = 0x02;
    private static final int HAS_WILL = 0x04;
    private static final int WILL_QOS = 0x18;
    private static final int WILL_QOS_SHIFT = 3;
    private static final int WILL_RETAIN = 0x20;
    private static final int HAS_PASSWORD = 0x40;
    private static final int HAS_USER_NAME = 0x80;

    private static final int OPTION_QOS = 0x03;
    private static final int NO_LOCAL = 0x04;
    private static final int RETAIN_AS_PUBLISHED = 0x08;
    private static final int RETAIN_HANDLING_SHIFT = 4;
    private static final int OPTIONS_OF_V5 = 0x3F;

    private static final int QOS_MAX = 2;
    private static final int RECEIVE_MAX_DEFAULT = 65_535;
    private static final ClientPacket PING = new ClientPacket.Ping();

    private ClientOptions options = ClientOptions.UNKNOWN;
    private boolean hasSeenConnect;

    /** Returns the options of the CONNECT, as far as it could be decoded. */
    ClientOptions options() {
        return options;
    }

    /**
     * Decodes one whole packet. The result does not refer to the buffer.
     *
     * @throws PacketRejection after which the connection must be closed
     */
    ClientPacket decode(ByteBuf frame) {
        PacketInput in = new PacketInput(frame);
        int first = in.oneByte("packet type");
        in.variableInteger("remaining length", options.isV5());
        PacketType type = PacketType.of(first);
        checkFlags(type, first);
        if (hasSeenConnect == (type == PacketType.CONNECT)) {
            throw protocolError("packet: " + type + " (expected: CONNECT first, and only once)");
        }
        hasSeenConnect = true;
        ClientPacket packet = switch (type) {
            case CONNECT -> connect(in);
            case PUBLISH -> publish(in, first);
            case PUBACK, PUBREC, PUBREL, PUBCOMP -> new ClientPacket.Reply(type, packetId(in), replyReason(type, in));
            case SUBSCRIBE -> subscribe(in);
            case UNSUBSCRIBE -> unsubscribe(in);
            case PINGREQ -> PING;
            case DISCONNECT -> disconnect(in);
            case RESERVED -> throw malformed("packet type: 0 (expected: 1..15)");
            case AUTH -> throw protocolError("packet: AUTH (expected: none without an authentication method)");
            default -> throw protocolError("packet: " + type + " (expected: one that clients send)");
        };
        if (in.hasMore()) {
            throw malformed(type + ": " + frame.readableBytes() + " bytes after its last field");
        }
        return packet;
    }

    private void checkFlags(PacketType type, int first) {
        // MQTT 3.1 sets DUP when it resends PUBREL, SUBSCRIBE or UNSUBSCRIBE.
        int ignored = options.level() == ClientOptions.MQTT_3_1 ? PacketType.DUP_FLAG : 0;
        if (type != PacketType.PUBLISH && (first & ~ignored) != type.firstByte()) {
            throw malformed("first byte of " + type + ": 0x" + Integer.toHexString(first) + " (expected: 0x"
                    + Integer.toHexString(type.firstByte()) + ")");
        }
    }

    private ClientPacket connect(PacketInput in) {
        readProtocol(in);
        int flags = in.oneByte("connect flags");
        checkConnectFlags(flags);
        int keepAliveS = in.twoBytes("keep alive");
        PacketProperties properties = properties(in, OF_CONNECT);
        options = new ClientOptions(
                options.level(),
                options.isBridge(),
                properties.number(MAXIMUM_PACKET_SIZE, Long.MAX_VALUE),
                properties.number(REQUEST_PROBLEM_INFORMATION, 1) == 1,
                (int) properties.number(TOPIC_ALIAS_MAXIMUM, 0));
        if (properties.has(AUTHENTICATION_DATA) && !properties.has(AUTHENTICATION_METHOD)) {
            throw protocolError("authentication data: set (expected: none without an authentication method)");
        }
        String clientId = in.text("client id");
        Will will = (flags & HAS_WILL) == 0 ? null : will(in, flags);
        String userName = isPresent(in, flags & HAS_USER_NAME) ? in.text("user name") : null;
        String password =
                isPresent(in, flags & HAS_PASSWORD) ? new String(in.binary("password"), StandardCharsets.UTF_8) : null;
        return new ClientPacket.Connect(
                clientId,
                (flags & CLEAN_START) != 0,
                keepAliveS,
                properties.number(SESSION_EXPIRY, 0),
                (int) properties.number(RECEIVE_MAXIMUM, RECEIVE_MAX_DEFAULT),
                properties.text(AUTHENTICATION_METHOD),
                will,
                userName,
                password);
    }

    /** MQTT 3.1 lets a CONNECT end before a user name or password that its flags announce. */
    private boolean isPresent(PacketInput in, int flag) {
        return flag != 0 && (in.hasMore() || options.level() != ClientOptions.MQTT_3_1);
    }

    private void readProtocol(PacketInput in) {
        String name = in.text("protocol name");
        boolean isLegacy = name.equals("MQIsdp");
        if (!isLegacy && !name.equals("MQTT")) {
            throw malformed("protocol name: '" + TopicName.printable(name) + "' (expected: MQTT or MQIsdp)");
        }
        int given = in.oneByte("protocol level");
        int level = given & ~BRIDGE;
        boolean isKnown = isLegacy
                ? level == ClientOptions.MQTT_3_1
                : level == ClientOptions.MQTT_3_1_1 || level == ClientOptions.MQTT_5;
        if (!isKnown) {
            throw new PacketRejection(
                    ReasonCode.UNSUPPORTED_VERSION,
                    "protocol level: " + given + " (expected: " + (isLegacy ? "3" : "4 or 5") + ")");
        }
        options = ClientOptions.of(level, level != given);
    }

    private void checkConnectFlags(int flags) {
        if ((flags & CONNECT_RESERVED) != 0) {
            throw malformed("connect flags: the reserved flag is set");
        }
        // MQTT 3.1 allows the will flags without a will message, and some clients set them.
        if ((flags & HAS_WILL) == 0
                && (flags & (WILL_QOS | WILL_RETAIN)) != 0
                && options.level() != ClientOptions.MQTT_3_1) {
            throw malformed("connect flags: will QoS or will retain (expected: neither without a will)");
        }
        if ((flags & (HAS_USER_NAME | HAS_PASSWORD)) == HAS_PASSWORD && !options.isV5()) {
            throw malformed("connect flags: a password (expected: none without a user name)");
        }
    }

    private Will will(PacketInput in, int flags) {
        int qos = qos((flags & WILL_QOS) >> WILL_QOS_SHIFT);
        PacketProperties properties = properties(in, OF_WILL);
        String topic = in.text("will topic");
        byte[] payload = in.binary("will payload");
        return new Will(
                new PublishContent(topic, payload, qos, (flags & WILL_RETAIN) != 0, properties.forSubscribers(), 0),
                properties.number(WILL_DELAY, 0));
    }

    private ClientPacket publish(PacketInput in, int first) {
        int qos = qos((first & PacketType.QOS_FLAGS) >> 1);
        if (qos == 0 && (first & PacketType.DUP_FLAG) != 0) {
            throw malformed("DUP flag: set (expected: 0 with QoS 0)");
        }
        String topic = in.text("topic");
        int packetId = qos == 0 ? 0 : packetId(in);
        PacketProperties properties = properties(in, OF_PUBLISH);
        int alias = (int) properties.number(TOPIC_ALIAS, ClientPacket.ABSENT);
        if (topic.isEmpty() && alias == ClientPacket.ABSENT) {
            throw protocolError("topic: '' (expected: at least one character, or an alias)");
        }
        if (topic.contains(TopicFilter.SINGLE_LEVEL) || topic.contains(TopicFilter.MULTI_LEVEL)) {
            throw new PacketRejection(
                    ReasonCode.TOPIC_INVALID,
                    "topic: '" + TopicName.printable(topic) + "' (expected: a name without + and #)");
        }
        if (properties.has(SUBSCRIPTION_IDENTIFIER)) {
            throw protocolError("subscription identifier: set (expected: none in a client's PUBLISH)");
        }
        boolean isRetained = (first & PacketType.RETAIN_FLAG) != 0;
        return new ClientPacket.Publish(
                new PublishContent(topic, in.rest(), qos, isRetained, properties.forSubscribers(), 0), packetId, alias);
    }

    private int replyReason(PacketType type, PacketInput in) {
        int reason = reason(type, in);
        if (in.hasMore()) {
            properties(in, OF_REPLY);
        }
        return reason;
    }

    private int reason(PacketType type, PacketInput in) {
        int reason = options.isV5() && in.hasMore() ? in.oneByte("reason code") : ReasonCode.SUCCESS;
        if (!ReasonCode.isDefinedFor(type, reason)) {
            throw protocolError(
                    "reason code: 0x" + Integer.toHexString(reason) + " (expected: one defined for " + type + ")");
        }
        return reason;
    }

    private ClientPacket subscribe(PacketInput in) {
        int packetId = packetId(in);
        int identifier = (int) properties(in, OF_SUBSCRIBE).number(SUBSCRIPTION_IDENTIFIER, 0);
        List<SubscriptionRequest> requests = new ArrayList<>();
        requireFilter(in);
        while (in.hasMore()) {
            requests.add(subscription(filter(in), in.oneByte("subscription options"), identifier));
        }
        return new ClientPacket.Subscribe(packetId, requests);
    }

    private SubscriptionRequest subscription(String filter, int flags, int identifier) {
        if ((flags & ~(options.isV5() ? OPTIONS_OF_V5 : OPTION_QOS)) != 0) {
            throw malformed("subscription options: 0x" + Integer.toHexString(flags) + " (expected: no reserved bits)");
        }
        RetainHandling retainHandling = switch (flags >> RETAIN_HANDLING_SHIFT) {
            case 0 -> RetainHandling.ALWAYS;
            case 1 -> RetainHandling.WHEN_NEW;
            case 2 -> RetainHandling.NEVER;
            default -> throw protocolError("retain handling: 3 (expected: 0..2)");
        };
        boolean isShared = filter.startsWith(SharedFilter.PREFIX);
        if (isShared && (flags & NO_LOCAL) != 0) {
            throw protocolError("No Local: set (expected: not for a shared subscription)");
        }
        return new SubscriptionRequest(
                filter,
                qos(flags & OPTION_QOS),
                (flags & NO_LOCAL) != 0 || (options.isBridge() && !isShared),
                (flags & RETAIN_AS_PUBLISHED) != 0 || options.isBridge(),
                retainHandling,
                identifier);
    }

    private ClientPacket unsubscribe(PacketInput in) {
        int packetId = packetId(in);
        properties(in, OF_UNSUBSCRIBE);
        List<String> filters = new ArrayList<>();
        requireFilter(in);
        while (in.hasMore()) {
            filters.add(filter(in));
        }
        return new ClientPacket.Unsubscribe(packetId, filters);
    }

    private static void requireFilter(PacketInput in) {
        if (!in.hasMore()) {
            throw protocolError("filters: none (expected: at least one)");
        }
    }

    /** An invalid filter closes an MQTT 3 connection. MQTT 5 rejects only that filter, with a reason code. */
    private String filter(PacketInput in) {
        String filter = in.text("filter");
        String problem = options.isV5() ? null : syntaxProblem(filter);
        if (problem != null) {
            throw malformed(problem);
        }
        return filter;
    }

    private static @Nullable String syntaxProblem(String filter) {
        boolean isValid = !filter.isEmpty();
        for (int i = 0; i < filter.length() && isValid; i++) {
            char c = filter.charAt(i);
            boolean isLast = i == filter.length() - 1;
            isValid = (c != '+' && c != '#')
                    || ((i == 0 || filter.charAt(i - 1) == TopicName.SEPARATOR)
                            && (isLast || (c == '+' && filter.charAt(i + 1) == TopicName.SEPARATOR)));
        }
        return isValid ? null : TopicFilter.validate(filter);
    }

    private ClientPacket disconnect(PacketInput in) {
        int reason = reason(PacketType.DISCONNECT, in);
        PacketProperties properties = in.hasMore() ? properties(in, OF_DISCONNECT) : PacketProperties.NONE;
        return new ClientPacket.Disconnect(reason, properties.number(SESSION_EXPIRY, ClientPacket.ABSENT));
    }

    private PacketProperties properties(PacketInput in, Set<PacketProperty> allowed) {
        return options.isV5() ? PacketProperties.read(in, allowed) : PacketProperties.NONE;
    }

    private static int packetId(PacketInput in) {
        int packetId = in.twoBytes("packet id");
        if (packetId == 0) {
            throw protocolError("packet id: 0 (expected: 1..65535)");
        }
        return packetId;
    }

    private static int qos(int qos) {
        if (qos > QOS_MAX) {
            throw malformed("QoS: " + qos + " (expected: 0..2)");
        }
        return qos;
    }
}
