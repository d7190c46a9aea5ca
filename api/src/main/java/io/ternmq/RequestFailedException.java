package io.ternmq;

/**
 * The handler of a request threw an exception. The request is not retried. The handler may have done part of its work.
 */
public final class RequestFailedException extends OutcomeUnknownException {

    /**
     * Creates the exception.
     *
     * @param reason the responder's group, and the class and message of the exception that its handler threw
     */
    public RequestFailedException(String reason) {
        super("the request failed in " + reason);
    }
}
