package io.ternmq.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.fixtures.ReleasedClasses;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class ReleasedConsoleApiTest {

    @Test
    void theConsoleKeepsItsMembers() throws IOException {
        assertThat(ReleasedClasses.brokenDeclarations("console/web")).isEmpty();
    }
}
