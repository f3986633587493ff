package io.balsa.base.platform;

import java.lang.foreign.Arena;
import java.lang.foreign.SymbolLookup;
import java.nio.ByteOrder;
import java.nio.CharBuffer;

/** What Windows knows about this process, and the JDK does not expose. */
@SuppressWarnings("restricted") // The jar's manifest enables native access.
final class WindowsProcess {
    private static final int STD_OUTPUT_HANDLE = -11;
    private static final int FILE_TYPE_PIPE = 3;
    private static final int COMMAND_LINE_BYTES_MAX = 64 << 10;

    private static final SymbolLookup KERNEL = SymbolLookup.libraryLookup("kernel32", Arena.global());

    private WindowsProcess() {}

    /** Reads single characters, because decoding would replace those that are not valid Unicode. */
    static String commandLine() {
        CharBuffer text = NativeCalls.MEMORY
                .asSlice(call("GetCommandLineW"), COMMAND_LINE_BYTES_MAX)
                .asByteBuffer()
                .order(ByteOrder.nativeOrder())
                .asCharBuffer();
        StringBuilder line = new StringBuilder();
        for (char next = text.get(); next != 0; next = text.get()) {
            line.append(next);
        }
        return line.toString();
    }

    static boolean writesToPipe() {
        return (int) call("GetFileType", call("GetStdHandle", STD_OUTPUT_HANDLE)) == FILE_TYPE_PIPE;
    }

    private static long call(String function, long... arguments) {
        return NativeCalls.call(KERNEL.findOrThrow(function), arguments);
    }
}
