package io.ternmq.client.admin;

/** Carries encoded admin calls to any node of a server. */
public interface AdminChannel {
    /**
     * Sends a request and waits for the response.
     *
     * @param isChange whether the request must not be repeated after a lost response
     * @throws io.ternmq.TernMQException if there is no response, or the caller is not authenticated
     */
    byte[] call(byte[] request, boolean isChange);
}
