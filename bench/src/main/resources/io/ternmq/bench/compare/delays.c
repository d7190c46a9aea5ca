/* Preloaded into the nodes by DelayInjector: slows down fsync, and sends connections between nodes through proxies. */
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static const int peer_ports[] = {PEER_PORTS};
static const volatile char *is_on; /* see DelaySwitch */
static volatile int own_port;

__attribute__((constructor)) static void map_switch(void) {
    int fd = open(getenv("DELAY_SWITCH"), O_RDONLY);
    is_on = mmap(NULL, 1, PROT_READ, MAP_SHARED, fd, 0);
    if (is_on == MAP_FAILED) {
        perror("DELAY_SWITCH");
        _exit(1);
    }
    close(fd);
}

static int slowly(long call, long first, long second, long third) {
    struct timespec due;
    clock_gettime(CLOCK_MONOTONIC, &due);
    int result = syscall(call, first, second, third);
    if (*is_on) {
        long long ns = due.tv_nsec + FSYNC_US * 1000LL;
        due.tv_sec += ns / 1000000000;
        due.tv_nsec = ns % 1000000000;
        while (clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &due, NULL) == EINTR) {}
    }
    return result;
}

int fsync(int fd) { return slowly(SYS_fsync, fd, 0, 0); }

int fdatasync(int fd) { return slowly(SYS_fdatasync, fd, 0, 0); }

int msync(void *start, size_t length, int flags) { return slowly(SYS_msync, (long) start, length, flags); }

/* Returns 0 unless it is an inter-node port. IPv4 and IPv6 addresses have the port at the same offset. */
static int peer_port(const struct sockaddr *address) {
    if (address->sa_family != AF_INET && address->sa_family != AF_INET6) return 0;
    int port = ntohs(((const struct sockaddr_in *) address)->sin_port);
    for (size_t i = 0; i < sizeof peer_ports / sizeof *peer_ports; i++) {
        if (peer_ports[i] == port) return port;
    }
    return 0;
}

int bind(int fd, const struct sockaddr *address, socklen_t length) {
    if (peer_port(address)) own_port = peer_port(address);
    return syscall(SYS_bind, fd, address, length);
}

int connect(int fd, const struct sockaddr *address, socklen_t length) {
    struct sockaddr_storage proxy;
    int port = peer_port(address);
    if (port == 0 || port == own_port || length > sizeof proxy) return syscall(SYS_connect, fd, address, length);
    memcpy(&proxy, address, length);
    ((struct sockaddr_in *) &proxy)->sin_port = htons(port + PROXY_OFFSET);
    return syscall(SYS_connect, fd, &proxy, length);
}
