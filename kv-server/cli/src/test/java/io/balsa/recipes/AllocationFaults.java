package io.balsa.recipes;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Handle;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/**
 * Makes the client's own threads run out of memory at a chosen step. A step is a place in the client's code that
 * creates an object. A class loader inserts a call of {@link #reach} before each, in a second copy of the client.
 */
public final class AllocationFaults {
    private static final InheritableThreadLocal<@Nullable AllocationFaults> CURRENT = new InheritableThreadLocal<>();
    private static final ClassLoader LOADER = new InstrumentingLoader();

    /** The steps that the client's threads have reached. */
    final Set<String> reached = ConcurrentHashMap.newKeySet();

    private final String failing;
    private final Duration failureDuration;
    private volatile boolean hasFailed;
    private long failedAtNanos;

    /**
     * Plans a fault.
     *
     * @param failing the step that fails when it is first reached; empty for none
     * @param failureDuration how long all other steps then fail too
     */
    AllocationFaults(String failing, Duration failureDuration) {
        this.failing = failing;
        this.failureDuration = failureDuration;
    }

    /** Loads a class of this package so that it uses the instrumented client. */
    static Class<?> instrumented(Class<?> type) throws ClassNotFoundException {
        return LOADER.loadClass(type.getName());
    }

    /** Applies the plan to all threads that the current one starts from now on, directly or indirectly. */
    void apply() {
        CURRENT.set(this);
    }

    boolean hasFailed() {
        return hasFailed;
    }

    /** Called by the instrumented code. */
    public static void reach(String step) {
        AllocationFaults plan = CURRENT.get();
        if (plan != null && Thread.currentThread().getName().startsWith("balsa-") && plan.fails(step)) {
            throw new OutOfMemoryError("injected at " + step);
        }
    }

    private synchronized boolean fails(String step) {
        reached.add(step);
        boolean isFirst = !hasFailed && step.equals(failing);
        boolean isStillFailing = hasFailed && System.nanoTime() - failedAtNanos < failureDuration.toNanos();
        if ((!isFirst && !isStillFailing) || isInitializingClass()) {
            return false;
        }
        if (isFirst) {
            hasFailed = true;
            failedAtNanos = System.nanoTime();
        }
        return true;
    }

    /** The JVM never initializes a class again after a failure, so no code could recover from that. */
    private static boolean isInitializingClass() {
        return StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> frame.getMethodName().equals("<clinit>")));
    }

    private static final class InstrumentingLoader extends ClassLoader {
        InstrumentingLoader() {
            super(AllocationFaults.class.getClassLoader());
        }

        @Override
        protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            boolean isClient = name.startsWith("io.balsa.client.");
            if (!isClient && !name.startsWith(RecipeLifeCycle.class.getName())) {
                return super.loadClass(name, resolve);
            }
            Class<?> loaded = findLoadedClass(name);
            if (loaded != null) {
                return loaded;
            }
            try (InputStream in = getParent().getResourceAsStream(name.replace('.', '/') + ".class")) {
                if (in == null) {
                    throw new ClassNotFoundException(name);
                }
                boolean isLibrary = name.contains(".netty.") || name.contains(".jackson.");
                byte[] bytes = isClient && !isLibrary ? instrument(name, in.readAllBytes()) : in.readAllBytes();
                return defineClass(name, bytes, 0, bytes.length);
            } catch (IOException unreadable) {
                throw new ClassNotFoundException(name, unreadable);
            }
        }

        private static byte[] instrument(String className, byte[] original) {
            ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
            String simpleName = className.substring(className.lastIndexOf('.') + 1);
            ClassVisitor visitor = new ClassVisitor(Opcodes.ASM9, writer) {
                @Override
                public MethodVisitor visitMethod(
                        int access, String name, String type, String generic, String[] thrown) {
                    return new Steps(super.visitMethod(access, name, type, generic, thrown), simpleName + "." + name);
                }
            };
            new ClassReader(original).accept(visitor, 0);
            return writer.toByteArray();
        }
    }

    private static final class Steps extends MethodVisitor {
        private final String method;
        private int count;

        Steps(MethodVisitor next, String method) {
            super(Opcodes.ASM9, next);
            this.method = method;
        }

        /** Inserts the call after the instruction, because stack map frames refer to its position. */
        @Override
        public void visitTypeInsn(int opcode, String type) {
            super.visitTypeInsn(opcode, type);
            if (opcode == Opcodes.NEW) {
                step();
            }
        }

        /** Instruments capturing lambdas, which also allocate. */
        @Override
        public void visitInvokeDynamicInsn(String name, String type, Handle bootstrap, Object... arguments) {
            if (!type.startsWith("()")) {
                step();
            }
            super.visitInvokeDynamicInsn(name, type, bootstrap, arguments);
        }

        private void step() {
            super.visitLdcInsn(method + "#" + ++count);
            super.visitMethodInsn(
                    Opcodes.INVOKESTATIC, "io/balsa/recipes/AllocationFaults", "reach", "(Ljava/lang/String;)V", false);
        }
    }
}
