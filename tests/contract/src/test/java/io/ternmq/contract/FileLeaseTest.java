package io.ternmq.contract;

import io.ternmq.TernMQ;
import io.ternmq.TernMQBuilder;
import org.junit.jupiter.api.Tag;

/** Leases of a queue in a folder. */
@Tag("slow")
class FileLeaseTest extends LeaseContract {

    @Override
    TernMQBuilder queue() {
        return TernMQ.at("file:" + folder.resolve("data"));
    }
}
