package io.ternmq.protocol.remoting;

/** The header fields with which a standby or a fenced site sends a client to another address. */
public final class OtherSite {
    /**
     * In a response with {@link ResponseCode#SERVICE_NOT_AVAILABLE}: the request was not executed, and the server is
     * about to close the connection.
     */
    public static final String SENT_AWAY = "ternSentAway";

    /**
     * In a request: it is an application's, so a fenced site rejects it even if it would serve the same request to an
     * operator's tool.
     */
    public static final String OF_APPLICATION = "ternApplication";

    private OtherSite() {}

    public static boolean isSentAway(RemotingFrame response) {
        return response.code() == ResponseCode.SERVICE_NOT_AVAILABLE && response.get(SENT_AWAY) != null;
    }
}
