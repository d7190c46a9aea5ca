package io.ternmq.contract;

import io.ternmq.TernMQ;
import io.ternmq.TernMQBuilder;

/** Fair keys of a queue in memory. */
class MemoryFairKeysTest extends FairKeysContract {

    @Override
    TernMQBuilder queue() {
        return TernMQ.at("mem:");
    }
}
