/* For LD_PRELOAD: a sync fails if a line of the file disk/failing is the end of its file's path, or
 * of its folder's. */
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

static int fails(int file) {
    char link[64], line[256], path[4096] = {0};
    int found = 0;
    FILE* list = fopen("disk/failing", "re");
    if (list == NULL) return 0;
    snprintf(link, sizeof link, "/proc/self/fd/%d", file);
    while (readlink(link, path, sizeof path - 1) > 0 && fscanf(list, "%255s", line) == 1) {
        const char* at = strstr(path, line);
        found |= at != NULL && (at[strlen(line)] == '\0' || at[strlen(line)] == '/');
    }
    fclose(list);
    return found;
}

int fsync(int file) {
    if (!fails(file)) return (int)syscall(SYS_fsync, file);
    errno = EIO;
    return -1;
}

int fdatasync(int file) {
    return fsync(file);
}
