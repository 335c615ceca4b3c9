// Checks a term in one critical section, and uses it in the next. Another thread changes the term after a second.
#include <pthread.h>
#include <stdio.h>
#include <unistd.h>

#ifdef RWLOCK
static pthread_rwlock_t mu = PTHREAD_RWLOCK_INITIALIZER;
#define read_lock pthread_rwlock_rdlock
#define lock pthread_rwlock_wrlock
#define unlock pthread_rwlock_unlock
#define try_lock pthread_rwlock_trywrlock
#else
static pthread_mutex_t mu = PTHREAD_MUTEX_INITIALIZER;
#define read_lock pthread_mutex_lock
#define lock pthread_mutex_lock
#define unlock pthread_mutex_unlock
#define try_lock pthread_mutex_trylock
#endif
static int term = 1;

static void *depose(void *unused) {
	sleep(1);
	while (try_lock(&mu)) // which is no site, so all sites are in propose
		sleep(1);
	term++;
	unlock(&mu);
	return unused;
}

__attribute__((noinline)) void propose(void) {
	read_lock(&mu);
	int checked = term;
	unlock(&mu);
	lock(&mu);
	printf("checked %d, used %d\n", checked, term);
	unlock(&mu);
}

int main(void) {
	pthread_t other;
	pthread_create(&other, NULL, depose, NULL);
	propose();
	return pthread_join(other, NULL);
}
