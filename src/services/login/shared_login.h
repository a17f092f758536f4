/*
 * The login service. With the setting shared_login, it logs a user in at the "web UI",
 * ClusterControl's web server ccmgr, on all nodes, so that the user stays logged in
 * when one of them fails.
 *
 * Each web UI keeps its sessions in its own memory, so a user needs a session on every
 * node. Sending the login to all nodes at once is not safe: a wrong password would
 * count several times against the account, and three refusals suspend it. A cookie for
 * each node is not safe either, since a later login of another user might replace only
 * some of those cookies, and the browser would then have the sessions of two users. So
 * the browser makes one request, and gets one cookie that is only ever replaced whole:
 * sid=~cc1:SESSION~cc2:SESSION (cluster/session_cookie.h).
 *
 *   browser --> HAProxy -- login.sock --> login service
 *                                              |
 *   each node's web UI <-- HAProxy <-- PORT-nodes.sock
 *
 * conf/haproxy/login-request.cfg recognizes a login. login-backend.cfg adds headers
 * with the task, the user's node, and the nodes that are up. The service reads no file
 * and has no network, so its own requests go back through HAProxy. Each request gets a
 * process, and nothing is kept from one request to the next.
 *
 * For example, a user logs in at 09:00, with a browser that has last used cc1:
 *
 *  1. A request without the password shows that the web UI of cc1 answers. After 1 s
 *     without an answer, the first other node that answers would be used.
 *  2. The password goes to cc1 alone. If cc1 refuses it, no other node is asked. Nor is
 *     another asked if the account exists only in the web UI of cc1, and not in
 *     ClusterControl's shared user database or in LDAP. Such a user gets only that one
 *     session.
 *  3. A second node, say cc2, gets the password alone, because it may be a one-time
 *     password, which all the other nodes would refuse, and so suspend the account.
 *     When cc2 has accepted it, cc3 and any further nodes get it in parallel. A slow
 *     node may delay the login by about 2 s, and is then left out.
 *  4. The browser gets the response of cc1, with the combined cookie. The sessions of
 *     its previous cookie are then logged out.
 *
 * Other requests do not pass through this service. HAProxy picks a node, and passes on
 * only that node's part of the cookie. If cc1 fails at 09:30, the user goes on at cc2.
 * If a node answers with 401, login-response.cfg redirects the browser to the next node
 * for which it has a session.
 *
 * A logout takes the same path as a login, to all nodes that have a session. So does
 * the "renewal", a session keep-alive that HAProxy asks for every five minutes, because
 * the sessions on the unused nodes would expire. Neither needs a password, so anybody
 * could flood the service with them. slots.h therefore limits how many processes they
 * may use.
 *
 * If the service's socket is closed, HAProxy sends the login to one node. That node's
 * own cookie, with a single session, works as it does without shared_login.
 */
#ifndef CMONHA_LOGIN_SHARED_LOGIN_H
#define CMONHA_LOGIN_SHARED_LOGIN_H

/*
 * Reads one request from the connection `fd`, and carries it out even if the client
 * disconnects. `slots` is the descriptor from slots_open(), by which the processes
 * share the limits of slots.h.
 */
void shared_login_serve(int fd, int slots);

#endif
