package io.ternmq.server.isolation;

/** The ports of a node, at their default distances from the port for remoting. */
record Ports(int remoting, int kafka) {
    Ports(int remoting) {
        this(remoting, remoting - 5);
    }

    int grpc() {
        return remoting - 1;
    }

    int http() {
        return remoting - 3;
    }

    int mqtt() {
        return remoting - 4;
    }
}
