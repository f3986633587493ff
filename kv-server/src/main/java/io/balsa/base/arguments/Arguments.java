package io.balsa.base.arguments;

import io.balsa.base.platform.Platform;
import io.balsa.base.platform.WideArguments;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Rejects command-line arguments that the locale has changed. The JVM decodes every invalid byte, which in the C locale
 * is every non-ASCII byte, to the same replacement character, so different keys or files would collide.
 */
public final class Arguments {
    /** The advice for text that the locale cannot represent. The launchers follow it. */
    public static final String USE_UTF8_LOCALE = "set LC_ALL=C.UTF-8";

    private static final char REPLACEMENT = '\uFFFD';

    private Arguments() {}

    /**
     * Returns the arguments as they were typed.
     *
     * @param decoded the arguments passed to {@code main}
     * @throws IllegalArgumentException if an argument contains the replacement character
     */
    public static String[] checked(String... decoded) {
        if (Platform.CURRENT.hasWideNames()) {
            return WideArguments.recover(List.of(decoded)).toArray(String[]::new);
        }
        for (String argument : decoded) {
            if (argument.indexOf(REPLACEMENT) >= 0) {
                throw new IllegalArgumentException("'" + argument + "' is not UTF-8, or the locale is not; "
                        + USE_UTF8_LOCALE + ", and pass binary values with --file or on standard input");
            }
        }
        return decoded;
    }

    /**
     * Returns the path with this name.
     *
     * @throws IllegalArgumentException if the locale cannot encode the name or, for a relative one, the working
     *     directory. The JVM would then use another directory.
     */
    public static Path file(String name) {
        try {
            Path path = Path.of(name);
            if (path.isAbsolute() || System.getProperty("user.dir", "").indexOf(REPLACEMENT) < 0) {
                return path;
            }
        } catch (InvalidPathException invalid) {
            if (Platform.CURRENT.hasWideNames()) {
                throw invalid; // The locale is not the cause.
            }
        }
        throw new IllegalArgumentException(
                "the current locale cannot encode the full path of '" + name + "'; " + USE_UTF8_LOCALE);
    }

    /** Converts an option with {@link #file}. */
    public static final class Directory implements ITypeConverter<Path> {
        @Override
        public Path convert(String name) {
            try {
                return file(name);
            } catch (IllegalArgumentException invalid) {
                throw new TypeConversionException(invalid.getMessage());
            }
        }
    }
}
