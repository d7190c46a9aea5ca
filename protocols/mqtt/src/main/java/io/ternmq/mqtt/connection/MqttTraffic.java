package io.ternmq.mqtt.connection;

/** Counts the traffic of all MQTT connections since this node became the leader. Event loop only. */
final class MqttTraffic {
    long sockets;
    long connects;
    int clients;
    int clientsMax;
    long packetsReceived;
    long packetsSent;
    long bytesReceived;
    long bytesSent;
    long publishesReceived;
    long publishesSent;
    long publishesDropped;
    long payloadBytesReceived;
    long payloadBytesSent;

    void clientAccepted() {
        connects++;
        clients++;
        clientsMax = Math.max(clientsMax, clients);
    }

    void packetReceived(int bytes) {
        packetsReceived++;
        bytesReceived += bytes;
    }

    void packetSent(int bytes) {
        packetsSent++;
        bytesSent += bytes;
    }

    void publishReceived(int payloadBytes) {
        publishesReceived++;
        payloadBytesReceived += payloadBytes;
    }

    void publishSent(int packetBytes, int payloadBytes) {
        packetSent(packetBytes);
        publishesSent++;
        payloadBytesSent += payloadBytes;
    }
}
