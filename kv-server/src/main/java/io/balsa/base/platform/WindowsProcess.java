package io.balsa.base.platform;

import java.io.IOException;
import jnr.ffi.LibraryLoader;
import jnr.ffi.Pointer;

/** What Windows knows about this process, and the JDK does not expose. */
public final class WindowsProcess {
    private static final int STD_OUTPUT_HANDLE = -11;
    private static final int FILE_TYPE_PIPE = 3;

    /** Public because the generated implementation is in another class loader. */
    public interface Kernel32 {
        Pointer GetCommandLineW();

        Pointer GetStdHandle(int stream);

        int GetFileType(Pointer handle);
    }

    private final Kernel32 kernel;

    WindowsProcess() throws IOException {
        NativeLibraries.configure(NativeLibraries.temporaryDirectory());
        try {
            kernel = LibraryLoader.create(Kernel32.class).failImmediately().load("kernel32");
        } catch (LinkageError failed) {
            throw new IOException(
                    "cannot load a native library from " + System.getProperty("jffi.extract.dir"), failed);
        }
    }

    String commandLine() {
        Pointer text = kernel.GetCommandLineW();
        StringBuilder line = new StringBuilder();
        for (long at = 0; text.getShort(at) != 0; at += Character.BYTES) {
            line.append((char) text.getShort(at));
        }
        return line.toString();
    }

    boolean writesToPipe() {
        return kernel.GetFileType(kernel.GetStdHandle(STD_OUTPUT_HANDLE)) == FILE_TYPE_PIPE;
    }
}
