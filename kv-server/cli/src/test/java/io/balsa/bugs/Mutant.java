package io.balsa.bugs;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import javax.tools.FileObject;
import javax.tools.ForwardingJavaFileManager;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;

/** The production code with one planted bug, compiled in memory and loaded by a separate class loader. */
final class Mutant {
    private static final List<Path> SOURCES = List.of(
            Path.of("src/main/java/io/balsa"),
            Path.of("cli/src/main/java/io/balsa"),
            Path.of("../kv-client/src/main/java/io/balsa"));

    /** The packages that simulations and scripts need reloaded. For JUnit tests, all of Balsa is reloaded. */
    private static final List<String> RELOADED_PACKAGES = List.of(
            "io.balsa.raft.",
            "io.balsa.node.",
            "io.balsa.storage.snapshot.",
            "io.balsa.report.elections.",
            "io.balsa.server.handover.",
            "io.balsa.kv.",
            "io.balsa.port.watch.",
            "io.balsa.linearizability.",
            "io.balsa.sim.");

    private static final JavaCompiler COMPILER = ToolProvider.getSystemJavaCompiler();

    /** Shared by all mutants: indexing the class path takes longer than compiling a file. */
    private static final StandardJavaFileManager FILES = COMPILER.getStandardFileManager(null, null, null);

    private static final List<String> OPTIONS = List.of(
            "-proc:none",
            "-nowarn",
            "-classpath",
            System.getProperty("surefire.test.class.path", System.getProperty("java.class.path", "")));

    private final Map<String, byte[]> patched;
    private final Loader loader;
    private @Nullable Path directory;

    /** @throws AssertionError if a patch does not apply or compile */
    Mutant(Bug bug) throws IOException {
        patched = compile(bug, patchedSources(bug));
        loader = new Loader(patched, bug.detector() == Bug.Detector.TESTS ? List.of("io.balsa.") : RELOADED_PACKAGES);
    }

    /** Returns the patched sources by file. Throws {@link AssertionError} unless each snippet occurs exactly once. */
    static Map<String, String> patchedSources(Bug bug) throws IOException {
        Map<String, String> sources = new TreeMap<>();
        for (Bug.Patch patch : bug.patches()) {
            String source = sources.get(patch.file());
            if (source == null) {
                source = source(patch.file());
            }
            int at = source.indexOf(patch.snippet());
            if (at < 0 || source.indexOf(patch.snippet(), at + 1) >= 0) {
                throw new AssertionError("the bug '" + bug + "' patches a snippet that is not in " + patch.file()
                        + " exactly once; update the patch to match the source:\n" + patch.snippet());
            }
            sources.put(patch.file(), source.replace(patch.snippet(), patch.replacement()));
        }
        return sources;
    }

    private static String source(String file) throws IOException {
        for (Path root : SOURCES) {
            if (Files.exists(root.resolve(file))) {
                return Files.readString(root.resolve(file));
            }
        }
        throw new NoSuchFileException(file + ", in none of " + SOURCES);
    }

    private static synchronized Map<String, byte[]> compile(Bug bug, Map<String, String> sources) {
        List<JavaFileObject> units = new ArrayList<>();
        sources.forEach((file, source) -> units.add(new Source(file, source)));
        StringWriter diagnostics = new StringWriter();
        Output output = new Output(FILES);
        boolean compiled = COMPILER.getTask(diagnostics, output, null, OPTIONS, null, units)
                .call();
        if (!compiled) {
            throw new AssertionError("the bug '" + bug + "' does not compile:\n" + diagnostics);
        }
        return output.classes();
    }

    /** Calls a public static method in the mutant's class loader, and rethrows its {@link AssertionError} unwrapped. */
    @Nullable
    Object call(String className, String method, Class<?> parameter, Object argument) {
        try {
            Method called = load(className).getMethod(method, parameter);
            return called.invoke(null, argument);
        } catch (InvocationTargetException thrown) {
            if (thrown.getCause() instanceof AssertionError failure) {
                throw failure;
            }
            throw new IllegalStateException(thrown.getCause());
        } catch (ReflectiveOperationException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /** Loads a production or test class through the mutant's class loader. */
    Class<?> load(String name) {
        try {
            return Class.forName(name, true, loader);
        } catch (ClassNotFoundException missing) {
            throw new AssertionError(missing);
        }
    }

    /** Returns a directory with the patched classes, for the class path of child processes. */
    Path directory() {
        try {
            if (directory == null) {
                directory =
                        Files.createTempDirectory(Path.of("target"), "mutant").toAbsolutePath();
                for (Map.Entry<String, byte[]> type : patched.entrySet()) {
                    Path file = directory.resolve(type.getKey().replace('.', '/') + ".class");
                    Files.createDirectories(Objects.requireNonNull(file.getParent()));
                    Files.write(file, type.getValue());
                }
            }
            return directory;
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private static final class Source extends SimpleJavaFileObject {
        private final String source;

        Source(String file, String source) {
            super(URI.create("string:///io/balsa/" + file), Kind.SOURCE);
            this.source = source;
        }

        @Override
        public CharSequence getCharContent(boolean ignoreEncodingErrors) {
            return source;
        }
    }

    private static final class Compiled extends SimpleJavaFileObject {
        private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

        Compiled(String className) {
            super(URI.create("mem:///" + className.replace('.', '/') + ".class"), Kind.CLASS);
        }

        @Override
        public OutputStream openOutputStream() {
            return bytes;
        }
    }

    /** Keeps the compiled classes in memory. */
    private static final class Output extends ForwardingJavaFileManager<StandardJavaFileManager> {
        private final Map<String, Compiled> compiled = new TreeMap<>();

        Output(StandardJavaFileManager files) {
            super(files);
        }

        @Override
        public JavaFileObject getJavaFileForOutput(
                Location location, String className, JavaFileObject.Kind kind, FileObject sibling) {
            return compiled.computeIfAbsent(className, Compiled::new);
        }

        Map<String, byte[]> classes() {
            Map<String, byte[]> classes = new TreeMap<>();
            compiled.forEach((name, file) -> classes.put(name, file.bytes.toByteArray()));
            return classes;
        }
    }

    /** Reloads the given packages, preferring patched classes, and delegates all others to the parent. */
    private static final class Loader extends ClassLoader {
        private final Map<String, byte[]> patched;
        private final List<String> reloadedPackages;

        Loader(Map<String, byte[]> patched, List<String> reloadedPackages) {
            super(Mutant.class.getClassLoader());
            this.patched = patched;
            this.reloadedPackages = reloadedPackages;
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (reloadedPackages.stream().noneMatch(name::startsWith)) {
                return super.loadClass(name, resolve);
            }
            synchronized (getClassLoadingLock(name)) {
                Class<?> loaded = findLoadedClass(name);
                if (loaded == null) {
                    byte[] bytes = bytes(name);
                    loaded = defineClass(name, bytes, 0, bytes.length);
                }
                return loaded;
            }
        }

        private byte[] bytes(String name) throws ClassNotFoundException {
            byte[] bytes = patched.get(name);
            if (bytes != null) {
                return bytes;
            }
            try (InputStream in = getParent().getResourceAsStream(name.replace('.', '/') + ".class")) {
                if (in == null) {
                    throw new ClassNotFoundException(name);
                }
                return in.readAllBytes();
            } catch (IOException failure) {
                throw new ClassNotFoundException(name, failure);
            }
        }
    }
}
