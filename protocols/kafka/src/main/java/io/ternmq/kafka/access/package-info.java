/** Kafka's ACLs and SCRAM credentials, as a view of the server's users and grants. */
@NullMarked
package io.ternmq.kafka.access;

import org.jspecify.annotations.NullMarked;
