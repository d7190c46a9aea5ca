package io.ternmq.json;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.ternmq.BodyConverter;
import java.lang.reflect.Constructor;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The released class keeps its name and constructors. Its methods are those of the API, which has its own test. */
class ReleasedJsonApiTest {

    @Test
    void theConverterKeepsItsNameAndConstructors() throws ClassNotFoundException {
        Class<?> converter = Class.forName("io.ternmq.json.JsonBodyConverter");
        assertThat(converter).isPublic().isAssignableTo(BodyConverter.class);
        assertThat(Stream.of(converter.getConstructors())
                        .map(Constructor::getParameterTypes)
                        .map(List::of))
                .contains(List.of(), List.of(ObjectMapper.class));
    }
}
