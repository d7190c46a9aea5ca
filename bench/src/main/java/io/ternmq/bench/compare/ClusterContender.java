package io.ternmq.bench.compare;

import java.io.IOException;

/** A contender that runs as a cluster and tolerates the loss of one node. */
interface ClusterContender extends Contender {
    /** Returns the name server address for RocketMQ clients. */
    String address();

    /** Returns the number of replicas. */
    int nodeCount();

    @Override
    ServerProcesses start(Flush flush) throws IOException, InterruptedException;
}
