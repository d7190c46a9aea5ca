package io.ternmq.http.messaging;

import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.Problem;

/**
 * The outcome of a send request.
 *
 * @param status the HTTP status
 * @param response the receipts, or a {@link Problem}
 */
record SendOutcome(int status, Object response) {
    private static final int CREATED = 201;

    static SendOutcome stored(Object receipts) {
        return new SendOutcome(CREATED, receipts);
    }

    static SendOutcome failed(Problem problem) {
        return new SendOutcome(problem.status(), problem);
    }

    /** Responds to the call with this outcome. */
    void response(HttpCall httpCall) {
        if (response instanceof Problem problem) {
            httpCall.problem(problem);
        } else {
            httpCall.json(status, response);
        }
    }
}
