/* Shifts the wall clock of a process. The monotonic clock stays right, as on real machines. */

#include <stdlib.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static long offset_seconds;

__attribute__((constructor)) static void read_offset(void) {
    const char *text = getenv("ACQUAINT_TEST_CLOCK_OFFSET_S");
    offset_seconds = text ? atol(text) : 0;
}

int clock_gettime(clockid_t clock, struct timespec *time) {
    int result = (int)syscall(SYS_clock_gettime, clock, time);
    if (result == 0 && clock == CLOCK_REALTIME) {
        time->tv_sec += offset_seconds;
    }
    return result;
}
