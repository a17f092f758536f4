#include "daemon/worker.h"

#include <fcntl.h>
#include <pthread.h>
#include <signal.h>

#include "base/macros.h"

int
worker_start(int queue[static 2], void *(*run)(void *unused))
{
	sigset_t all, before;
	pthread_t thread;
	int error;

	if (pipe2(queue, O_CLOEXEC) < 0 || fcntl(queue[1], F_SETFL, O_NONBLOCK) < 0) {
		close_descriptor(&queue[1]);
		return -1;
	}
	/* SIGHUP must interrupt the wait of the main thread. */
	sigfillset(&all);
	pthread_sigmask(SIG_SETMASK, &all, &before);
	error = pthread_create(&thread, NULL, run, NULL);
	pthread_sigmask(SIG_SETMASK, &before, NULL);
	if (!error)
		return 0;
	close_descriptor(&queue[1]);
	errno = error;
	return -1;
}
