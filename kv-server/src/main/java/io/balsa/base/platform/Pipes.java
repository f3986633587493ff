package io.balsa.base.platform;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;
import java.util.Objects;

/** Recognizes a closed pipe, for which Java reports only the translated text of the system's error. */
public final class Pipes {
    private Pipes() {}

    /** Returns whether a write to standard output failed because its reader has closed the pipe. */
    public static boolean isClosedByReader(IOException cause) {
        try {
            if (Platform.CURRENT == Platform.WINDOWS) {
                // Java's Pipe is a socket there, with other errors.
                return WindowsProcess.writesToPipe();
            }
            Pipe pipe = Pipe.open();
            try (Pipe.SinkChannel sink = pipe.sink()) {
                pipe.source().close();
                sink.write(ByteBuffer.allocate(1));
            }
            return false;
        } catch (IOException closedPipe) {
            return Objects.equals(closedPipe.getMessage(), cause.getMessage());
        }
    }
}
