package io.ternmq.jdbc;

import java.sql.Connection;
import org.apache.ibatis.annotations.Select;
import org.apache.ibatis.session.Configuration;
import org.apache.ibatis.session.SqlSession;

/** Joins the transaction of a MyBatis session. Loaded only if MyBatis is on the class path. */
final class MyBatisSessions {

    /** A statement that changes nothing, but that MyBatis counts as a write. */
    interface WriteMark {
        @Select(value = "SELECT 1", affectData = true)
        int mark();
    }

    private MyBatisSessions() {}

    static boolean isSession(Object resource) {
        return resource instanceof SqlSession;
    }

    /** Tells the session that it has written, because only then does it commit and roll back when it should. */
    static Connection connectionForWriting(Object resource) {
        SqlSession session = (SqlSession) resource;
        Configuration configuration = session.getConfiguration();
        synchronized (configuration) {
            if (!configuration.hasMapper(WriteMark.class)) {
                configuration.addMapper(WriteMark.class);
            }
        }
        var _ = session.getMapper(WriteMark.class).mark();
        return session.getConnection();
    }
}
