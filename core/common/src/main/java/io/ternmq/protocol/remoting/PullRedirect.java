package io.ternmq.protocol.remoting;

/** The fields of a pull and its response that concern reads from followers. */
public final class PullRedirect {

    /** The broker id, in the route, of the node for the next pull; 0 is the leader. */
    public static final String BROKER_ID = "suggestWhichBrokerId";

    /** The HOST:PORT of the node for the next pull, if that node is a follower. A TernMQ extension. */
    public static final String ADDRESS = "suggestedAddress";

    /**
     * The offset that the pull requested. Set only in an inter-node response that carries record locations instead of
     * records.
     */
    public static final String LOCATED_FROM = "locatedFrom";

    /** The consumer's zone, in a request. RocketMQ's Java client 5 sends its property {@code rocketmq.zone} in it. */
    public static final String ZONE = "__ZONE_NAME";

    private PullRedirect() {}
}
