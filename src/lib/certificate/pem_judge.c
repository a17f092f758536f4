#include "certificate/pem_judge.h"

#include <openssl/err.h>
#include <openssl/x509v3.h>

#define NAME_MAX_SHOWN 200
/* Authorities date a certificate back, some to the previous midnight. */
#define BACKDATED_DAYS 2

static bool
has_signed(X509 *issuer, X509 *certificate)
{
	return X509_check_issued(issuer, certificate) == X509_V_OK &&
	       X509_verify(certificate, X509_get0_pubkey(issuer)) == 1;
}

static bool
is_own_issuer(const X509 *certificate)
{
	return X509_NAME_cmp(X509_get_subject_name(certificate),
		   X509_get_issuer_name(certificate)) == 0;
}

/* If there are several issuers, as after a cross-signing, a valid one is preferred. */
static X509 *
find_sent_issuer(const struct pem_bundle *bundle, X509 *certificate)
{
	X509 *found = NULL;

	for (size_t i = 0; i < bundle->certificate_count; i++) {
		X509 *other = bundle->certificates[i];

		if (has_signed(other, certificate) &&
		    (!found || (!pem_is_current(found) && pem_is_current(other))))
			found = other;
	}
	return found;
}

/* Returns the issuer, or NULL if this host does not know it. The caller frees it. */
static X509 *
find_installed_issuer(X509_STORE *store, X509 *certificate)
{
	X509_STORE_CTX *context = X509_STORE_CTX_new();
	X509 *issuer = NULL;

	if (context && X509_STORE_CTX_init(context, store, certificate, NULL))
		X509_STORE_CTX_get1_issuer(&issuer, context, certificate);
	X509_STORE_CTX_free(context);
	return issuer;
}

static char *
explain(const X509 *certificate, const X509 *issuer)
{
	char name[NAME_MAX_SHOWN] = "";
	const char *shown = name;

	X509_NAME_oneline(X509_get_issuer_name(certificate), name, sizeof(name));
	shown += *name == '/';
	if (!issuer)
		return format_string(
		    "its chain lacks the certificate of the issuer %s, so clients "
		    "cannot verify it: append that intermediate certificate to the file",
		    shown);
	return format_string(
	    "the certificate of the issuer %s in its chain %s, so clients cannot verify "
	    "it: get the current intermediate certificate from the authority",
	    shown,
	    X509_cmp_current_time(X509_get0_notAfter(issuer)) < 0 ? "has expired"
								  : "is not valid yet");
}

static char *
follow_chain(const struct pem_bundle *bundle, X509_STORE *store, X509 *certificate)
{
	/* Two authorities can have signed each other. */
	for (size_t depth = 0;
	     depth < bundle->certificate_count && !is_own_issuer(certificate);
	     depth++) {
		AUTO_X509 *installed = find_installed_issuer(store, certificate);
		X509 *sent = find_sent_issuer(bundle, certificate);

		/* Clients stop at a root, whatever else is sent. */
		if (installed && is_own_issuer(installed) &&
		    pem_is_current(installed) && has_signed(installed, certificate))
			return NULL;
		if (!sent && depth > 0 && (!installed || is_own_issuer(installed)))
			return NULL;
		if (!sent || !pem_is_current(sent))
			return explain(certificate, sent);
		certificate = sent;
	}
	return NULL;
}

char *
pem_judge_chain(const struct pem_bundle *bundle)
{
	X509 *leaf = pem_bundle_leaf(bundle);
	X509_STORE *store = leaf && !is_own_issuer(leaf) ? X509_STORE_new() : NULL;
	char *fault;

	if (!store)
		return NULL;
	X509_STORE_set_default_paths(store);
	fault = follow_chain(bundle, store, leaf);
	X509_STORE_free(store);
	ERR_clear_error();
	return fault;
}

/* The expiry date alone is not enough: authorities keep shortening the lifetimes. */
bool
pem_judge_is_earlier(const X509 *a, const X509 *b)
{
	int days = 0, seconds = 0;

	ASN1_TIME_diff(&days, &seconds, X509_get0_notBefore(a), X509_get0_notBefore(b));
	if (abs(days) >= BACKDATED_DAYS)
		return days > 0;
	return ASN1_TIME_compare(X509_get0_notAfter(a), X509_get0_notAfter(b)) < 0;
}

static bool
covers(X509 *certificate, const GENERAL_NAME *name)
{
	if (name->type == GEN_DNS)
		return X509_check_host(certificate,
			   (const char *)ASN1_STRING_get0_data(name->d.dNSName),
			   (size_t)ASN1_STRING_length(name->d.dNSName), 0, NULL) == 1;
	return name->type != GEN_IPADD ||
	       X509_check_ip(certificate, ASN1_STRING_get0_data(name->d.iPAddress),
		   (size_t)ASN1_STRING_length(name->d.iPAddress), 0) == 1;
}

/* More names do no harm. Without alternative names the subject is all there is. */
static bool
has_names_of(const X509 *next, const X509 *present)
{
	GENERAL_NAMES *names =
	    X509_get_ext_d2i(present, NID_subject_alt_name, NULL, NULL);
	AUTO_X509 *copy = X509_dup(next);
	bool has_all = names || X509_NAME_cmp(X509_get_subject_name(next),
				    X509_get_subject_name(present)) == 0;

	for (int i = 0; i < sk_GENERAL_NAME_num(names); i++)
		has_all &= copy && covers(copy, sk_GENERAL_NAME_value(names, i));
	GENERAL_NAMES_free(names);
	return has_all;
}

const char *
pem_judge_renewal(const X509 *present, const X509 *next)
{
	bool is_in_use = pem_is_current(present);

	if (is_in_use && !pem_is_current(next))
		return X509_cmp_current_time(X509_get0_notAfter(next)) < 0
			   ? "has expired"
			   : "is not valid yet";
	if (!has_names_of(next, present))
		return "is for other names";
	return is_in_use && pem_judge_is_earlier(next, present) ? "is an earlier one"
								: NULL;
}
