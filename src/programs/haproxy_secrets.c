#include "programs/haproxy_secrets.h"

#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/x509.h>
#include <string.h>
#include <sysexits.h>

#include "base/file.h"
#include "system/managed_file.h"
#include "system/service.h"

#define VALID_SECONDS (20L * 365 * 24 * 3600)
#define USERS_COPY    RUNTIME_DIRECTORY "/users.cfg"

/* `otherwise` if it is not a command line of our HAProxy. */
static bool
names_copy(const struct text *line, bool otherwise)
{
	if (!memmem(text_string(line), line->length, HAPROXY_CFG, strlen(HAPROXY_CFG)))
		return otherwise;
	return memmem(text_string(line), line->length, USERS_COPY,
		   strlen(USERS_COPY)) != NULL;
}

/* At its next start, and now. `otherwise` for what cannot be found out. */
static bool
unit_names_copy(bool otherwise)
{
	AUTO_FREE char *command =
	    service_property(service_unit(SERVICE_HAPROXY), "ExecStart");
	bool names = names_copy(
	    &(struct text){.data = command, .length = strlen(command)}, otherwise);
	AUTO(text) running = {0};

	if (!names || !*command || service_is_stopped(SERVICE_HAPROXY))
		return names;
	file_read(PATH("/proc/%d/cmdline", service_main_pid(SERVICE_HAPROXY)),
	    FILE_LIMIT, &running);
	return names_copy(&running, otherwise);
}

bool
users_file_is_read(const struct machine *machine, bool as_before)
{
	bool so_far =
	    machine_has(machine, USERS_FILE) || !machine_has(machine, HAPROXY_CFG);

	if (as_before)
		return so_far;
	return *machine->root || unit_names_copy(so_far);
}

int
users_file_publish(const struct machine *machine)
{
	AUTO(plan_file) users = {0};

	if (managed_file_read(machine, USERS_FILE, &users) < 0)
		return EX_OSERR;
	users =
	    (struct plan_file){.wanted = true, .mode = 0600, .content = users.content};
	return managed_file_write(machine, USERS_COPY, &users) < 0 ? EX_OSERR : 0;
}

/* They return to haproxy.cfg, which is all that the unit of that version names. */
int
users_file_withdraw(const struct machine *machine)
{
	AUTO(plan_file) whole = {0}, users = {0}, none = {0};
	bool failed = managed_file_read(machine, HAPROXY_CFG, &whole) < 0 ||
		      managed_file_read(machine, USERS_FILE, &users) < 0;

	if (!failed && users.wanted) {
		text_addf(&whole.content, "\n%s", text_string(&users.content));
		failed = managed_file_write(machine, HAPROXY_CFG, &whole) < 0 ||
			 managed_file_write(machine, USERS_FILE, &none) < 0 ||
			 users_file_publish(machine) != 0;
	}
	return failed ? EX_CANTCREAT : 0;
}

static bool
fill_certificate(X509 *certificate, EVP_PKEY *key)
{
	X509_NAME *name = X509_get_subject_name(certificate);

	return X509_set_version(certificate, X509_VERSION_3) &&
	       ASN1_INTEGER_set(X509_get_serialNumber(certificate), 1) &&
	       X509_gmtime_adj(X509_getm_notBefore(certificate), -24L * 3600) &&
	       X509_gmtime_adj(X509_getm_notAfter(certificate), VALID_SECONDS) &&
	       X509_NAME_add_entry_by_txt(name, "CN", MBSTRING_ASC,
		   (const unsigned char *)"localhost", -1, -1, 0) &&
	       X509_set_issuer_name(certificate, name) &&
	       X509_set_pubkey(certificate, key) &&
	       X509_sign(certificate, key, EVP_sha256()) > 0;
}

/* Appends both in PEM; false if OpenSSL cannot make them. */
static bool
make_key(struct text *pem)
{
	EVP_PKEY *key = EVP_EC_gen("P-256");
	X509 *certificate = X509_new();
	BIO *memory = BIO_new(BIO_s_mem());
	char *bytes = NULL;
	long length = 0;

	if (key && certificate && memory && fill_certificate(certificate, key) &&
	    PEM_write_bio_X509(memory, certificate) &&
	    PEM_write_bio_PrivateKey(memory, key, NULL, NULL, 0, NULL, NULL))
		length = BIO_get_mem_data(memory, &bytes);
	if (length > 0)
		text_add_bytes(pem, bytes, (size_t)length);
	BIO_free(memory);
	X509_free(certificate);
	EVP_PKEY_free(key);
	return length > 0;
}

int
leader_key_ensure(const struct machine *machine)
{
	const char *path = BELOW(machine->root, LEADER_KEY_FILE);
	AUTO(text) pem = {0};

	if (file_exists(path))
		return 0;
	if (!make_key(&pem))
		return log_warnx("%s: OpenSSL cannot make a key", path);
	return file_make_parents(path) < 0 ? -1 : file_replace(path, &pem, 0600);
}
