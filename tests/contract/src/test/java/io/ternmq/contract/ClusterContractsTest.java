package io.ternmq.contract;

import io.ternmq.TernMQBuilder;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The contracts on three nodes with three shards, with no wait between a change and its first use. */
@Tag("soak")
class ClusterContractsTest {

    @RegisterExtension
    static final RemoteServer CLUSTER = RemoteServer.cluster();

    @Nested
    class Administration extends AdminContract {
        @Override
        TernMQBuilder queue() {
            return CLUSTER.queue();
        }
    }

    @Nested
    class Consumers extends ConsumeContract {
        @Override
        TernMQBuilder queue() {
            return CLUSTER.queue();
        }
    }

    @Nested
    class DeclaredTopics extends DeclaredTopicContract {
        @Override
        TernMQBuilder queue() {
            return CLUSTER.queue();
        }
    }

    @Nested
    class FairKeys extends FairKeysContract {
        @Override
        TernMQBuilder queue() {
            return CLUSTER.queue();
        }
    }

    @Nested
    class Lanes extends LaneContract {
        @Override
        TernMQBuilder queue() {
            return CLUSTER.queue();
        }
    }

    @Nested
    class Leases extends LeaseContract {
        @Override
        TernMQBuilder queue() {
            return CLUSTER.queue();
        }
    }

    @Nested
    class Messaging extends MessagingContract {
        @Override
        TernMQBuilder queue() {
            return CLUSTER.queue();
        }
    }

    @Nested
    class Sends extends SendContract {
        @Override
        TernMQBuilder queue() {
            return CLUSTER.queue();
        }
    }
}
