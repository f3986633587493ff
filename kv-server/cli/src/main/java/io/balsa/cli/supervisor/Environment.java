package io.balsa.cli.supervisor;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The environment of a user's command: the caller's, without the launcher's changes, plus some variables. */
public final class Environment {
    /**
     * The system property in which a launcher that overrides {@code LC_ALL} saves the caller's value: "=" followed by
     * that value, or empty if the variable was unset.
     */
    private static final String CALLER_LOCALE = "balsa.callerLocale";

    /** The prefix of the variables in which a launcher saves the JVM options that it has filtered for this JVM. */
    private static final String CALLER_OPTIONS = "BALSA_CALLER_";

    /** The changes to the inherited environment. A null value removes the variable. */
    private final Map<String, @Nullable String> changes = new HashMap<>();

    public Environment(Map<String, String> added) {
        changes.putAll(added);
        String locale = System.getProperty(CALLER_LOCALE);
        if (locale != null) {
            changes.put("LC_ALL", locale.isEmpty() ? null : locale.substring(1));
        }
        for (String name : List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS")) {
            String options = System.getenv(CALLER_OPTIONS + name);
            if (options != null) {
                changes.put(name, options);
                changes.put(CALLER_OPTIONS + name, null);
            }
        }
    }

    public void applyTo(Map<String, String> variables) {
        changes.forEach((name, value) -> variables.compute(name, (same, old) -> value));
    }

    /** Returns the {@code NAME=value} entries. On Linux the inherited ones keep their bytes, even if the locale cannot decode them. */
    List<byte[]> entries() {
        List<byte[]> entries = new ArrayList<>();
        Map<String, String> decoded = new HashMap<>();
        try {
            for (String entry : Files.readString(Path.of("/proc/self/environ"), StandardCharsets.ISO_8859_1)
                    .split("\0", -1)) {
                if (!entry.isEmpty() && !changes.containsKey(entry.split("=", 2)[0])) {
                    entries.add(entry.getBytes(StandardCharsets.ISO_8859_1));
                }
            }
        } catch (IOException notLinux) {
            decoded.putAll(System.getenv());
        }
        applyTo(decoded);
        decoded.forEach((name, value) -> entries.add(encode(name + "=" + value)));
        return entries;
    }

    /**
     * Encodes text in the locale's charset, in which the JVM decoded its arguments. Falls back to UTF-8 if that charset
     * lacks a character.
     */
    static byte[] encode(String text) {
        String name = System.getProperty("sun.jnu.encoding", "UTF-8");
        Charset locale = Charset.isSupported(name) ? Charset.forName(name) : StandardCharsets.UTF_8;
        return text.getBytes(locale.newEncoder().canEncode(text) ? locale : StandardCharsets.UTF_8);
    }
}
