package io.ternmq.mqtt.connection;

import io.netty.handler.codec.mqtt.MqttConnAckMessage;
import io.netty.handler.codec.mqtt.MqttConnAckVariableHeader;
import io.netty.handler.codec.mqtt.MqttConnectReturnCode;
import io.netty.handler.codec.mqtt.MqttFixedHeader;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageIdAndPropertiesVariableHeader;
import io.netty.handler.codec.mqtt.MqttMessageIdVariableHeader;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttProperties.StringProperty;
import io.netty.handler.codec.mqtt.MqttPubReplyMessageVariableHeader;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.handler.codec.mqtt.MqttReasonCodeAndPropertiesVariableHeader;
import io.netty.handler.codec.mqtt.MqttSubAckMessage;
import io.netty.handler.codec.mqtt.MqttSubAckPayload;
import io.netty.handler.codec.mqtt.MqttUnsubAckMessage;
import io.netty.handler.codec.mqtt.MqttUnsubAckPayload;
import java.util.List;

/** Builds the packets that the server sends, omitting MQTT 5 features for MQTT 3.1.1 clients. */
final class Packets {
    static final MqttMessage PINGRESP = new MqttMessage(header(MqttMessageType.PINGRESP, 0));

    private static final int FIRST_FAILURE = 0x80;

    private Packets() {}

    private static MqttFixedHeader header(MqttMessageType type, int qos) {
        return new MqttFixedHeader(type, false, MqttQoS.valueOf(qos), false, 0);
    }

    static MqttConnAckMessage connAck(MqttConnectReturnCode code, boolean sessionPresent, MqttProperties properties) {
        return new MqttConnAckMessage(
                header(MqttMessageType.CONNACK, 0), new MqttConnAckVariableHeader(code, sessionPresent, properties));
    }

    /** Builds a PUBACK, PUBREC, PUBREL or PUBCOMP. */
    static MqttMessage reply(MqttMessageType type, int packetId, int reason, String text, boolean isV5) {
        MqttFixedHeader header = header(type, type == MqttMessageType.PUBREL ? 1 : 0);
        return isV5
                ? new MqttMessage(
                        header, new MqttPubReplyMessageVariableHeader(packetId, (byte) reason, reasonText(text)))
                : new MqttMessage(header, MqttMessageIdVariableHeader.from(packetId));
    }

    static MqttProperties reasonText(String text) {
        if (text.isEmpty()) {
            return MqttProperties.NO_PROPERTIES;
        }
        MqttProperties properties = new MqttProperties();
        properties.add(new StringProperty(MqttProperties.REASON_STRING, text));
        return properties;
    }

    /** Builds a SUBACK. MQTT 3.1.1 has a single failure code. */
    static MqttMessage subAck(int packetId, List<Integer> codes, String text, boolean isV5) {
        List<Integer> known = isV5
                ? codes
                : codes.stream().map(code -> Math.min(code, FIRST_FAILURE)).toList();
        return new MqttSubAckMessage(
                header(MqttMessageType.SUBACK, 0),
                new MqttMessageIdAndPropertiesVariableHeader(packetId, reasonText(text)),
                new MqttSubAckPayload(known));
    }

    static MqttMessage unsubAck(int packetId, List<Short> codes) {
        return new MqttUnsubAckMessage(
                header(MqttMessageType.UNSUBACK, 0),
                new MqttMessageIdAndPropertiesVariableHeader(packetId, MqttProperties.NO_PROPERTIES),
                new MqttUnsubAckPayload(codes));
    }

    static MqttMessage disconnect(int reason, String text) {
        return new MqttMessage(
                header(MqttMessageType.DISCONNECT, 0),
                new MqttReasonCodeAndPropertiesVariableHeader((byte) reason, reasonText(text)));
    }
}
