import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;

/**
 * Copies the Java libraries, with their POMs and sources, into the layout of a Maven repository. Usage: {@code java Libraries.java
 * REPOSITORY BUILD-DIRECTORY VERSION OUTPUT-DIRECTORY}, where the build directory is that of this module.
 */
public final class Libraries {
    /** The module directory of each artifact. */
    private static final Map<String, String> MODULES = Map.of(
            "kv-client", "kv-client",
            "balsa-telemetry", "kv-client/telemetry",
            "balsa-spring-boot-starter", "kv-client/spring-boot",
            "balsa-embedded", "kv-server/embedded",
            "balsa-junit", "kv-server/junit");

    public static void main(String[] args) throws IOException {
        Path repository = Path.of(args[0]).normalize();
        // Profiles change the build directory, in the same way for all modules.
        Path target = repository.resolve("deploy/package").relativize(Path.of(args[1]));
        String version = args[2];
        for (Map.Entry<String, String> module : MODULES.entrySet()) {
            Path built = repository.resolve(module.getValue()).resolve(target);
            Path output = Files.createDirectories(Path.of(args[3], "io/balsa", module.getKey(), version));
            String name = module.getKey() + "-" + version;
            copy(built.resolve(name + ".jar"), output.resolve(name + ".jar"));
            copy(built.resolve(name + "-sources.jar"), output.resolve(name + "-sources.jar"));
            copy(built.resolve(".flattened-pom.xml"), output.resolve(name + ".pom"));
        }
    }

    private static void copy(Path source, Path destination) throws IOException {
        Files.copy(source, destination, StandardCopyOption.REPLACE_EXISTING);
    }
}
