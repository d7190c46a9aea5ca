package io.ternmq.node.admin;

/**
 * The threads that an admin request runs on. Requests that wait for a hung disk take all threads of their lane, so those
 * that must report it have lanes of their own.
 */
public enum AdminLane {
    GENERAL,
    /** May wait for a shard, but only until that turns out to hang. */
    MONITORING,
    /** Never waits for a shard. */
    HEALTH;

    /** @param operation the name in a {@link ClientAdminCall}; empty for a client's first request */
    public static AdminLane of(String operation) {
        return switch (operation) {
            case "", "monitor.health" -> HEALTH;
            case "monitor.metrics", "monitor.problems" -> MONITORING;
            default -> GENERAL;
        };
    }
}
