/*
 * From the bytes of a controller's reply to the role in it. Pure: owns no connection,
 * no clock, prints no message. Whatever the bytes are, only an unambiguous "leader" is
 * one.
 */
#ifndef CMONHA_CLUSTERCONTROL_RPC_REPLY_H
#define CMONHA_CLUSTERCONTROL_RPC_REPLY_H

#include <jansson.h>
#include <stdbool.h>
#include <stddef.h>

#include "clustercontrol/verdict.h"

#define REPLY_LIMIT (64 * 1024) /* bytes; CMON's have some 300 */

struct reply {
	enum role role;
	enum reason reason;
	bool has_response;   /* something has answered in HTTP */
	bool is_from_cmon;   /* it is a CMON reply, whatever is in it */
	bool shows_ha;       /* it is a Redirect, or a list with a leader */
	bool lacks_ping;     /* the controller works, but does not know the operation */
	char word[WORD_MAX]; /* that it has for the role, or "" */
	/* At /v2/info: its pool_id, or ""; and how many its pool's list has. */
	char pool_id[WORD_MAX];
	size_t pool_size;
	/* What is wrong with it, in printable ASCII; "" if the reason says it all. */
	char detail[REPLY_DETAIL];
};

/*
 * The reply to a ping. Its body counts whatever `http_status` is (0: it had none), but
 * a refusal or a redirect makes no leader.
 */
void rpc_reply_parse(
    long http_status, const char *bytes, size_t length, struct reply *reply);

/* In place of a reply that did not arrive. */
struct reply rpc_reply_none(enum reason reason);

/* The object, within the limits, or NULL; the caller calls json_decref(). */
json_t *rpc_reply_load(const char *bytes, size_t length);

/*
 * Whether request_status is an error, that is neither "Ok" nor "Redirect" (which is
 * left to the caller); if so `reply` has the reason.
 */
bool rpc_reply_is_error(json_t *root, struct reply *reply);

/*
 * The role that a word is: "leader" or "follower", alone or after "CmonController" or
 * "Controller", in any case, "_" and "-" ignored. All other words are unknown, since
 * CMON's are not published: "ElectingLeader" or "NextLeader" must not get users.
 */
enum role rpc_reply_role(const char *word);

/* Sets the detail: truncated where it is full, "?" for characters not printable. */
void rpc_reply_set_detail(struct reply *reply, const char *before, const char *text);

/* The same of a word. NULL is "". */
void rpc_reply_copy_word(char to[static WORD_MAX], const char *word);

#endif
