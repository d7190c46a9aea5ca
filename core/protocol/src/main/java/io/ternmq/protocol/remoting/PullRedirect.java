package io.ternmq.protocol.remoting;

/** The fields of a pull response that concern reads from followers. */
public final class PullRedirect {

    /** The broker id, in the route, of the node for the next pull; 0 is the leader. */
    public static final String BROKER_ID = "suggestWhichBrokerId";

    /** That node's HOST:PORT, if it is a follower. A TernMQ extension. */
    public static final String ADDRESS = "suggestedAddress";

    /**
     * The pull's offset. Set only in responses between nodes whose body holds the records' locations instead of the
     * records.
     */
    public static final String LOCATED_FROM = "locatedFrom";

    private PullRedirect() {}
}
