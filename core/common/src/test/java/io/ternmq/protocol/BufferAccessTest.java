package io.ternmq.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import javax.xml.XMLConstants;
import org.junit.jupiter.api.Test;

class BufferAccessTest {

    private static final String PACKAGE = "jdk.internal.misc";

    @Test
    void theModuleOfTheBuffersReachesTheMemoryAndNoOther() {
        Module jdk = Object.class.getModule();
        Module buffers = XMLConstants.class.getModule();
        assertThat(jdk.isExported(PACKAGE, buffers)).isFalse();
        BufferAccess.openTo(buffers);
        assertThat(jdk.isExported(PACKAGE, buffers)).isTrue();
        assertThat(jdk.isExported(PACKAGE)).isFalse();
    }
}
