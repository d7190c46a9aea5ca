/*
 * Preloaded into every process of a machine. It gives outgoing connections the machine's address, so that a firewall
 * can tell machines apart, and injects the faults that the class FaultLibrary sets in a shared file.
 */
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <dlfcn.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

struct faults {
    long long stalls_raft_log; /* while positive, an fsync of the open Raft segment does not return */
    long long stalls_disk;     /* while positive, no fsync returns */
    long long fsync_delay_ms;
    long long clock_offset_seconds;
    long long steps_to_crash; /* counts down with each change to the disk; the process dies before the last one */
    long long crashes;
    long long awaits_move; /* while positive, the countdown waits for the rename of a directory */
    long long stops_at_decision; /* while positive, the write of a decision to commit does not return */
    long long decisions;         /* counts those writes */
};

static struct faults none;
static volatile struct faults *faults = &none;
static const char *disk = "\n";
static struct in_addr address;

#define REAL(name) ({ static void *real; if (!real) real = dlsym(RTLD_NEXT, #name); (__typeof__(&name)) real; })

__attribute__((constructor)) static void attach(void) {
    if (!getenv("FAULT_FILE")) return;
    int fd = open(getenv("FAULT_FILE"), O_RDWR);
    void *shared = mmap(0, sizeof none, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
    if (shared == MAP_FAILED) abort();
    close(fd);
    faults = shared;
    disk = strdup(getenv("FAULT_DISK"));
    inet_aton(getenv("FAULT_ADDRESS"), &address);
}

static void step(const char *call, const char *path) {
    if (faults->steps_to_crash <= 0 || faults->awaits_move > 0 || strncmp(path, disk, strlen(disk))) return;
    if (__sync_sub_and_fetch(&faults->steps_to_crash, 1)) return;
    __sync_add_and_fetch(&faults->crashes, 1);
    dprintf(2, "---- crash point: before %s %s\n", call, path);
    kill(getpid(), SIGKILL);
    for (;;) pause();
}

static void before_fsync(int fd) {
    if (!faults->stalls_raft_log && !faults->stalls_disk && !faults->fsync_delay_ms && faults->steps_to_crash <= 0) return;
    char link[32], path[1024] = {0};
    snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
    if (readlink(link, path, sizeof path - 1) <= 0 || strncmp(path, disk, strlen(disk))) return;
    step("fsync", path);
    usleep(faults->fsync_delay_ms * 1000);
    while (faults->stalls_disk > 0 || (faults->stalls_raft_log > 0 && strstr(path, "log_inprogress"))) usleep(1000);
}

int fsync(int fd) { before_fsync(fd); return syscall(SYS_fsync, fd); }
int fdatasync(int fd) { before_fsync(fd); return syscall(SYS_fdatasync, fd); }
int unlink(const char *path) { step("unlink", path); return REAL(unlink)(path); }
int rmdir(const char *path) { step("rmdir", path); return REAL(rmdir)(path); }

/* A leader writes to its commit log what Raft has committed, and asks the other shards for markers only afterwards. */
ssize_t pwrite64(int fd, const void *bytes, size_t count, off64_t position) {
    static const char magic[] = "TERN", phase[] = "PREPARE_COMMIT";
    ssize_t written = REAL(pwrite64)(fd, bytes, count, position);
    if (faults->stops_at_decision > 0 && written >= (ssize_t) strlen(magic) && !memcmp(bytes, magic, strlen(magic))
            && memmem(bytes, written, phase, strlen(phase))) {
        __sync_add_and_fetch(&faults->decisions, 1);
        while (faults->stops_at_decision > 0) usleep(1000);
    }
    return written;
}

int rename(const char *from, const char *to) {
    struct stat file;
    step("rename", from);
    if (faults->awaits_move > 0 && !stat(from, &file) && S_ISDIR(file.st_mode)) faults->awaits_move = 0;
    return REAL(rename)(from, to);
}

int mkdir(const char *path, mode_t mode) {
    if (access(path, F_OK)) step("mkdir", path);
    return REAL(mkdir)(path, mode);
}

int clock_gettime(clockid_t clock, struct timespec *now) {
    int result = REAL(clock_gettime)(clock, now);
    if (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE) now->tv_sec += faults->clock_offset_seconds;
    return result;
}

int gettimeofday(struct timeval *restrict now, void *restrict zone) {
    int result = REAL(gettimeofday)(now, zone);
    now->tv_sec += faults->clock_offset_seconds;
    return result;
}

int connect(int fd, const struct sockaddr *to, socklen_t length) {
    if (address.s_addr && to->sa_family == AF_INET) {
        struct sockaddr_in from = {.sin_family = AF_INET, .sin_addr = address};
        bind(fd, (struct sockaddr *) &from, sizeof from);
    } else if (address.s_addr && to->sa_family == AF_INET6) {
        struct sockaddr_in6 from = *(const struct sockaddr_in6 *) to;
        from.sin6_port = 0;
        memcpy(from.sin6_addr.s6_addr + 12, &address, 4);
        if (IN6_IS_ADDR_V4MAPPED(&from.sin6_addr)) bind(fd, (struct sockaddr *) &from, sizeof from);
    }
    return REAL(connect)(fd, to, length);
}
