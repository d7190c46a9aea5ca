package io.ternmq.broker.request;

/** The final step of a request that another thread processed. */
@FunctionalInterface
public interface Completion {
    /** Sends the response. Runs on the connection's event loop. */
    void finish();

    /** Called on the same loop if {@link #finish} threw, to notify the client. Does nothing by default. */
    default void failed() {}

    /** Returns a completion like this one, whose {@link #failed} runs the given action instead. */
    default Completion otherwise(Runnable whenFailed) {
        Completion step = this;
        return new Completion() {
            @Override
            public void finish() {
                step.finish();
            }

            @Override
            public void failed() {
                whenFailed.run();
            }
        };
    }
}
