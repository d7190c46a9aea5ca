package io.ternmq.kafka.access;

import io.ternmq.kafka.admin.PartRunner;
import io.ternmq.kafka.api.AlterClientQuotasApi;
import io.ternmq.kafka.api.AlterUserScramCredentialsApi;
import io.ternmq.kafka.api.CreateAclsApi;
import io.ternmq.kafka.api.DeleteAclsApi;
import io.ternmq.kafka.api.DescribeAclsApi;
import io.ternmq.kafka.api.DescribeClientQuotasApi;
import io.ternmq.kafka.api.DescribeUserScramCredentialsApi;
import io.ternmq.kafka.connection.ApiTable;
import io.ternmq.node.admin.AdminEntry;
import io.ternmq.protocol.access.Authenticator;

/** Connects the APIs for ACLs, SCRAM credentials and quotas to their handlers. */
public final class AccessApis {
    private AccessApis() {}

    public static void addTo(ApiTable table, AdminEntry admin, Authenticator authenticator) {
        var runner = new AccountRunner(new PartRunner(admin));
        var acls = new AclHandlers(runner, authenticator);
        var scram = new ScramCredentialHandlers(runner);
        var quotas = new QuotaHandlers(runner);
        table.add(DescribeClientQuotasApi.API, quotas::describe);
        table.add(AlterClientQuotasApi.API, quotas::alter);
        table.add(DescribeAclsApi.API, acls::describe);
        table.add(CreateAclsApi.API, acls::create);
        table.add(DeleteAclsApi.API, acls::delete);
        table.add(DescribeUserScramCredentialsApi.API, scram::describe);
        table.add(AlterUserScramCredentialsApi.API, scram::alter);
    }
}
