// Preloaded into redis-server to move its clock about 85 years ahead, so that the recorded keys don't expire.
#include <sys/time.h>
#include <time.h>

// A whole number of days, so that Redis and the gateway agree on when hours and days begin.
static const time_t offset_seconds = 31250L * 24 * 60 * 60;

int gettimeofday(struct timeval *result, void *zone) {
	struct timespec now;
	clock_gettime(CLOCK_REALTIME, &now);
	result->tv_sec = now.tv_sec + offset_seconds;
	result->tv_usec = now.tv_nsec / 1000;
	return 0;
}

time_t time(time_t *result) {
	struct timeval now;
	gettimeofday(&now, NULL);
	if (result) {
		*result = now.tv_sec;
	}
	return now.tv_sec;
}
