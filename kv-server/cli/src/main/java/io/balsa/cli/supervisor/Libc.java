package io.balsa.cli.supervisor;

import jnr.ffi.Pointer;
import jnr.ffi.types.intptr_t;
import org.jspecify.annotations.Nullable;

/** The C functions for which Java has no equivalent. Public because jnr-ffi implements it in another class loader. */
public interface Libc {
    int posix_spawnp(int[] pid, Pointer file, Pointer actions, Pointer attributes, Pointer argv, Pointer envp);

    int posix_spawn_file_actions_init(Pointer actions);

    int posix_spawn_file_actions_adddup2(Pointer actions, int from, int to);

    int posix_spawn_file_actions_addclose(Pointer actions, int descriptor);

    int posix_spawn_file_actions_destroy(Pointer actions);

    int posix_spawnattr_init(Pointer attributes);

    int posix_spawnattr_setflags(Pointer attributes, short flags);

    int posix_spawnattr_setpgroup(Pointer attributes, int group);

    int posix_spawnattr_setsigmask(Pointer attributes, Pointer signals);

    int posix_spawnattr_destroy(Pointer attributes);

    int waitpid(int pid, int[] status, int options);

    int getpgid(int pid);

    int getsid(int pid);

    /** Linux only. */
    int prctl(int option, @intptr_t long value);

    int kill(int pid, int signal);

    int raise(int signal);

    Pointer signal(int signal, @intptr_t long disposition);

    int sigaction(int signal, @Nullable Pointer action, @Nullable Pointer previous);

    int pipe(int[] descriptors);

    int open(String path, int flags);

    int close(int descriptor);

    int isatty(int descriptor);

    int tcgetpgrp(int terminal);

    int tcsetpgrp(int terminal, int group);

    String strerror(int error);
}
