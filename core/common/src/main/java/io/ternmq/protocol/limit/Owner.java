package io.ternmq.protocol.limit;

import io.ternmq.protocol.message.HostAddress;

/**
 * Who wants a part of a limit that all clients share. {@link Owners} counts it twice: for the client, and for its
 * <i>party</i>, which is the user, or without one the IP address.
 *
 * @param user empty if the client has not logged in
 * @param clientId empty if not known; the address and its port then identify the client
 */
public record Owner(String user, HostAddress address, String clientId) {
    /** For what no client has asked for. It is not counted, and may not use a limit's reserve. */
    public static final Owner SERVER = new Owner("", HostAddress.of(new byte[Integer.BYTES], 0), "");

    /** Returns the owner of what a connection takes before or regardless of its login. */
    public static Owner of(HostAddress connection) {
        return new Owner("", connection, "");
    }

    /** Returns the owner of what a stored message causes, after its sender is gone. */
    public static Owner ofTopic(String topic) {
        return new Owner("topic " + topic, SERVER.address, "");
    }

    /** Returns an owner that stands for all clients of this one's party, for things of which each client has one. */
    public Owner party() {
        return new Owner(user, user.isEmpty() ? address.withoutPort() : SERVER.address, "");
    }

    Owner client() {
        return clientId.isEmpty() ? this : new Owner(user, address.withoutPort(), clientId);
    }

    /** Returns the name for an operator: the user, or else the client id, or else the IP address. */
    public String name() {
        return equals(SERVER) ? "" : user.isEmpty() ? address.nameOf(clientId) : user;
    }
}
