package io.ternmq.http.messaging;

import io.ternmq.http.call.Call;
import io.ternmq.http.call.Problem;

/**
 * The outcome of a send request.
 *
 * @param status the HTTP status
 * @param answer the receipts, or a {@link Problem}
 */
record SendOutcome(int status, Object answer) {
    private static final int CREATED = 201;

    static SendOutcome stored(Object receipts) {
        return new SendOutcome(CREATED, receipts);
    }

    static SendOutcome failed(Problem why) {
        return new SendOutcome(why.status(), why);
    }

    /** Responds to the call with this outcome. */
    void answer(Call call) {
        if (answer instanceof Problem why) {
            call.problem(why);
        } else {
            call.json(status, answer);
        }
    }
}
