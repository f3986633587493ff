package io.balsa.storage.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.ByteArrayInputStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class BackupHeadTest {
    @ParameterizedTest
    @ValueSource(strings = {"{", "{\"balsa\":backup}", "{\"balsa\":\"back", "{\0\0\0x"})
    void malformedJsonIsReportedAsCorruption(String line) {
        assertThatIOException()
                .isThrownBy(() -> BackupHead.read(new ByteArrayInputStream((line + "\n").getBytes(UTF_8))))
                .withMessage("the backup header is corrupt");
    }
}
