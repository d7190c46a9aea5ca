package io.ternmq.contract;

import io.ternmq.TernMQ;
import io.ternmq.TernMQBuilder;
import org.junit.jupiter.api.Tag;

/** A queue in a folder. */
@Tag("slow")
class FileConsumeTest extends ConsumeContract {

    @Override
    TernMQBuilder queue() {
        return TernMQ.at("file:" + folder.resolve("data"));
    }
}
