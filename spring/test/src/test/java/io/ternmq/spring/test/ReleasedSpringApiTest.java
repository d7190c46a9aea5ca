package io.ternmq.spring.test;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.fixtures.ReleasedClasses;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class ReleasedSpringApiTest {

    @Test
    void theSpringAndJUnitClassesKeepTheirMembers() throws IOException {
        assertThat(ReleasedClasses.brokenDeclarations("spring/test")).isEmpty();
    }
}
