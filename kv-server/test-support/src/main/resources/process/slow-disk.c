/*
 * slow-disk CONTROL_FILE COMMAND [ARGUMENT...]
 *
 * Executes COMMAND with the same process ID, and delays each of its flushes by the number of milliseconds in
 * CONTROL_FILE. The file may change at any time, which also affects waiting flushes. A missing file means no delay.
 * Two more numbers may follow: the milliseconds of an additional stall, and the percentage of flushes that it hits at random.
 *
 * A seccomp filter passes the system calls to a supervisor process, which lets them continue when they are due and
 * exits with the command. Unlike LD_PRELOAD, this also works for Go programs. It needs Linux 5.19, but no privileges.
 *
 * A flush is fsync, fdatasync, or a pwrite of less than 4 KiB to a file opened with O_DSYNC or O_SYNC, which is how LMDB
 * updates its meta page. A filter cannot see a file's flags, and intercepting all writes would slow down a healthy server.
 */
#define _GNU_SOURCE
#include <err.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <poll.h>
#include <signal.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

enum { PAGE_BYTES = 4096, WAITING_MAX = 1024, REREAD_MILLIS = 10, EXIT_SETUP = 125, EXIT_EXEC = 127 };

static long checked(long result, const char *call) {
    if (result < 0) {
        err(EXIT_SETUP, "%s", call);
    }
    return result;
}

static double now_millis(void) {
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return now.tv_sec * 1e3 + now.tv_nsec / 1e6;
}

/* Like fscanf, but leaves the values unchanged if the file is missing. */
static void scan_file(const char *path, const char *format, ...) {
    FILE *file = fopen(path, "r");
    if (file != NULL) {
        va_list values;
        va_start(values, format);
        vfscanf(file, format, values);
        va_end(values);
        fclose(file);
    }
}

static bool is_flush(const struct seccomp_notif *call) {
    if (call->data.nr == SYS_fsync || call->data.nr == SYS_fdatasync) {
        return true;
    }
    char path[64];
    snprintf(path, sizeof path, "/proc/%u/fdinfo/%d", call->pid, (int) call->data.args[0]);
    unsigned long flags = 0;
    scan_file(path, "pos: %*s flags: %lo", &flags);
    return flags & O_DSYNC;
}

static void release(int listener, __u64 id) {
    struct seccomp_notif_resp response = {.id = id, .flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE};
    if (ioctl(listener, SECCOMP_IOCTL_NOTIF_SEND, &response) < 0 && errno != ENOENT) { /* ENOENT: it was killed. */
        err(EXIT_SETUP, "releasing a system call");
    }
}

/* Serves intercepted calls until the command and its children have exited. Concurrent flushes wait concurrently. */
static void supervise(int listener, const char *control) {
    struct {
        __u64 id;
        double since;
        bool stalls;
    } waiting[WAITING_MAX];
    int count = 0;
    int timeout = -1;
    srandom(getpid());
    for (;;) {
        struct pollfd ready = {.fd = listener, .events = count < WAITING_MAX ? POLLIN : 0};
        if (poll(&ready, 1, timeout) > 0 && ready.revents & POLLHUP) {
            return;
        }
        unsigned long delay = 0, stall = 0, percent = 0;
        scan_file(control, "%lu %lu %lu", &delay, &stall, &percent);
        struct seccomp_notif call = {0};
        if (ready.revents & POLLIN && ioctl(listener, SECCOMP_IOCTL_NOTIF_RECV, &call) == 0) {
            bool stalls = (unsigned long) random() % 100 < percent;
            if ((delay > 0 || stalls) && is_flush(&call)) {
                waiting[count].stalls = stalls;
                waiting[count].id = call.id;
                waiting[count++].since = now_millis();
            } else {
                release(listener, call.id);
            }
        }
        int kept = 0;
        bool is_one_due_soon = false;
        for (int i = 0; i < count; i++) {
            double left = waiting[i].since + delay + (waiting[i].stalls ? stall : 0) - now_millis();
            if (left <= 0) {
                release(listener, waiting[i].id);
            } else {
                waiting[kept++] = waiting[i];
                is_one_due_soon |= left <= REREAD_MILLIS;
            }
        }
        count = kept;
        timeout = count == 0 ? -1 : is_one_due_soon ? 1 : REREAD_MILLIS;
    }
}

#define INTERCEPT(call) \
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, call, 0, 1), BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_USER_NOTIF)

/* Returns the descriptor from which the intercepted calls are read. */
static int install_filter(void) {
    struct sock_filter filter[] = {
        BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
        INTERCEPT(SYS_fsync),
        INTERCEPT(SYS_fdatasync),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_pwrite64, 0, 3),
        BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, args[2])), /* The length, if little-endian. */
        BPF_JUMP(BPF_JMP | BPF_JGE | BPF_K, PAGE_BYTES, 1, 0),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_USER_NOTIF),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
    };
    struct sock_fprog program = {.len = sizeof filter / sizeof filter[0], .filter = filter};
    /* As with a real disk, only a fatal signal interrupts the wait. */
    unsigned flags = SECCOMP_FILTER_FLAG_NEW_LISTENER | SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV;
    checked(prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0), "prctl");
    return checked(syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, flags, &program), "seccomp");
}

int main(int argc, char **argv) {
    if (argc < 3) {
        errx(EXIT_SETUP, "usage: slow-disk CONTROL_FILE COMMAND [ARGUMENT...]");
    }
    /* The supervisor must not inherit the filter, so it is forked first and receives the listener in this message. */
    int listener;
    char byte = 0;
    _Alignas(struct cmsghdr) char rights[CMSG_SPACE(sizeof listener)] = {0};
    struct iovec data = {.iov_base = &byte, .iov_len = 1};
    struct msghdr message = {.msg_iov = &data, .msg_iovlen = 1, .msg_control = rights, .msg_controllen = sizeof rights};
    struct cmsghdr *header = CMSG_FIRSTHDR(&message);
    int sockets[2];
    checked(socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, sockets), "socketpair");

    if (checked(fork(), "fork") == 0) {
        /* A server still flushes while it shuts down after a signal to its process group. */
        signal(SIGINT, SIG_IGN);
        signal(SIGTERM, SIG_IGN);
        close(sockets[0]);
        if (recvmsg(sockets[1], &message, 0) == 1) {
            memcpy(&listener, CMSG_DATA(header), sizeof listener);
            supervise(listener, argv[1]);
        }
        return 0;
    }
    listener = install_filter();
    *header = (struct cmsghdr) {.cmsg_len = CMSG_LEN(sizeof listener), .cmsg_level = SOL_SOCKET, .cmsg_type = SCM_RIGHTS};
    memcpy(CMSG_DATA(header), &listener, sizeof listener);
    checked(sendmsg(sockets[0], &message, 0), "sendmsg");
    execvp(argv[2], argv + 2);
    err(EXIT_EXEC, "%s", argv[2]);
}
