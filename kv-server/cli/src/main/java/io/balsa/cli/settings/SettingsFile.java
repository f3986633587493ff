package io.balsa.cli.settings;

import io.balsa.cli.support.Typos;
import io.balsa.client.internal.support.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A configuration file with one setting per line.
 *
 * <pre>
 *   # a comment
 *   data-dir = /var/lib/balsa
 *   cluster-id = "kon tiki"      # quotes preserve # and surrounding spaces
 *   audit-log = '/srv/$logs/a'   # single quotes also preserve ~ and $
 *   auth = yes
 * </pre>
 *
 * An invalid line causes an {@link IllegalArgumentException} with its line number.
 */
final class SettingsFile {
    private static final int BYTES_MAX = 1 << 20;

    record Setting(String value, int line) {}

    final String name;
    private final Map<String, Setting> settings = new LinkedHashMap<>();

    private SettingsFile(String name) {
        this.name = name;
    }

    /** Reads a file that may contain only the settings in {@code known}. */
    static SettingsFile read(Path path, Collection<String> known) {
        byte[] bytes;
        try {
            if (Files.size(path) > BYTES_MAX) {
                throw new IllegalArgumentException(path + " is too large for a configuration file");
            }
            bytes = Files.readAllBytes(path);
        } catch (NoSuchFileException none) {
            throw new IllegalArgumentException(path + " does not exist", none);
        } catch (IOException unreadable) {
            throw new IllegalArgumentException(path + " cannot be read: " + unreadable, unreadable);
        }
        return read(bytes, path.toString(), known);
    }

    static SettingsFile read(byte[] bytes, String name, Collection<String> known) {
        SettingsFile file = new SettingsFile(name);
        String[] lines = TextFile.decode(bytes, name).split("\r\n|\r|\n", -1);
        for (int i = 0; i < lines.length; i++) {
            try {
                file.line(stripped(lines[i]), i + 1, known);
            } catch (IllegalArgumentException wrong) {
                throw new IllegalArgumentException(name + ": line " + (i + 1) + ": " + wrong.getMessage(), wrong);
            }
        }
        return file;
    }

    private void line(String line, int number, Collection<String> known) {
        if (line.isEmpty() || line.charAt(0) == '#' || line.charAt(0) == ';') {
            return;
        }
        int equals = line.indexOf('=');
        if (equals <= 0) {
            throw new IllegalArgumentException("expected NAME = VALUE, such as data-dir = /var/lib/balsa");
        }
        String written = stripped(line.substring(0, equals));
        String setting = written.startsWith("--") ? written.substring(2) : written;
        if (!known.contains(setting)) {
            throw new IllegalArgumentException(
                    "unknown setting '" + written + "'; did you mean " + closest(setting, known) + "?");
        }
        String value = SettingValue.parse(stripped(line.substring(equals + 1)));
        if (settings.put(setting, new Setting(value, number)) != null) {
            throw new IllegalArgumentException("'" + setting + "' is set twice");
        }
    }

    /** Strips whitespace, including the non-breaking spaces that word processors insert. */
    private static String stripped(String text) {
        return text.replaceAll("^[\\s\u00a0]+|[\\s\u00a0]+$", "");
    }

    @Nullable
    Setting get(String setting) {
        return settings.get(setting);
    }

    static String closest(String wrong, Collection<String> known) {
        String typed = wrong.toLowerCase(Locale.ROOT).replace('_', '-');
        return Collections.min(known, Comparator.comparingInt(name -> Typos.between(typed, name)));
    }
}
