package io.ternmq;

/** Responds to requests sent with {@link TernMQ#request}. */
@FunctionalInterface
public interface RequestHandler {

    /**
     * Handles a request. Requests whose timeout has passed are dropped without a call. For a message that was not sent
     * as a request, the result is ignored.
     *
     * @param request the message
     * @return the body of the response: bytes, a string, or an object that a {@link BodyConverter} can write
     * @throws Exception fails the request with a {@link RequestFailedException}, without a retry. After a
     *     {@link RetryLaterException}, or if the caller is a RocketMQ client, the request is retried until its timeout.
     *     A message that is not a request is retried as usual
     */
    Object answer(ReceivedMessage request) throws Exception;
}
