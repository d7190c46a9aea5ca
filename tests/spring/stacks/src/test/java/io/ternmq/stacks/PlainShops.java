package io.ternmq.stacks;

import com.arjuna.ats.internal.jta.transaction.arjunacore.TransactionSynchronizationRegistryImple;
import io.agroal.api.AgroalDataSource;
import io.agroal.api.configuration.supplier.AgroalDataSourceConfigurationSupplier;
import io.agroal.narayana.NarayanaTransactionIntegration;
import io.ternmq.Message;
import io.ternmq.TernMQ;
import io.ternmq.TransactionalWork;
import io.ternmq.jdbc.JtaTransactions;
import io.ternmq.jdbc.sql.SqlFailures;
import jakarta.transaction.TransactionManager;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.jdbi.v3.core.Jdbi;
import org.jooq.SQLDialect;
import org.jooq.impl.DSL;

/** The stacks without Spring. */
final class PlainShops {

    private PlainShops() {}

    static Shop jooq(Shop.Setup setup) {
        DataSource pool = setup.pool();
        SQLDialect dialect = setup.url().contains("postgresql") ? SQLDialect.POSTGRES : SQLDialect.MARIADB;
        TernMQ mq = setup.open(pool);
        setup.consume(
                mq,
                order -> mq.handleOnce(order, pool::getConnection, connection -> {
                    Faults.mayThrow();
                    DSL.using(connection, dialect)
                            .transaction(
                                    nested -> nested.dsl().execute("INSERT INTO shipment VALUES (?)", order.text()));
                    Faults.mayThrow();
                    mq.joining(connection).send(Message.to(setup.shipped()).body(order.text()));
                    Faults.mayThrow();
                }));
        return order -> DSL.using(pool, dialect).transaction(transaction -> {
            transaction.dsl().execute("INSERT INTO placed VALUES (?)", order);
            transaction
                    .dsl()
                    .connection(connection -> mq.joining(connection)
                            .send(Message.to(setup.orders()).body(order)));
        });
    }

    static Shop jdbi(Shop.Setup setup) {
        DataSource pool = setup.pool();
        Jdbi jdbi = Jdbi.create(pool);
        TernMQ mq = setup.open(pool);
        setup.consume(
                mq,
                order -> jdbi.useTransaction(handle -> {
                    if (mq.once(order, handle.getConnection())) {
                        Faults.mayThrow();
                        handle.execute("INSERT INTO shipment VALUES (?)", order.text());
                        Faults.mayThrow();
                        mq.joining(handle.getConnection())
                                .send(Message.to(setup.shipped()).body(order.text()));
                        Faults.mayThrow();
                    }
                }));
        return order -> jdbi.useTransaction(handle -> {
            handle.execute("INSERT INTO placed VALUES (?)", order);
            mq.joining(handle.getConnection()).send(Message.to(setup.orders()).body(order));
        });
    }

    /** The transaction manager and the pool of Quarkus. */
    static Shop narayanaWithAgroal(Shop.Setup setup) throws SQLException {
        TransactionManager manager = com.arjuna.ats.jta.TransactionManager.transactionManager();
        var registry = new TransactionSynchronizationRegistryImple();
        DataSource pool = setup.owned(AgroalDataSource.from(new AgroalDataSourceConfigurationSupplier()
                .connectionPoolConfiguration(pooling -> pooling.maxSize(10)
                        .exceptionSorter(SqlFailures::endsConnection)
                        .transactionIntegration(new NarayanaTransactionIntegration(manager, registry))
                        .connectionFactoryConfiguration(factory -> factory.jdbcUrl(setup.url())))));
        TernMQ queue = setup.open(pool);
        TernMQ mq = queue.following(JtaTransactions.joining(registry, pool));
        setup.consume(
                mq,
                order -> inJta(manager, pool, connection -> {
                    if (mq.once(order, connection)) {
                        Faults.mayThrow();
                        insert(connection, "shipment", order.text());
                        Faults.mayThrow();
                        mq.send(Message.to(setup.shipped()).body(order.text()));
                        Faults.mayThrow();
                    }
                }));
        return order -> inJta(manager, pool, connection -> {
            insert(connection, "placed", order);
            mq.send(Message.to(setup.orders()).body(order));
        });
    }

    private static void inJta(TransactionManager manager, DataSource pool, TransactionalWork work) throws Exception {
        manager.begin();
        try (Connection connection = pool.getConnection()) {
            work.run(connection);
        } catch (Exception e) {
            manager.rollback();
            throw e;
        }
        manager.commit();
    }

    private static void insert(Connection connection, String table, String order) throws SQLException {
        try (PreparedStatement insert = connection.prepareStatement("INSERT INTO " + table + " VALUES (?)")) {
            insert.setString(1, order);
            insert.executeUpdate();
        }
    }
}
