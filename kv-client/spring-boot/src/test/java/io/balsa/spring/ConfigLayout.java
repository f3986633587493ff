package io.balsa.spring;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/** Random imports and files. Each value names its document, and the locations begin with {@code ${root}}. */
final class ConfigLayout {
    private static final List<String> DIRECTORIES = List.of("a", "b", "c");
    private static final List<String> EXTENSIONS = List.of("yml", "yaml", "properties");
    private static final int SCALARS = 12;

    final List<String> names;
    final List<String> profiles;
    final String imports;
    private final Random random;
    private final Encryption encryption;
    private int version;

    ConfigLayout(long seed, Encryption encryption, List<List<String>> possibleNames) {
        random = new Random(seed);
        this.encryption = encryption;
        names = pick(possibleNames);
        profiles = pick(List.of(List.of(), List.of("one"), List.of("one", "two"), List.of("two", "one")));
        List<String> locations = new ArrayList<>();
        DIRECTORIES.forEach(directory -> locations.add(
                directory + "/" + pick(List.of("", "", "", "single.yml", "single.properties", "plain[.yaml]"))));
        locations.add(pick(DIRECTORIES) + "/" + pick(List.of("extra.yml", names.get(0) + ".yml")));
        Collections.shuffle(locations, random);
        StringBuilder list = new StringBuilder();
        for (String location : locations.subList(0, 1 + random.nextInt(locations.size()))) {
            list.append(pick(List.of(",", ";"))).append(random.nextBoolean() ? "optional:" : "");
            list.append("${root}/").append(location);
        }
        // The last file changes in every version, so that each causes an event.
        imports = list.substring(1) + ",${root}/version.properties";
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** Returns the next version of all files, by path. */
    Map<String, String> nextFiles() {
        version++;
        Map<String, String> files = new TreeMap<>(Map.of("version.properties", "version=" + version));
        if (encryption == Encryption.OWN_SOURCE || encryption == Encryption.OWN_EARLY_SOURCE) {
            // Without any secret, these add no source, and their previous one holds back the push.
            files.merge("version.properties", "\nsecret=" + encryption.encrypt("constant"), String::concat);
        }
        List<String> stems = new ArrayList<>(List.of("application", "orders", "single", "extra"));
        stems.addAll(names);
        for (String directory : DIRECTORIES) {
            for (String variant : List.of("", "-one", "-two", "-default")) {
                for (String stem : stems) {
                    EXTENSIONS.forEach(extension -> maybeAdd(
                            files, directory + "/" + stem + variant + "." + extension, variant.isEmpty() ? 0.8 : 0.25));
                }
                maybeAdd(files, directory + "/plain" + variant, 0.8);
            }
            if (!names.contains("application")) {
                // Unlike a directory, a prefix without any such file counts as missing.
                maybeAdd(files, directory + "/" + names.get(0) + ".yml", 1);
            }
        }
        return files;
    }

    private void maybeAdd(Map<String, String> files, String path, double probability) {
        if (random.nextDouble() < probability) {
            files.put(path, file(path));
        }
    }

    /** Returns the content of a file, which has the format of its extension or else YAML. */
    String file(String path) {
        boolean isYaml = !path.endsWith(".properties");
        List<String> documents = new ArrayList<>();
        for (int index = random.nextInt(3); index >= 0; index--) {
            Map<String, String> properties = document(path + "@" + version + "/" + index);
            if (random.nextInt(3) == 0) {
                properties.put(
                        "spring.config.activate.on-profile", pick(List.of("one", "!one", "one & two", "default")));
            }
            StringBuilder text = new StringBuilder();
            properties.forEach(
                    (name, value) -> text.append(isYaml ? name + ": '" + value + "'\n" : name + "=" + value + "\n"));
            documents.add(text.toString());
        }
        return String.join(isYaml ? "---\n" : "#---\n", documents);
    }

    private Map<String, String> document(String origin) {
        Map<String, String> properties = new TreeMap<>();
        for (int count = 0; count < 3; count++) {
            String value = switch (random.nextInt(6)) {
                case 0 -> encryption.encrypt("secret of " + origin);
                case 1 -> origin + " with ${app.base:none}";
                default -> origin;
            };
            properties.put("app.s" + random.nextInt(SCALARS), value);
        }
        properties.put("app.map.k" + random.nextInt(SCALARS), origin);
        switch (random.nextInt(6)) {
            case 0 -> properties.put("app.base", encryption.encrypt("base of " + origin));
            case 1 -> properties.put(pick(List.of("app.first-name", "app.firstName")), origin);
            case 2, 3 -> {
                for (int index = random.nextInt(3); index >= 0; index--) {
                    properties.put("app.list[" + index + "]", origin);
                }
            }
            default -> {}
        }
        return properties;
    }

    /** Returns all values that the files can set, read both by name and by binding. */
    static Map<String, Object> values(Environment environment) {
        Map<String, Object> values = new TreeMap<>();
        for (int index = 0; index < SCALARS; index++) {
            values.put("s" + index, environment.getProperty("app.s" + index, "absent"));
        }
        Binder binder = Binder.get(environment);
        values.put("first-name", binder.bind("app.first-name", String.class).orElse("absent"));
        values.put(
                "list", binder.bind("app.list", Bindable.listOf(String.class)).orElse(List.of()));
        values.put(
                "map",
                new HashMap<>(binder.bind("app.map", Bindable.mapOf(String.class, String.class))
                        .orElse(Map.of())));
        return values;
    }
}
