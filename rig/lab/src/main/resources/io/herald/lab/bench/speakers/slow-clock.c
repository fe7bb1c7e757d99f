/* Makes time pass SLOW_CLOCK times more slowly for a process and its children, when it is loaded with LD_PRELOAD.
 *
 * All processes of one run need the same SLOW_CLOCK_FROM, in seconds since 1970, so that their wall clocks agree. The kernel keeps its
 * speed, so TCP retransmits sooner than it would, and neighbor entries expire sooner.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <semaphore.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/time.h>
#include <time.h>

#define BILLION 1000000000LL

/* Calls the function that this library has replaced. */
#define REAL(name) ({ static __typeof__(name) *next; if (!next) next = dlsym(RTLD_NEXT, #name); next; })

static long long factor = 1, wall_origin;

__attribute__((constructor)) static void configure(void) {
  if (getenv("SLOW_CLOCK")) factor = atoll(getenv("SLOW_CLOCK"));
  if (getenv("SLOW_CLOCK_FROM")) wall_origin = atoll(getenv("SLOW_CLOCK_FROM")) * BILLION;
}

static struct timespec split(__int128 nanos) { return (struct timespec){nanos / BILLION, nanos % BILLION}; }
static __int128 join(const struct timespec *t) { return (__int128)t->tv_sec * BILLION + t->tv_nsec; }

/* A time after the year 2001 is a wall clock time, and anything earlier is monotonic. */
static long long origin(const struct timespec *t) { return t->tv_sec > BILLION ? wall_origin : 0; }
static struct timespec slow_time(const struct timespec *t) { return split(origin(t) + (join(t) - origin(t)) / factor); }
static struct timespec real_time(const struct timespec *t) { return split(origin(t) + (join(t) - origin(t)) * factor); }
static int real_millis(int ms) { return ms <= 0 || ms > 2 * BILLION / factor ? ms : ms * factor; }

int clock_gettime(clockid_t clock, struct timespec *t) {
  int result = REAL(clock_gettime)(clock, t);
  if (result == 0 && clock >= 0 && clock != CLOCK_PROCESS_CPUTIME_ID && clock != CLOCK_THREAD_CPUTIME_ID) *t = slow_time(t);
  return result;
}

int gettimeofday(struct timeval *restrict tv, void *restrict zone) {
  struct timespec t;
  clock_gettime(CLOCK_REALTIME, &t);
  *tv = (struct timeval){t.tv_sec, t.tv_nsec / 1000};
  return 0;
}

int pthread_cond_timedwait(pthread_cond_t *condition, pthread_mutex_t *mutex, const struct timespec *t) {
  struct timespec real = real_time(t);
  return REAL(pthread_cond_timedwait)(condition, mutex, &real);
}

int sem_timedwait(sem_t *semaphore, const struct timespec *t) {
  struct timespec real = real_time(t);
  return REAL(sem_timedwait)(semaphore, &real);
}

int nanosleep(const struct timespec *t, struct timespec *left) {
  struct timespec real = split(join(t) * factor);
  int result = REAL(nanosleep)(&real, left);
  if (result != 0 && left) *left = split(join(left) / factor);
  return result;
}

int poll(struct pollfd *fds, nfds_t count, int ms) { return REAL(poll)(fds, count, real_millis(ms)); }

int epoll_wait(int fd, struct epoll_event *events, int count, int ms) { return REAL(epoll_wait)(fd, events, count, real_millis(ms)); }

/* Hides how long a thread has waited for a CPU. The kernel counts that in real time, so a speaker would take its node for overloaded. */
int open64(const char *path, int flags, ...) {
  va_list rest;
  va_start(rest, flags);
  int mode = va_arg(rest, int);
  va_end(rest);
  if (strcmp(path, "/proc/thread-self/schedstat") == 0) return errno = ENOENT, -1;
  return REAL(open64)(path, flags, mode);
}

/* These two functions of libnftnl stretch the timeouts that nft gives to sets and to their elements. The node rules would otherwise
 * expire before a speaker renews them. The record of a returned probe also expires later, so a silent node leaves a ring later.
 */
enum { NFTNL_SET_TIMEOUT = 11, NFTNL_SET_ELEM_TIMEOUT = 5 };

void nftnl_set_set_u64(void *set, uint16_t attribute, uint64_t value) {
  REAL(nftnl_set_set_u64)(set, attribute, attribute == NFTNL_SET_TIMEOUT ? value * factor : value);
}

void nftnl_set_elem_set_u64(void *element, uint16_t attribute, uint64_t value) {
  REAL(nftnl_set_elem_set_u64)(element, attribute, attribute == NFTNL_SET_ELEM_TIMEOUT ? value * factor : value);
}
