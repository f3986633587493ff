package io.balsa.cli.files;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.base.arguments.Arguments;
import io.balsa.base.platform.Platform;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The rules for the name of a file: its path below the directory, in UTF-8 and with slashes. */
public final class FileNames {
    /** The link to the current version in a pulled directory. It has the same name in a ConfigMap volume. */
    public static final String DATA = "..data";

    /** The subdirectory with the versions and the state of a pulled directory. */
    public static final String STATE = "..balsa";

    private static final int SEGMENT_BYTES_MAX = 255;

    /** Whether paths use UTF-8. In another locale, a name beyond ASCII would be a different one on disk. */
    private static final boolean HAS_UNICODE_PATHS =
            Platform.CURRENT.hasWideNames() || "UTF-8".equals(System.getProperty("sun.jnu.encoding"));

    private static final String NEEDS_LOCALE = "needs a UTF-8 locale; " + Arguments.USE_UTF8_LOCALE;

    private FileNames() {}

    /** Returns why no file can have this name, or null if one can. */
    static @Nullable String problem(String name) {
        for (String segment : name.split("/", -1)) {
            if (segment.isEmpty()) {
                return "its path has an empty segment";
            }
            if (segment.equals(".") || segment.equals("..") || isReserved(segment)) {
                return "its path contains '" + segment + "'";
            }
            if (segment.getBytes(UTF_8).length > SEGMENT_BYTES_MAX) {
                return "a segment of its path exceeds " + SEGMENT_BYTES_MAX + " bytes";
            }
        }
        if (!fitsLocale(name)) {
            return "its path " + NEEDS_LOCALE;
        }
        return name.indexOf(0) >= 0 ? "its path contains a NUL byte" : null;
    }

    public static boolean isReserved(String segment) {
        return segment.equals(DATA) || segment.equals(STATE);
    }

    /** Returns the names of the directories that lead to a file, outermost first. */
    public static List<String> parents(String name) {
        List<String> parents = new ArrayList<>();
        for (int slash = name.indexOf('/'); slash >= 0; slash = name.indexOf('/', slash + 1)) {
            parents.add(name.substring(0, slash));
        }
        return parents;
    }

    /**
     * Converts a valid name to a relative path.
     *
     * @throws IllegalArgumentException if the name needs a UTF-8 locale
     */
    public static Path toPath(String name) {
        if (!fitsLocale(name)) {
            throw new IllegalArgumentException("the name of '" + name + "' " + NEEDS_LOCALE);
        }
        return Path.of(name);
    }

    /**
     * Returns the name of a file or directory below {@code root}.
     *
     * @throws IOException if the name is not valid UTF-8
     */
    public static String of(Path root, Path file) throws IOException {
        String name = lenient(root, file);
        if (!toPath(name).equals(root.relativize(file))) {
            throw new IOException("the name of '" + name + "' is not valid UTF-8");
        }
        return name;
    }

    /** Like {@link #of}, but replaces the bytes that are not valid UTF-8. */
    public static String lenient(Path root, Path file) {
        return root.relativize(file).toString().replace(File.separatorChar, '/');
    }

    private static boolean fitsLocale(String name) {
        return HAS_UNICODE_PATHS || name.chars().allMatch(c -> c < 0x80);
    }
}
