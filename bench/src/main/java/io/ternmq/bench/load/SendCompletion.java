package io.ternmq.bench.load;

/** The callback for one send. Exactly one method is called, on a client thread. */
interface SendCompletion {
    void onSuccess();

    void onFailure(Throwable failure);
}
