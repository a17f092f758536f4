/*
 * The certificate for the virtual IP: what is warned of, by files that a certificate
 * authority, a script or an administrator leaves.
 */
#include <openssl/pem.h>
#include <openssl/x509.h>

#include "listening.h"
#include "parsed.h"
#include "preflight/certificate_file.h"
#include "rooted.h"
#include "tls_server.h"

#define FILE_NAME "/etc/cmonha-ui/ui.pem"

static const struct place place = {3, "ui", "certificate", NULL};

static void
configure(const char *path)
{
	char *content = format_string(VIP "[ui]\ncertificate = %s\n" NODES, path);

	ck_assert_int_eq(parsed_from(content), 0);
	free(content);
}

static void
put(const char *text)
{
	scratch_put("root" FILE_NAME, text, 0600);
	configure(FILE_NAME);
}

/* A certificate of the first identity's key that ends in so many days, without the key.
 */
static char *
ends_in(int days)
{
	BIO *pem = BIO_new_mem_buf(tls_server_identity(false), -1);
	EVP_PKEY *key = PEM_read_bio_PrivateKey(pem, NULL, NULL, NULL);
	BIO *made = BIO_new(BIO_s_mem());
	X509 *certificate = X509_new();
	char *bytes, *text;
	long length;

	X509_gmtime_adj(X509_getm_notBefore(certificate), -86400L * 365);
	X509_gmtime_adj(X509_getm_notAfter(certificate), 86400L * days + 3600);
	X509_set_pubkey(certificate, key);
	ck_assert_int_gt(X509_sign(certificate, key, EVP_sha256()), 0);
	ck_assert_int_eq(PEM_write_bio_X509(made, certificate), 1);
	length = BIO_get_mem_data(made, &bytes);
	text = format_string("%.*s", (int)length, bytes);
	X509_free(certificate);
	BIO_free(made);
	EVP_PKEY_free(key);
	BIO_free(pem);
	return text;
}

/* Exactly these words are in what is said; NULL: nothing is said. */
static void
expect(const char *words, size_t errors)
{
	certificate_file_check(
	    &rooted_machine, parsed_cluster, place, &parsed_problems);
	ck_assert_uint_eq(parsed_problems.errors, errors);
	if (words)
		ck_assert_msg(strstr(text_string(&parsed_problems.lines), words), "%s",
		    text_string(&parsed_problems.lines));
	else
		ck_assert_str_eq(text_string(&parsed_problems.lines), "");
}

START_TEST(good_one)
{
	put(tls_server_identity(false));
	expect(NULL, 0);
}
END_TEST

START_TEST(key_beside_it)
{
	char *certificate = ends_in(90);

	put(certificate);
	scratch_put("root" FILE_NAME ".key", tls_server_identity(false), 0600);
	expect(NULL, 0);
	free(certificate);
}
END_TEST

START_TEST(no_key)
{
	char *certificate = ends_in(90);

	put(certificate);
	expect("has no key that can be used", 0);
	free(certificate);
}
END_TEST

START_TEST(key_of_another)
{
	char *certificate = ends_in(90);
	char *both = format_string("%s%s", certificate, tls_server_identity(true));

	put(both);
	expect("has a key that does not fit its certificate", 0);
	free(both);
	free(certificate);
}
END_TEST

static const struct {
	int days;
	const char *words;
} ends[] = {
    {31, NULL}, {29, "ends in 29 days"}, {0, "ends in 0 days"}, {-2, "has ended"}};

START_TEST(ends_soon)
{
	char *certificate = ends_in(ends[_i].days);
	char *both = format_string("%s%s", certificate, tls_server_identity(false));

	put(both);
	expect(ends[_i].words, 0);
	free(both);
	free(certificate);
}
END_TEST

START_TEST(not_usable)
{
	put("not a certificate\n");
	expect("has no certificate in PEM", 1);
	configure("/etc/cmonha-ui/missing.pem");
	expect("cannot read", 2);
	configure("/root/ui.pem");
	expect("HAProxy's service sees no files there", 3);
}
END_TEST

/* The other node is this machine's loopback, where a server shows one or the other. */
START_TEST(differs_between_nodes)
{
	bool other = _i == 1;
	int port = tls_server_start(other);
	char *content = format_string(VIP
	    "[ui]\nforward = 2222:22/tcp, %d:443\ncertificate = " FILE_NAME "\n"
	    "[node a]\naddress = 10.0.0.101\n[node b]\naddress = 10.0.0.102\n",
	    port);

	scratch_put("root" FILE_NAME, tls_server_identity(false), 0600);
	ck_assert_int_eq(parsed_from(content), 0);
	ck_assert_ptr_null(
	    address_parse("127.0.0.1", &parsed_cluster->nodes[1].address));
	ck_assert_ptr_null(
	    address_parse("127.0.0.1", &parsed_cluster->nodes[0].address));
	certificate_file_compare(&rooted_machine, parsed_cluster,
	    &parsed_cluster->nodes[0], place, &parsed_problems);
	ck_assert_int_eq(strstr(text_string(&parsed_problems.lines),
			     "node b shows users another certificate") != NULL,
	    other);
	listening_stop();
	free(content);
}
END_TEST

Suite *
unit_suite(void)
{
	Suite *suite = suite_create("certificate_file");
	TCase *cases = tcase_create("all");

	tcase_add_unchecked_fixture(cases, scratch_create, scratch_remove);
	tcase_add_checked_fixture(cases, rooted_begin, rooted_end);
	tcase_add_checked_fixture(cases, parsed_begin, parsed_end);
	tcase_add_test(cases, good_one);
	tcase_add_test(cases, key_beside_it);
	tcase_add_test(cases, no_key);
	tcase_add_test(cases, key_of_another);
	tcase_add_loop_test(cases, ends_soon, 0, sizeof(ends) / sizeof(ends[0]));
	tcase_add_test(cases, not_usable);
	tcase_add_loop_test(cases, differs_between_nodes, 0, 2);
	suite_add_tcase(suite, cases);
	return suite;
}
