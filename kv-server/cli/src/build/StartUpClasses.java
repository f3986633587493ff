import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Label;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/**
 * Rewrites the class files of a jar that would slow down every startup, without changing their behavior.
 *
 * <ul>
 *   <li>Classes older than Java 6 (all of picocli and ASM) lack stack map frames, so the JVM excludes them from class
 *       data sharing archives and verifies them at each start. They get frames and the Java 17 format.
 *   <li>String concatenation by {@code invokedynamic}, as in Logback and Vert.x, generates classes at run time that
 *       cannot be archived. Each call site is replaced by a generated method that uses a {@code StringBuilder}.
 *   <li>A pattern switch generates a class on its first use, which would also delay the first write and a failover. Each
 *       one is replaced by a generated method that tests the types in turn.
 * </ul>
 *
 * <p>{@code kv-server/cli/pom.xml} runs {@code java -cp asm.jar StartUpClasses.java JAR [TARGET]}. Every rewritten class is
 * verified before the jar is replaced. The jar is then renamed to the target, so JVMs that run from an earlier target
 * keep their file.
 */
public final class StartUpClasses {
    /** The first class file version with stack map frames. */
    private static final int FRAMES_SINCE = Opcodes.V1_6;

    private static final String CONCAT_FACTORY = "java/lang/invoke/StringConcatFactory";
    private static final String SWITCH_FACTORY = "java/lang/runtime/SwitchBootstraps";
    private static final String BUILDER = "java/lang/StringBuilder";

    private StartUpClasses() {}

    public static void main(String... arguments) throws IOException {
        Path jar = Path.of(arguments[0]);
        Path target = arguments.length > 1 ? Path.of(arguments[1]) : jar;
        Path written = jar.resolveSibling(jar.getFileName() + ".new");
        List<String> changed = rewrite(jar, written);
        verify(written, changed);
        Files.move(written, jar, StandardCopyOption.ATOMIC_MOVE);
        Files.move(jar, target, StandardCopyOption.ATOMIC_MOVE);
        System.out.println(changed.size() + " class files of " + target.getFileName() + " were made fit for a class archive");
    }

    /** Copies {@code source} to {@code target}, and returns the names of the classes that were rewritten. */
    private static List<String> rewrite(Path source, Path target) throws IOException {
        List<String> changed = new ArrayList<>();
        try (JarFile jar = new JarFile(source.toFile());
                URLClassLoader classes = loader(source);
                OutputStream file = new BufferedOutputStream(Files.newOutputStream(target));
                ZipOutputStream out = new ZipOutputStream(file)) {
            for (JarEntry entry : (Iterable<JarEntry>) jar.stream()::iterator) {
                byte[] bytes = jar.getInputStream(entry).readAllBytes();
                String name = entry.getName();
                if (name.endsWith(".class") && !name.startsWith("META-INF/")) { // Skips multi-release classes.
                    byte[] better = majorVersion(bytes) < FRAMES_SINCE ? withFrames(bytes, classes) : withoutBootstraps(bytes);
                    if (better != bytes) {
                        changed.add(name.substring(0, name.length() - ".class".length()).replace('/', '.'));
                        bytes = better;
                    }
                }
                ZipEntry copy = new ZipEntry(name);
                copy.setTime(entry.getTime());
                out.putNextEntry(copy);
                out.write(bytes);
                out.closeEntry();
            }
        }
        return changed;
    }

    private static URLClassLoader loader(Path jar) throws IOException {
        return new URLClassLoader(new URL[] {jar.toUri().toURL()}, ClassLoader.getPlatformClassLoader());
    }

    private static int majorVersion(byte[] classFile) {
        return (classFile[6] & 0xff) << 8 | (classFile[7] & 0xff);
    }

    private static byte[] withFrames(byte[] classFile, ClassLoader classes) {
        ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_FRAMES) {
            @Override
            protected ClassLoader getClassLoader() {
                return classes;
            }
        };
        ClassVisitor upgrade = new ClassVisitor(Opcodes.ASM9, writer) {
            @Override
            public void visit(int version, int access, String name, String of, String superName, String[] interfaces) {
                super.visit(Opcodes.V17, access, name, of, superName, interfaces);
            }
        };
        new ClassReader(classFile).accept(upgrade, ClassReader.SKIP_FRAMES);
        return writer.toByteArray();
    }

    /** Replaces each {@code invokedynamic} concatenation and type switch with a method call. Returns the same array if none. */
    private static byte[] withoutBootstraps(byte[] classFile) {
        // Few classes name a factory, and searching is much faster than parsing.
        String text = new String(classFile, StandardCharsets.ISO_8859_1);
        if (!text.contains(CONCAT_FACTORY) && !text.contains(SWITCH_FACTORY)) {
            return classFile;
        }
        ClassReader reader = new ClassReader(classFile);
        ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
        boolean isInterface = (reader.getAccess() & Opcodes.ACC_INTERFACE) != 0;
        List<Runnable> methods = new ArrayList<>();
        ClassVisitor calls = new ClassVisitor(Opcodes.ASM9, writer) {
            @Override
            public MethodVisitor visitMethod(int access, String name, String descriptor, String of, String[] exceptions) {
                return new MethodVisitor(Opcodes.ASM9, super.visitMethod(access, name, descriptor, of, exceptions)) {
                    @Override
                    public void visitInvokeDynamicInsn(String name, String types, Handle bootstrap, Object... arguments) {
                        boolean isJoin = bootstrap.getOwner().equals(CONCAT_FACTORY) && arguments.length > 0;
                        if (!isJoin && !isTypeSwitch(bootstrap, types, arguments)) {
                            super.visitInvokeDynamicInsn(name, types, bootstrap, arguments);
                            return;
                        }
                        String method = (isJoin ? "join$" : "switch$") + methods.size();
                        visitMethodInsn(Opcodes.INVOKESTATIC, reader.getClassName(), method, types, isInterface);
                        int synthetic = Opcodes.ACC_PRIVATE | Opcodes.ACC_STATIC | Opcodes.ACC_SYNTHETIC;
                        methods.add(() -> {
                            MethodVisitor code = writer.visitMethod(synthetic, method, types, null, null);
                            if (isJoin) {
                                join(code, types, arguments);
                            } else {
                                typeSwitch(code, arguments);
                            }
                        });
                    }
                };
            }
        };
        reader.accept(calls, 0);
        methods.forEach(Runnable::run);
        return methods.isEmpty() ? classFile : writer.toByteArray();
    }

    /** Returns whether a call site switches over a reference, and has only types as labels, and no constants. */
    private static boolean isTypeSwitch(Handle bootstrap, String descriptor, Object[] labels) {
        return bootstrap.getOwner().equals(SWITCH_FACTORY)
                && bootstrap.getName().equals("typeSwitch")
                && Type.getArgumentTypes(descriptor)[0].getSort() == Type.OBJECT
                && Arrays.stream(labels).allMatch(Type.class::isInstance);
    }

    /**
     * Generates a method with the contract of {@link java.lang.runtime.SwitchBootstraps#typeSwitch}. Its parameters are a
     * value and the index of the first label to test, which is above 0 after a failed guard. It returns the index of the
     * first matching label, the number of labels if none matches, or -1 for null.
     */
    private static void typeSwitch(MethodVisitor code, Object[] labels) {
        code.visitCode();
        Label notNull = new Label();
        code.visitVarInsn(Opcodes.ALOAD, 0);
        code.visitJumpInsn(Opcodes.IFNONNULL, notNull);
        returnIndex(code, -1, notNull);
        for (int index = 0; index < labels.length; index++) {
            Label next = new Label();
            code.visitVarInsn(Opcodes.ILOAD, 1);
            code.visitIntInsn(Opcodes.SIPUSH, index);
            code.visitJumpInsn(Opcodes.IF_ICMPGT, next);
            code.visitVarInsn(Opcodes.ALOAD, 0);
            code.visitTypeInsn(Opcodes.INSTANCEOF, ((Type) labels[index]).getInternalName());
            code.visitJumpInsn(Opcodes.IFEQ, next);
            returnIndex(code, index, next);
        }
        code.visitIntInsn(Opcodes.SIPUSH, labels.length);
        code.visitInsn(Opcodes.IRETURN);
        code.visitMaxs(0, 0);
        code.visitEnd();
    }

    /** Generates the return of {@code index}, and places {@code next} after it. */
    private static void returnIndex(MethodVisitor code, int index, Label next) {
        code.visitIntInsn(Opcodes.SIPUSH, index);
        code.visitInsn(Opcodes.IRETURN);
        code.visitLabel(next);
        code.visitFrame(Opcodes.F_SAME, 0, null, 0, null);
    }

    /**
     * Generates a method that concatenates its parameters.
     *
     * @param recipe the recipe of {@link java.lang.invoke.StringConcatFactory}, followed by its constants
     */
    private static void join(MethodVisitor code, String descriptor, Object[] recipe) {
        code.visitCode();
        code.visitTypeInsn(Opcodes.NEW, BUILDER);
        code.visitInsn(Opcodes.DUP);
        code.visitMethodInsn(Opcodes.INVOKESPECIAL, BUILDER, "<init>", "()V", false);
        Type[] types = Type.getArgumentTypes(descriptor);
        int parameter = 0;
        int local = 0;
        int constant = 1;
        StringBuilder literal = new StringBuilder();
        for (char c : ((String) recipe[0]).toCharArray()) {
            if (c == '\1') {
                appendConstant(code, literal);
                Type type = types[parameter++];
                code.visitVarInsn(type.getOpcode(Opcodes.ILOAD), local);
                local += type.getSize();
                append(code, appended(type));
            } else if (c == '\2') {
                literal.append(recipe[constant++]);
            } else {
                literal.append(c);
            }
        }
        appendConstant(code, literal);
        code.visitMethodInsn(Opcodes.INVOKEVIRTUAL, BUILDER, "toString", "()Ljava/lang/String;", false);
        code.visitInsn(Opcodes.ARETURN);
        code.visitMaxs(0, 0);
        code.visitEnd();
    }

    private static void appendConstant(MethodVisitor code, StringBuilder text) {
        if (text.length() > 0) {
            code.visitLdcInsn(text.toString());
            append(code, "Ljava/lang/String;");
            text.setLength(0);
        }
    }

    private static void append(MethodVisitor code, String parameter) {
        String descriptor = "(" + parameter + ")L" + BUILDER + ";";
        code.visitMethodInsn(Opcodes.INVOKEVIRTUAL, BUILDER, "append", descriptor, false);
    }

    /** Returns the parameter descriptor of the {@code append} overload for this type. */
    private static String appended(Type type) {
        return switch (type.getSort()) {
            case Type.BYTE, Type.SHORT, Type.INT -> "I";
            case Type.BOOLEAN, Type.CHAR, Type.LONG, Type.FLOAT, Type.DOUBLE -> type.getDescriptor();
            default -> type.equals(Type.getType(String.class)) ? "Ljava/lang/String;" : "Ljava/lang/Object;";
        };
    }

    /** Verifies the classes: listing a class's methods makes the JVM link it, which runs the verifier. */
    private static void verify(Path jar, List<String> names) throws IOException {
        try (URLClassLoader classes = loader(jar)) {
            for (String name : names) {
                try {
                    Class.forName(name, false, classes).getDeclaredMethods();
                } catch (ClassNotFoundException | NoClassDefFoundError optional) {
                    // It needs a class that is not in the jar, so it cannot be used.
                }
            }
        }
    }
}
