#include "s9s/s9s_result.h"

#include <fcntl.h>
#include <pthread.h>
#include <stdio.h>
#include <sys/param.h>

#include "base/clock.h"
#include "base/file.h"
#include "base/member.h"
#include "clustercontrol/timing.h"

#define RESULT_FILE RUNTIME_DIRECTORY "/s9s.json"

#define NOTHING_LISTED                                                                 \
	{                                                                              \
		.asked = NEVER, .expires = NEVER, .running_until = NEVER               \
	}

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static struct s9s_result in_memory = NOTHING_LISTED;

struct s9s_result
s9s_result_none(const char *detail)
{
	struct s9s_result result = {.reply = rpc_reply_none(REASON_S9S_FAILED),
	    .asked = clock_now(),
	    .expires = clock_now() + LIST_LIFE_MS};

	rpc_reply_set_detail(&result.reply, "", detail);
	return result;
}

static void
read_reply(const json_t *object, struct reply *reply)
{
	*reply = rpc_reply_none(REASON_S9S_FAILED);
	for (enum reason reason = 0; reason < REASONS; reason++)
		if (member_is(object, "reason", reason_name(reason)))
			reply->reason = reason;
	if (reply->reason == REASON_LEADER || reply->reason == REASON_FOLLOWER)
		reply->role =
		    reply->reason == REASON_LEADER ? ROLE_LEADER : ROLE_FOLLOWER;
	reply->is_from_cmon = member_is_true(object, "is_from_cmon");
	reply->shows_ha = member_is_true(object, "shows_ha");
	rpc_reply_set_detail(reply, "", member_string(object, "detail"));
	rpc_reply_copy_word(reply->word, member_text(object, "word"));
}

int64_t
s9s_result_find_refusal(const char *root)
{
	struct stat file;

	if (stat(BELOW(root, RUNTIME_DIRECTORY REFUSAL_NAME), &file) < 0 &&
	    stat(BELOW(root, STATE_DIRECTORY REFUSAL_NAME), &file) < 0)
		return 0;
	return MAX(1, clock_milliseconds(file.st_mtim));
}

/*
 * Reads the published result. If the file cannot be read, or is just being overwritten,
 * `result` keeps its last contents, which expire as usual.
 */
static void
read_file(const char *root, struct s9s_result *result)
{
	json_auto_t *object = members_read(BELOW(root, RESULT_FILE));

	if (!object && !file_exists(BELOW(root, RESULT_FILE)))
		*result = (struct s9s_result)NOTHING_LISTED;
	/*
	 * The refusal is read after the result, so that a login is seen either as
	 * running or as refused.
	 */
	result->refused_at = s9s_result_find_refusal(root);
	if (!object)
		return;
	read_reply(object, &result->reply);
	result->has_list = member_is_true(object, "has_list");
	result->is_withheld = member_is_true(object, "is_withheld");
	result->was_believed = member_is_true(object, "was_believed");
	rpc_reply_copy_word(result->leader_name, member_text(object, "leader_name"));
	rpc_reply_copy_word(
	    result->leader_address, member_text(object, "leader_address"));
	result->asked = member_integer(object, "asked");
	result->expires = member_integer(object, "expires");
	result->running_until = member_integer(object, "running_until");
}

void
s9s_result_read(const struct config *config, struct s9s_result *result)
{
	pthread_mutex_lock(&mutex);
	if (config->root_lists)
		read_file(config->root, &in_memory);
	*result = in_memory;
	pthread_mutex_unlock(&mutex);
}

void
s9s_result_reserve(const char *root)
{
	const char *path = BELOW(root, RESULT_FILE);
	AUTO_CLOSE int fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0644);

	if (fd < 0 && errno == EEXIST)
		return;
	if (fd < 0 || write(fd, "\n", 1) < 0)
		log_warn("%s: cannot create", path);
}

/*
 * Writes a result in place, for when the file system is full. That needs no free space,
 * because a result fits into the page that the file already has. Spaces cover the rest
 * of a longer result, so that a single write does it all.
 */
static void
overwrite_file(const char *path, const json_t *object)
{
	AUTO_CLOSE int fd = open(path, O_WRONLY | O_NOFOLLOW | O_CLOEXEC);
	AUTO(text) content = {0};
	struct stat before;

	if (fd < 0 || fstat(fd, &before) < 0)
		return;
	members_print(&content, object, JSON_COMPACT);
	while (content.length < (size_t)before.st_size)
		text_addf(&content, " ");
	if (file_write_descriptor(fd, &content) < 0)
		log_warn("%s: cannot write", path);
}

static void
write_file(const char *root, const struct s9s_result *result)
{
	const struct reply *reply = &result->reply;
	json_auto_t *object = json_object();

	member_set_string(object, "reason", reason_name(reply->reason));
	member_set_string(object, "detail", reply->detail);
	member_set_string(object, "word", reply->word);
	member_set_bool(object, "is_from_cmon", reply->is_from_cmon);
	member_set_bool(object, "shows_ha", reply->shows_ha);
	member_set_bool(object, "has_list", result->has_list);
	member_set_bool(object, "is_withheld", result->is_withheld);
	member_set_bool(object, "was_believed", result->was_believed);
	member_set_string(object, "leader_name", result->leader_name);
	member_set_string(object, "leader_address", result->leader_address);
	member_set_integer(object, "asked", result->asked);
	member_set_integer(object, "expires", result->expires);
	member_set_integer(object, "running_until", result->running_until);
	if (members_write(BELOW(root, RESULT_FILE), object) < 0)
		overwrite_file(BELOW(root, RESULT_FILE), object);
}

void
s9s_result_write(const struct config *config, const struct s9s_result *result)
{
	if (config->root_lists) {
		write_file(config->root, result);
		return;
	}
	pthread_mutex_lock(&mutex);
	in_memory = *result;
	pthread_mutex_unlock(&mutex);
}
