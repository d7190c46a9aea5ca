package io.ternmq.broker.account;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.Charset;
import java.util.HexFormat;
import javax.naming.InvalidNameException;
import javax.security.auth.x500.X500Principal;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CommonNameTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0c | UTF-8      | 一号 泵站
            0c | UTF-8      | "Acme", Inc. + Co
            13 | US-ASCII   | My Client
            16 | US-ASCII   | pump@example.org
            1e | UTF-16BE   | 一号 泵站
            1e | UTF-16BE   | pump
            14 | ISO-8859-1 | Müller 7
            14 | UTF-8      | Müller 7
            """)
    void isDecodedByItsStringType(String tag, Charset charset, String name) throws InvalidNameException {
        byte[] content = name.getBytes(charset);
        String der = tag
                + HexFormat.of().toHexDigits((byte) content.length)
                + HexFormat.of().formatHex(content);

        assertThat(CommonName.of(new X500Principal("OU=Pumps,CN=#" + der + ",O=Acme")))
                .isEqualTo(name);
    }
}
