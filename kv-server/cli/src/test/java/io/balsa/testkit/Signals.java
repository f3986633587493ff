package io.balsa.testkit;

import java.io.IOException;

/** Sends signals with the shell's built-in {@code kill}: a minimal system has no such executable. */
public final class Signals {
    private Signals() {}

    /** Sends a signal such as {@code STOP}, and returns whether the process was there to receive it. */
    public static boolean send(String name, long pid) throws IOException, InterruptedException {
        return new ProcessBuilder("sh", "-c", "kill -s " + name + " " + pid)
                        .start()
                        .waitFor()
                == 0;
    }
}
