package io.ternmq.contract;

import io.ternmq.TernMQ;
import io.ternmq.TernMQBuilder;
import org.junit.jupiter.api.Tag;

/** Declared topics of a queue in a folder. */
@Tag("slow")
class FileDeclaredTopicTest extends DeclaredTopicContract {

    @Override
    TernMQBuilder queue() {
        return TernMQ.at("file:" + folder.resolve("data"));
    }
}
