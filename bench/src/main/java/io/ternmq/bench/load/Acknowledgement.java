package io.ternmq.bench.load;

/** The callback for one send. Exactly one method is called, on a client thread. */
interface Acknowledgement {
    void succeeded();

    void failed(Throwable failure);
}
