package io.ternmq.cli.database;

import io.ternmq.admin.ConsumerReport;
import io.ternmq.admin.ConsumerTrial;
import io.ternmq.admin.MemberAdmin;
import io.ternmq.admin.MemberView;
import io.ternmq.admin.Page;
import java.util.List;

/** The consumers of a queue in a database. The database stores only the name of each consumer. */
final class DatabaseMemberAdmin implements MemberAdmin {
    private final DatabaseQueueAccess database;

    DatabaseMemberAdmin(DatabaseQueueAccess database) {
        this.database = database;
    }

    @Override
    public List<MemberView> ofGroup(String group) {
        return database.await(database.tools().members(group)).stream()
                .map(name -> new MemberView(group, MemberView.Role.CONSUMER, name, "", "", 0, null, null))
                .toList();
    }

    @Override
    public Page<MemberView> list(String group, Page.Request page) {
        throw DatabaseAdmin.unsupported("connections");
    }

    @Override
    public ConsumerReport describe(String group, String clientId, boolean withThreads) {
        throw DatabaseAdmin.unsupported("requests to members");
    }

    @Override
    public ConsumerTrial consume(String group, String clientId, String topic, String id) {
        throw DatabaseAdmin.unsupported("requests to members");
    }

    @Override
    public void setMode(String group, String topic, Mode mode, int shared) {
        throw DatabaseAdmin.unsupported("consumption modes");
    }
}
