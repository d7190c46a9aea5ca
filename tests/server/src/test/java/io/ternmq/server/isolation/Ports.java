package io.ternmq.server.isolation;

/** The ports of a node, at their default distances from the port for remoting. */
record Ports(int remoting) {
    int grpc() {
        return remoting - 1;
    }

    int http() {
        return remoting - 3;
    }

    int mqtt() {
        return remoting - 4;
    }

    int kafka() {
        return remoting - 5;
    }
}
