package io.ternmq.examples.quarkus;

import io.ternmq.TernMQ;
import io.ternmq.jdbc.JtaTransactions;
import jakarta.enterprise.inject.Disposes;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import jakarta.transaction.TransactionSynchronizationRegistry;
import javax.sql.DataSource;

/** Opens the queue in the application's database. Its sends follow the current transaction. */
@Singleton
class Queue {

    @Produces
    @Singleton
    TernMQ open(DataSource pool, TransactionSynchronizationRegistry registry) {
        return TernMQ.at("jdbc:").using(pool).open().following(JtaTransactions.joining(registry, pool));
    }

    void close(@Disposes TernMQ mq) {
        mq.close();
    }
}
