import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Label;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/**
 * Unpacks the server's jar into a resource directory of {@code balsa-embedded} for {@code ServerLoader}.
 *
 * <ul>
 *   <li>The command line's module and its library are left out.
 *   <li>Class files get the suffix {@code .classdata}, so that class path scanners and shading tools ignore them.
 *   <li>Calls that read or set system properties are redirected to {@code PrivateProperties}.
 *   <li>The names of local variables are dropped, which saves memory. Line numbers remain.
 *   <li>{@code SystemLogProvider} replaces Logback, whose core remains for the audit log.
 *   <li>The notice, licenses and Maven metadata go to the parent directory, {@code META-INF}, where scanners look.
 * </ul>
 *
 * <p>Usage: {@code java -cp kv-server.jar PackServer.java kv-server.jar DIRECTORY}. The server's jar contains ASM.
 */
public final class PackServer {
    private static final String PROPERTIES = "io/balsa/base/platform/PrivateProperties";
    /**
     * A class that also keeps its {@code .class} file, because JNR loads it with a URLClassLoader and warns if it
     * cannot.
     */
    private static final String FINALIZER = "jnr/ffi/util/ref/internal/Finalizer";

    private static final Set<String> REDIRECTED = Set.of(
            "java/lang/System.getProperty",
            "java/lang/System.setProperty",
            "java/lang/System.clearProperty",
            "java/lang/Boolean.getBoolean");
    private static final List<String> OMITTED = List.of(
            "io/balsa/cli/",
            "io/balsa/Main",
            "io/balsa/TrainingRun",
            "META-INF/maven/io.balsa/balsa-cli/",
            "com/github/difflib/",
            "META-INF/maven/io.github.java-diff-utils/",
            "META-INF/licenses/io.github.java-diff-utils/",
            "ch/qos/logback/classic/",
            "META-INF/maven/ch.qos.logback/logback-classic/",
            "META-INF/services/ch.qos.",
            "META-INF/LICENSE",
            "META-INF/native-image/",
            "META-INF/versions/");
    private static final String OMITTED_NOTICES = ".*:logback-classic:.*\n|\njava-diff-utils:.*\n.*\n";
    private static final List<String> LEGAL = List.of("META-INF/NOTICE", "META-INF/licenses/", "META-INF/maven/");

    private PackServer() {}

    public static void main(String... arguments) throws IOException {
        Path directory = Path.of(arguments[1]);
        Path root = directory.getParent().getParent();
        delete(directory);
        for (String name : LEGAL) {
            delete(root.resolve(name));
        }
        try (JarFile jar = new JarFile(arguments[0])) {
            for (JarEntry entry : Collections.list(jar.entries())) {
                String name = entry.getName();
                if (entry.isDirectory() || OMITTED.stream().anyMatch(name::startsWith)) {
                    continue;
                }
                byte[] bytes = jar.getInputStream(entry).readAllBytes();
                boolean isClass = name.endsWith(".class");
                Path base = LEGAL.stream().anyMatch(name::startsWith) ? root : directory;
                Path file = base.resolve(isClass ? name + "data" : name);
                Files.createDirectories(file.getParent());
                Files.write(file, isClass && !name.startsWith(PROPERTIES) ? rewrite(bytes) : bytes);
                if (name.startsWith(FINALIZER)) {
                    Files.copy(file, directory.resolve(name));
                }
            }
        }
        Path notice = root.resolve("META-INF/NOTICE");
        Files.writeString(notice, Files.readString(notice).replaceAll(OMITTED_NOTICES, ""));
        Files.writeString(
                directory.resolve("META-INF/services/org.slf4j.spi.SLF4JServiceProvider"),
                "io.balsa.base.logging.SystemLogProvider\n");
    }

    private static void delete(Path directory) throws IOException {
        if (Files.exists(directory)) {
            try (Stream<Path> files = Files.walk(directory)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }

    private static byte[] rewrite(byte[] classFile) {
        ClassWriter writer = new ClassWriter(0);
        new ClassReader(classFile).accept(new Rewriter(writer), 0);
        return writer.toByteArray();
    }

    private static final class Rewriter extends ClassVisitor {
        Rewriter(ClassVisitor next) {
            super(Opcodes.ASM9, next);
        }

        @Override
        public MethodVisitor visitMethod(int access, String name, String type, String signature, String[] thrown) {
            return new MethodVisitor(Opcodes.ASM9, super.visitMethod(access, name, type, signature, thrown)) {
                @Override
                public void visitLocalVariable(
                        String variable, String descriptor, String generic, Label from, Label to, int slot) {}

                @Override
                public void visitMethodInsn(
                        int code, String owner, String method, String descriptor, boolean ofInterface) {
                    String target = REDIRECTED.contains(owner + "." + method) ? PROPERTIES : owner;
                    super.visitMethodInsn(code, target, method, descriptor, ofInterface);
                }
            };
        }
    }
}
