package io.ternmq.spring.cloud;

import org.springframework.cloud.stream.binder.ExtendedConsumerProperties;
import org.springframework.cloud.stream.binder.ExtendedProducerProperties;
import org.springframework.cloud.stream.provisioning.ConsumerDestination;
import org.springframework.cloud.stream.provisioning.ProducerDestination;
import org.springframework.cloud.stream.provisioning.ProvisioningProvider;

/** Maps destinations to topics, which are auto-created on first use. */
final class TopicProvisioner
        implements ProvisioningProvider<ExtendedConsumerProperties<AckMode>, ExtendedProducerProperties<Object>> {

    record Topic(String getName) implements ProducerDestination, ConsumerDestination {

        /** Returns the topic name for every partition, because the binder's partitions are unrelated to the topic's. */
        @Override
        public String getNameForPartition(int partition) {
            return getName;
        }
    }

    @Override
    public ProducerDestination provisionProducerDestination(
            String name, ExtendedProducerProperties<Object> properties) {
        return new Topic(name);
    }

    @Override
    public ConsumerDestination provisionConsumerDestination(
            String name, String group, ExtendedConsumerProperties<AckMode> properties) {
        return new Topic(name);
    }
}
