// Kills the process before it renames anything to a path that ends with ACQUAINT_TEST_KILL_AT.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>

int rename(const char *from, const char *to) {
    const char *end = getenv("ACQUAINT_TEST_KILL_AT");
    if (end && strlen(to) >= strlen(end) && strcmp(to + strlen(to) - strlen(end), end) == 0) {
        raise(SIGKILL);
    }
    int (*next)(const char *, const char *) = dlsym(RTLD_NEXT, "rename");
    return next(from, to);
}
