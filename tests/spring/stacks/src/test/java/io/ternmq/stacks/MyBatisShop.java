package io.ternmq.stacks;

import io.ternmq.Message;
import io.ternmq.TernMQ;
import javax.sql.DataSource;
import org.apache.ibatis.annotations.Insert;
import org.apache.ibatis.mapping.Environment;
import org.apache.ibatis.session.Configuration;
import org.apache.ibatis.session.SqlSession;
import org.apache.ibatis.session.SqlSessionFactory;
import org.apache.ibatis.session.SqlSessionFactoryBuilder;
import org.apache.ibatis.transaction.jdbc.JdbcTransactionFactory;

/** MyBatis without Spring. A class of its own, because the engine recognises MyBatis by the calling class. */
final class MyBatisShop {

    private MyBatisShop() {}

    interface Rows {
        @Insert("INSERT INTO placed VALUES (#{id})")
        void place(String id);

        @Insert("INSERT INTO shipment VALUES (#{id})")
        void ship(String id);
    }

    static Shop start(Shop.Setup setup) {
        DataSource pool = setup.pool();
        Configuration configuration = new Configuration(new Environment("shop", new JdbcTransactionFactory(), pool));
        configuration.addMapper(Rows.class);
        SqlSessionFactory sessions = new SqlSessionFactoryBuilder().build(configuration);
        TernMQ mq = setup.open(pool);
        setup.consume(mq, order -> {
            try (SqlSession session = sessions.openSession()) {
                if (mq.once(order, session)) {
                    Faults.mayThrow();
                    session.getMapper(Rows.class).ship(order.text());
                    Faults.mayThrow();
                    mq.joining(session).send(Message.to(setup.shipped()).body(order.text()));
                }
                session.commit();
                Faults.mayThrow();
            }
        });

        return order -> {
            try (SqlSession session = sessions.openSession()) {
                session.getMapper(Rows.class).place(order);
                mq.joining(session).send(Message.to(setup.orders()).body(order));
                session.commit();
            }
        };
    }
}
