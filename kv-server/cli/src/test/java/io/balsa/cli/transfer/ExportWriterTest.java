package io.balsa.cli.transfer;

import static org.assertj.core.api.Assertions.assertThatIOException;

import io.balsa.cli.support.Progress;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.Writer;
import org.junit.jupiter.api.Test;

final class ExportWriterTest {
    private static ExportWriter toClosedStream() throws IOException {
        OutputStream closed = OutputStream.nullOutputStream();
        closed.close();
        return new ExportWriter(closed, "", new Progress(new PrintWriter(Writer.nullWriter())));
    }

    @Test
    void failureOfTheOutputIsAnIoException() {
        assertThatIOException()
                .isThrownBy(() -> toClosedStream().write(new byte[] {'a'}, new byte[100_000], 0))
                .withMessage("Stream closed");
        assertThatIOException().isThrownBy(() -> toClosedStream().finish(1)).withMessage("Stream closed");
    }
}
