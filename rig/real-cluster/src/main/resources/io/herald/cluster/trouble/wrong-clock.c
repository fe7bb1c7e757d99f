/*
 * Preloaded into a speaker, gives it a wall clock that is wrong by as many seconds as a file says (eight bytes, in the
 * machine's order), from the moment that they are written. The file has the node's name, in the folder WRONG_CLOCK.
 *
 * On a node whose clock is wrong, so are the kernel's time stamps. Here they are right. So the threads that compare them
 * with the clock, when they receive frames, see the right clock.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

static const int64_t *wrong;

__attribute__((constructor)) static void map(void) {
  const char *folder = getenv("WRONG_CLOCK"), *node = getenv("HERALD_NODE_NAME");
  char path[512];
  int file = -1;
  if (folder && node && snprintf(path, sizeof path, "%s/%s", folder, node) < (int)sizeof path)
    file = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
  if (file >= 0 && ftruncate(file, sizeof *wrong) == 0) {
    void *at = mmap(NULL, sizeof *wrong, PROT_READ, MAP_SHARED, file, 0);
    wrong = at == MAP_FAILED ? NULL : at;
  }
  if (file >= 0) close(file);
}

static int64_t ahead(void) {
  char name[16] = "";
  if (!wrong || !*wrong) return 0;
  prctl(PR_GET_NAME, name);
  return strncmp(name, "wire-", 5) ? *wrong : 0;
}

int clock_gettime(clockid_t clock, struct timespec *now) {
  static int (*next)(clockid_t, struct timespec *);
  if (!next) next = dlsym(RTLD_NEXT, "clock_gettime");
  int result = next(clock, now);
  if (result == 0 && (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE)) now->tv_sec += ahead();
  return result;
}

int gettimeofday(struct timeval *restrict now, void *restrict zone) {
  struct timespec precise;
  (void)zone;
  clock_gettime(CLOCK_REALTIME, &precise);
  now->tv_sec = precise.tv_sec;
  now->tv_usec = precise.tv_nsec / 1000;
  return 0;
}

time_t time(time_t *now) {
  struct timespec precise;
  clock_gettime(CLOCK_REALTIME, &precise);
  if (now) *now = precise.tv_sec;
  return precise.tv_sec;
}

/* Who waits until a moment of the wall clock has read that clock here; other moments count from the machine's start. */
int pthread_cond_timedwait(pthread_cond_t *restrict condition, pthread_mutex_t *restrict mutex,
                           const struct timespec *restrict until) {
  static int (*next)(pthread_cond_t *, pthread_mutex_t *, const struct timespec *);
  struct timespec moment = *until;
  if (!next) next = dlsym(RTLD_NEXT, "pthread_cond_timedwait");
  if (moment.tv_sec > 1000000000) moment.tv_sec -= ahead();
  return next(condition, mutex, &moment);
}
