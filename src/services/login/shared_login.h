/*
 * The login service makes a login, a logout or the renewal of a session at the web UIs
 * of all nodes, for one request of HAProxy. It keeps nothing from one request to the
 * next; the client's cookie holds all sessions. See "How a login travels" in
 * src/README.md.
 */
#ifndef CMONHA_LOGIN_SHARED_LOGIN_H
#define CMONHA_LOGIN_SHARED_LOGIN_H

/*
 * Reads one request from the connection, and carries it out even if the client leaves.
 * `slots` is from slots_open().
 */
void shared_login_serve(int fd, int slots);

#endif
