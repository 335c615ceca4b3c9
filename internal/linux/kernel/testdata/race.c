// Checks a term in one critical section, and uses it in the next. Another thread changes the term after a second.
#include <pthread.h>
#include <stdio.h>
#include <unistd.h>

static pthread_mutex_t mu = PTHREAD_MUTEX_INITIALIZER;
static int term = 1;

static void *depose(void *unused) {
	sleep(1);
	pthread_mutex_lock(&mu);
	term++;
	pthread_mutex_unlock(&mu);
	return unused;
}

__attribute__((noinline)) void propose(void) {
	pthread_mutex_lock(&mu);
	int checked = term;
	pthread_mutex_unlock(&mu);
	pthread_mutex_lock(&mu);
	printf("checked %d, used %d\n", checked, term);
	pthread_mutex_unlock(&mu);
}

int main(void) {
	pthread_t other;
	pthread_create(&other, NULL, depose, NULL);
	propose();
	return pthread_join(other, NULL);
}
