package io.ternmq.jdbc.outbox;

/**
 * The instances that have the same outbox name, address and user. They know these without a server, so they can commit
 * messages during an outage. Each sender has a topic of its own in the outbox's tables.
 *
 * @param user empty without credentials
 * @param destination the cluster and the user, as the server has last named them; empty if it never has
 */
record Sender(String topic, String name, String address, String user, String destination) {

    boolean hasSameDestination(Sender other) {
        return topic.equals(other.topic) || (!destination.isEmpty() && destination.equals(other.destination));
    }

    /**
     * Where a server has not named the destination, a name that the application chose stands for it. The default name
     * does not, because unrelated applications share it.
     */
    boolean mayRelay(Sender other) {
        boolean isUnknown = destination.isEmpty() || other.destination.isEmpty();
        boolean hasChosenName = name.equals(other.name) && !name.equals(OutboxSettings.DEFAULT_NAME);
        return hasSameDestination(other) || (isUnknown && hasChosenName && user.equals(other.user));
    }
}
