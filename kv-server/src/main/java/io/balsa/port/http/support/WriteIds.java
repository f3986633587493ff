package io.balsa.port.http.support;

import io.balsa.kv.Command;
import io.balsa.kv.WriteId;
import io.balsa.port.http.server.Parameter;
import io.balsa.port.http.server.Parameters;
import io.balsa.port.http.server.Problem;
import io.balsa.port.http.server.Refused;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** Parses write IDs, and attaches them to commands. */
public final class WriteIds {
    /** A parameter, because a proxy may drop a header, and the server would then apply each retry. */
    public static final Parameter WRITE_ID = new Parameter("writeId");

    public static final String FORMAT = "must be " + 2 * WriteId.BYTES + " hexadecimal digits";

    private WriteIds() {}

    /** Returns the ID, or null if the text is malformed. */
    public static @Nullable WriteId parse(String text) {
        try {
            return read(ByteBuffer.wrap(HexFormat.of().parseHex(text)));
        } catch (IllegalArgumentException notHexadecimal) {
            return null;
        }
    }

    /** Returns the ID, or null if the buffer has another length. */
    public static @Nullable WriteId read(ByteBuffer bytes) {
        return bytes.remaining() == WriteId.BYTES ? WriteId.read(bytes) : null;
    }

    static @Nullable WriteId of(Parameters parameters) {
        byte[] text = parameters.bytes(WRITE_ID);
        WriteId id = text == null ? null : parse(new String(text, StandardCharsets.ISO_8859_1));
        if (text != null && id == null) {
            throw new Refused(Problem.badRequest("the parameter 'writeId' " + FORMAT));
        }
        return id;
    }

    /** Wraps the command if there is an ID. Throws {@link Refused} if it also has an idempotency key. */
    public static Command attach(@Nullable WriteId id, Command command) {
        if (id != null && command instanceof Command.Idempotent) {
            throw new Refused(Problem.badRequest("a writeId cannot be combined with an idempotency key"));
        }
        return id == null ? command : new Command.Sequenced(id, command);
    }
}
