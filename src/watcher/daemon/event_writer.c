#include "daemon/event_writer.h"

#include <fcntl.h>
#include <pthread.h>
#include <signal.h>

/* A pipe takes such a message whole or not at all, since it is below PIPE_BUF. */
struct message {
	char line[504]; /* an empty line requests JOINED_FILE */
};

static int queue[2] = {-1, -1};

static void *
run(void *unused)
{
	struct message message;

	while (TEMP_FAILURE_RETRY(read(queue[0], &message, sizeof(message))) ==
	       sizeof(message)) {
		const struct text line = {message.line, strlen(message.line), 0};

		if (line.length)
			event_log_keep(EVENT_LOG_WATCHER, &line);
		else
			close_descriptor(&(int){open(JOINED_FILE,
			    O_WRONLY | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0644)});
	}
	return unused;
}

/* Returns 0, or an error number. */
static int
start_thread(void)
{
	sigset_t all, before;
	pthread_t thread;
	int error;

	if (pipe2(queue, O_CLOEXEC) < 0 || fcntl(queue[1], F_SETFL, O_NONBLOCK) < 0)
		return errno;
	/* SIGHUP must interrupt the wait of the main thread. */
	sigfillset(&all);
	pthread_sigmask(SIG_SETMASK, &all, &before);
	error = pthread_create(&thread, NULL, run, NULL);
	pthread_sigmask(SIG_SETMASK, &before, NULL);
	return error;
}

void
event_writer_start(void)
{
	int error = start_thread();

	if (!error)
		return;
	close_descriptor(&queue[1]);
	errno = error;
	log_warn("cannot keep a history");
}

static void
send_message(const struct message *message)
{
	if (queue[1] >= 0 && write(queue[1], message, sizeof(*message)) < 0)
		log_warnx(EVENT_LOG_WATCHER ": the disk hangs, and an event is lost");
}

void
event_writer_add(const json_t *event)
{
	struct message message = {0};
	size_t room = sizeof(message.line) - sizeof("\n");
	size_t length = json_dumpb(event, message.line, room, JSON_COMPACT);

	/* Three names and a few numbers always fit. */
	if (length == 0 || length > room)
		return;
	message.line[length] = '\n';
	send_message(&message);
}

void
event_writer_note_joined(void)
{
	send_message(&(struct message){0});
}
