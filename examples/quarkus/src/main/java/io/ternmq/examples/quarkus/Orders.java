package io.ternmq.examples.quarkus;

import io.ternmq.Message;
import io.ternmq.ReceivedMessage;
import io.ternmq.TernMQ;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.transaction.Transactional;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import javax.sql.DataSource;

/** Places and ships orders. Every exception must roll back, also a checked one. */
@ApplicationScoped
@Transactional(rollbackOn = Exception.class)
class Orders {

    private final TernMQ mq;
    private final DataSource pool;

    Orders(TernMQ mq, DataSource pool) {
        this.mq = mq;
        this.pool = pool;
    }

    /** If the id is too long for the table, the message is rolled back too. */
    void place(String id) throws SQLException {
        mq.send(Message.to("orders").body(id));
        try (Connection connection = pool.getConnection()) {
            insert(connection, "INSERT INTO placed VALUES (?)", id);
        }
    }

    void ship(ReceivedMessage order) throws SQLException {
        try (Connection connection = pool.getConnection()) {
            if (mq.once(order, connection)) {
                insert(connection, "INSERT INTO shipment VALUES (?)", order.text());
            }
        }
    }

    private static void insert(Connection connection, String sql, String id) throws SQLException {
        try (PreparedStatement insert = connection.prepareStatement(sql)) {
            insert.setString(1, id);
            insert.executeUpdate();
        }
    }
}
