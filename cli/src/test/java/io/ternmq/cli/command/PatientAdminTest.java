package io.ternmq.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.AdminCall;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.Capability;
import io.ternmq.admin.ForwardingAdmin;
import io.ternmq.admin.ServerAdmin;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PatientAdminTest {
    private final AdminException busy = new AdminException(AdminException.Kind.BUSY, "busy", "later");

    @Test
    void aBusyServerIsAskedAgainUntilTheTimeIsUp() {
        assertThat(purge(new Rejecting(busy, 2))).isEqualTo(7);
        assertThatThrownBy(() -> purge(new Rejecting(busy, 100))).isSameAs(busy);
    }

    @Test
    void aChangeThatMayHaveTakenEffectIsNotRepeated() {
        var partly = new AdminException(AdminException.Kind.BUSY, AdminException.PARTLY_DONE, "some shards");
        assertThatThrownBy(() -> purge(new Rejecting(partly, 1))).isSameAs(partly);
    }

    /** Each call takes a second of the three that the command waits. */
    private static long purge(Rejecting server) {
        return new PatientAdmin(server, Duration.ofSeconds(3), () -> server.callCount * 1_000_000_000L)
                .topics()
                .purge("orders");
    }

    private static final class Rejecting extends ForwardingAdmin implements ServerAdmin {
        private final AdminException rejection;
        private final int rejectedCount;
        private int callCount;

        Rejecting(AdminException rejection, int rejectedCount) {
            this.rejection = rejection;
            this.rejectedCount = rejectedCount;
        }

        @Override
        protected Object invoke(AdminCall call) {
            if (callCount++ < rejectedCount) {
                throw rejection;
            }
            return 7L;
        }

        @Override
        public Set<Capability> capabilities() {
            return Set.of();
        }

        @Override
        public List<String> shards() {
            return List.of();
        }

        @Override
        public AdminAreas shard(String broker) {
            return this;
        }

        @Override
        public List<String> missingShards() {
            return List.of();
        }
    }
}
