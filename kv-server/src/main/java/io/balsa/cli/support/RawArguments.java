package io.balsa.cli.support;

import io.balsa.platform.Platform;
import io.balsa.platform.WideArguments;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Recovers the original command-line arguments regardless of the locale. The JVM decodes its arguments before
 * {@code main} runs. In the C locale, which is common under cron, systemd and containers, every non-ASCII byte becomes
 * the same replacement character, so different keys would collide. The kernel still has the original bytes.
 */
public final class RawArguments {
    private static final Path COMMAND_LINE = Path.of("/proc/self/cmdline");
    private static final char REPLACEMENT = '\uFFFD';
    private static final String REMEDY = "set LC_ALL=C.UTF-8";

    private RawArguments() {}

    /**
     * Returns the arguments as they were typed.
     *
     * @param decoded the arguments passed to {@code main}
     * @throws IllegalArgumentException if an argument cannot be recovered or is not valid UTF-8
     */
    public static String[] arguments(String... decoded) {
        if (Platform.CURRENT.hasWideNames()) {
            return WideArguments.recover(List.of(decoded)).toArray(String[]::new);
        }
        for (String argument : decoded) {
            if (argument.indexOf(REPLACEMENT) >= 0) {
                return arguments(decoded, commandLine(), charset("sun.jnu.encoding"));
            }
        }
        return decoded;
    }

    /**
     * Recovers the arguments from the raw {@code commandLine}. They are its last elements, unless the JVM read them
     * from an argument file.
     *
     * @param charset the charset with which the JVM decoded them
     */
    static String[] arguments(String[] decoded, List<byte[]> commandLine, Charset charset) {
        String[] typed = decoded.clone();
        int first = commandLine.size() - decoded.length;
        for (int i = 0; i < decoded.length; i++) {
            if (decoded[i].indexOf(REPLACEMENT) < 0) {
                continue;
            }
            byte[] bytes = first < 0 ? new byte[0] : commandLine.get(first + i);
            if (!new String(bytes, charset).equals(decoded[i])) {
                throw new IllegalArgumentException(
                        "the current locale cannot decode the argument '" + decoded[i] + "'; " + REMEDY);
            }
            try {
                typed[i] = StandardCharsets.UTF_8
                        .newDecoder()
                        .decode(ByteBuffer.wrap(bytes))
                        .toString();
            } catch (CharacterCodingException notText) {
                throw new IllegalArgumentException(
                        "'" + decoded[i] + "' is not UTF-8; pass binary values with --file or on standard input",
                        notText);
            }
        }
        return typed;
    }

    /** Returns the raw command line of this process, or an empty list if the system does not provide it. */
    private static List<byte[]> commandLine() {
        List<byte[]> arguments = new ArrayList<>();
        try {
            byte[] all = Files.readAllBytes(COMMAND_LINE);
            int from = 0;
            for (int i = 0; i < all.length; i++) {
                if (all[i] == 0) {
                    arguments.add(Arrays.copyOfRange(all, from, i));
                    from = i + 1;
                }
            }
        } catch (IOException notLinux) {
            arguments.clear();
        }
        return arguments;
    }

    private static Charset charset(String property) {
        String name = System.getProperty(property, "");
        return Charset.isSupported(name) ? Charset.forName(name) : Charset.defaultCharset();
    }

    /** Returns the path with this name, even if the locale cannot encode it. */
    public static Path file(String name) {
        if (isNameable(name)) {
            return Path.of(name);
        }
        StringBuilder uri = new StringBuilder("file://").append(name.startsWith("/") ? "" : "/proc/self/cwd/");
        for (byte each : name.getBytes(StandardCharsets.UTF_8)) {
            uri.append(each == '/' ? "/" : String.format("%%%02X", each));
        }
        return Path.of(URI.create(uri.toString()));
    }

    private static boolean isNameable(String name) {
        if (Platform.CURRENT.hasWideNames()) {
            return true;
        }
        try {
            return Path.of(name).isAbsolute()
                    || System.getProperty("user.dir", "").indexOf(REPLACEMENT) < 0;
        } catch (InvalidPathException unmappable) {
            return false;
        }
    }

    /**
     * Converts a directory name, and rejects it if the locale cannot encode the full path. LMDB receives the path in
     * the locale's encoding, so it would otherwise open a different directory or fail.
     */
    public static final class Directory implements ITypeConverter<Path> {
        @Override
        public Path convert(String name) {
            if (!isNameable(name)) {
                throw new TypeConversionException(
                        "the current locale cannot encode the full path of the directory '" + name + "'; " + REMEDY);
            }
            return Path.of(name);
        }
    }
}
