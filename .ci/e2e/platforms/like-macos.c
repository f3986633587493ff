/*
 * Preloaded on Linux, imitates these traits of macOS. The first two apply only among the sockets of one process.
 *
 * - Two TCP sockets cannot be bound to the same address and port.
 * - A port that is bound, but neither listening nor connected, ignores connections instead of refusing them.
 * - 127.0.0.1 is the only IPv4 loopback address that can be bound.
 * - Java's Files and the shell's tests find no /proc.
 * - Netty has no epoll.
 * - LMDB sees pages of 16 KiB.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <linux/filter.h>
#include <netinet/in.h>
#include <stddef.h>
#include <string.h>
#include <unistd.h>

#define REAL(function) ((__typeof__(&function)) dlsym(RTLD_NEXT, #function))
#define CALLED_BY(library) is_in(__builtin_return_address(0), library)
#define DESCRIPTORS_MAX 1024

static int is_in(void *code, const char *library) {
    Dl_info info;
    return dladdr(code, &info) && info.dli_fname && strstr(info.dli_fname, library);
}

static int fail(int error) {
    errno = error;
    return -1;
}

static int option(int fd, int name) {
    int value = 0;
    socklen_t size = sizeof value;
    getsockopt(fd, SOL_SOCKET, name, &value, &size);
    return value;
}

/* Returns another unconnected TCP socket that is bound to the address, or -1. */
static int holder(int fd, const struct sockaddr *address) {
    socklen_t size = address->sa_family == AF_INET ? offsetof(struct sockaddr_in, sin_zero)
            : address->sa_family == AF_INET6 ? offsetof(struct sockaddr_in6, sin6_scope_id) : 0;
    if (!size || !((struct sockaddr_in *) address)->sin_port || option(fd, SO_TYPE) != SOCK_STREAM) {
        return -1;
    }
    for (int other = 0; other < DESCRIPTORS_MAX; other++) {
        struct sockaddr_storage own, peer;
        socklen_t own_size = sizeof own, peer_size = size;
        if (other != fd && !getsockname(other, (struct sockaddr *) &own, &own_size) && !memcmp(&own, address, size)
                && option(other, SO_TYPE) == SOCK_STREAM && getsockopt(other, SOL_SOCKET, SO_PEERNAME, &peer, &peer_size)) {
            return other;
        }
    }
    return -1;
}

static int is_loopback_alias(const struct sockaddr *address) {
    const struct in6_addr *v6 = &((struct sockaddr_in6 *) address)->sin6_addr;
    uint32_t v4 = ntohl(address->sa_family == AF_INET ? ((struct sockaddr_in *) address)->sin_addr.s_addr
            : address->sa_family == AF_INET6 && IN6_IS_ADDR_V4MAPPED(v6) ? v6->s6_addr32[3] : 0);
    return v4 >> 24 == IN_LOOPBACKNET && v4 != INADDR_LOOPBACK;
}

int bind(int fd, const struct sockaddr *address, socklen_t size) {
    if (is_loopback_alias(address)) {
        return fail(EADDRNOTAVAIL);
    }
    return holder(fd, address) >= 0 ? fail(EADDRINUSE) : REAL(bind)(fd, address, size);
}

int connect(int fd, const struct sockaddr *address, socklen_t size) {
    int other = holder(fd, address);
    if (other >= 0 && !option(other, SO_ACCEPTCONN)) {
        struct sock_filter drop = BPF_STMT(BPF_RET | BPF_K, 0);
        struct sock_fprog filter = {1, &drop};
        setsockopt(fd, SOL_SOCKET, SO_ATTACH_FILTER, &filter, sizeof filter); /* The caller never sees the refusal. */
    }
    return REAL(connect)(fd, address, size);
}

static int is_proc(const char *path) {
    return !strncmp(path, "/proc/", strlen("/proc/"));
}

int access(const char *path, int mode) {
    return is_proc(path) && CALLED_BY("libnio") ? fail(ENOENT) : REAL(access)(path, mode);
}

int open64(const char *path, int flags, int mode) {
    return is_proc(path) && CALLED_BY("libnio") ? fail(ENOENT) : REAL(open64)(path, flags, mode);
}

int faccessat(int directory, const char *path, int mode, int flags) {
    return is_proc(path) ? fail(ENOENT) : REAL(faccessat)(directory, path, mode, flags);
}

int epoll_create1(int flags) {
    return CALLED_BY("netty") ? fail(ENOSYS) : REAL(epoll_create1)(flags);
}

long sysconf(int name) {
    return name == _SC_PAGESIZE && CALLED_BY("lmdbjava-native") ? 16384 : REAL(sysconf)(name);
}
