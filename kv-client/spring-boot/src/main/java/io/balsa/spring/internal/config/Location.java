package io.balsa.spring.internal.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.util.Assert;
import org.springframework.util.StringUtils;

/**
 * A directory or a single file that is imported, alone or in a group.
 *
 * @param stems the keys of its files without profile and extension, highest precedence first
 * @param formats the format of the files with each suffix, highest precedence first
 */
record Location(List<String> stems, List<Format> formats, boolean isFile, boolean isOptional) {
    static final String DEFAULT_NAME = "application";

    private static final Pattern EXTENSION_HINT = Pattern.compile("(.*)\\[\\.(\\w+)]");

    record Format(String suffix, String extension) {}

    /** A file that is imported if it exists. */
    record File(String key, String extension) {}

    /**
     * Interprets a location, which is a file if it has a known extension.
     *
     * @param names the values of {@code spring.config.name}
     * @param extensions the known extensions, highest precedence first
     */
    static Location of(ConfigDataLocation location, List<String> names, List<String> extensions) {
        String path = location.getNonPrefixedValue(Slot.SCHEME);
        Matcher hint = EXTENSION_HINT.matcher(path);
        if (hint.matches() && extensions.contains(hint.group(2))) {
            return file(hint.group(1), new Format("", hint.group(2)), location);
        }
        Assert.state(
                !path.contains("*") && !path.endsWith("]"),
                "The import '" + location + "' cannot have a wildcard, or any hint but an extension such as [.yaml]");
        for (String extension : extensions) {
            String suffix = "." + extension;
            if (path.toLowerCase(Locale.ROOT).endsWith(suffix)) {
                return file(
                        path.substring(0, path.length() - suffix.length()), new Format(suffix, extension), location);
            }
        }
        String directory = StringUtils.trimTrailingCharacter(path, '/') + "/";
        List<String> stems = new ArrayList<>();
        names.stream().distinct().forEach(name -> stems.addFirst(directory + name));
        Stream<Format> formats = extensions.stream().map(extension -> new Format("." + extension, extension));
        return new Location(stems, formats.toList(), false, location.isOptional());
    }

    private static Location file(String stem, Format format, ConfigDataLocation location) {
        return new Location(List.of(stem), List.of(format), true, location.isOptional());
    }

    /**
     * Returns the files of one profile, highest precedence first.
     *
     * @param variant a dash and the profile, or an empty string for the files without one
     */
    List<File> files(String variant) {
        List<File> files = new ArrayList<>();
        for (String stem : stems) {
            for (Format format : formats) {
                files.add(new File(stem + variant + format.suffix, format.extension));
            }
        }
        return files;
    }
}
