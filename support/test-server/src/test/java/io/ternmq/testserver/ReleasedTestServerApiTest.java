package io.ternmq.testserver;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.fixtures.ReleasedClasses;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class ReleasedTestServerApiTest {

    @Test
    void theTestServerKeepsItsMembers() throws IOException {
        assertThat(ReleasedClasses.brokenDeclarations("support/test-server")).isEmpty();
    }
}
