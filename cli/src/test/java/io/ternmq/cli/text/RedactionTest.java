package io.ternmq.cli.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RedactionTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            jdbc:mysql://db/shop?user=a&password=p,w&ssl=true | jdbc:mysql://db/shop?user=a&password=***&ssl=true
            jdbc:mysql://root:p@ss@db/shop                    | jdbc:mysql://***@db/shop
            POST https://chat.example/hooks/T1/K2 failed      | POST https://chat.example/*** failed
            https://chat.example?access_token=abc             | https://chat.example/***
            registry.credentials=root:pw                      | registry.credentials=***
            registry.credentials-file=/etc/consul             | registry.credentials-file=/etc/consul
            """)
    void removesCredentialsAndKeepsTheRest(String text, String redacted) {
        assertThat(Redaction.apply(text)).isEqualTo(redacted);
    }
}
