package io.ternmq;

/** Responds to requests sent with {@link TernMQ#request}. */
@FunctionalInterface
public interface RequestHandler {

    /**
     * Handles a request. A request whose timeout has passed is dropped without calling this method. For a message that
     * was not sent as a request, the result is ignored.
     *
     * @param request the message
     * @return the body of the response: bytes, a string, or an object that a {@link BodyConverter} can write
     * @throws Exception to fail the request; the caller gets a {@link RequestFailedException}, and the request is not
     *     retried. In two cases the request is instead retried until its timeout: if the exception is a
     *     {@link RetryLaterException}, or if the caller is a RocketMQ client. A message that is not a request is
     *     retried as usual
     */
    Object answer(ReceivedMessage request) throws Exception;
}
