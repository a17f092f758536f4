#include "certificate/pem_format.h"

#include <openssl/pkcs12.h>
#include <openssl/x509.h>

#define REQUEST_ADVICE "use the certificate that the authority issued for it"

/* Expands to a string and its length, since the string may contain NULs. */
#define BYTES(string) string, sizeof(string) - 1

/* The first matching row is used. In `remedy`, "FILE" stands for the file's name. */
static const struct format {
	const char *bytes;
	size_t length;
	bool is_anywhere; /* if false, the bytes must begin the file */
	const char *what, *remedy;
} formats[] = {
    {BYTES("\xff\xfe\0\0"), false, "in the encoding UTF-32",
	"convert it with " PRIVATELY("iconv -f UTF-32 -t UTF-8 FILE")},
    {BYTES("\0\0\xfe\xff"), false, "in the encoding UTF-32",
	"convert it with " PRIVATELY("iconv -f UTF-32 -t UTF-8 FILE")},
    {BYTES("\xff\xfe"), false, "in the encoding UTF-16",
	"convert it with " PRIVATELY("iconv -f UTF-16 -t UTF-8 FILE")},
    {BYTES("\xfe\xff"), false, "in the encoding UTF-16",
	"convert it with " PRIVATELY("iconv -f UTF-16 -t UTF-8 FILE")},
    {BYTES("\0-\0-\0-\0-\0-\0B"), false, "in the encoding UTF-16",
	"convert it with " PRIVATELY("iconv -f UTF-16BE -t UTF-8 FILE")},
    {BYTES("-\0B\0E\0G\0I\0N\0"), true, "in the encoding UTF-16",
	"convert it with " PRIVATELY("iconv -f UTF-16LE -t UTF-8 FILE")},
    {BYTES("\xfe\xed\xfe\xed"), false, "a Java keystore (JKS)",
	"convert it with " PRIVATELY(
	    "keytool -importkeystore -srckeystore FILE -destkeystore ui.p12 -deststoretype pkcs12 && openssl pkcs12 -nodes -in ui.p12")},
    {BYTES("PK\x03\x04"), false, "a ZIP archive",
	"unpack it with \"unzip FILE -d $(mktemp -d)\""},
    {BYTES("\x1f\x8b"), false, "compressed by gzip",
	"unpack it with " PRIVATELY("zcat FILE")},
    {BYTES("PuTTY-User-Key-File"), false, "a key for SSH in the format of PuTTY",
	"use the key that the certificate was issued for"},
    {BYTES("REQUEST-----"), true, "a signing request", REQUEST_ADVICE},
    {BYTES("PUBLIC KEY-----"), true, "a public key",
	"use the certificate and its private key"},
    {BYTES("MII"), false, "Base64 without the lines BEGIN and END",
	"convert it with " PRIVATELY("base64 -d -i FILE")},
};

static const struct format archive = {.what = "in the format PKCS #12 (PFX)",
			       .remedy = "convert it with " PRIVATELY(
				   "openssl pkcs12 -nodes -in FILE")},
			   request = {.what = "a signing request",
			       .remedy = REQUEST_ADVICE},
			   encrypted = {.what = "a private key that has a passphrase",
			       .remedy = "remove that with " PRIVATELY(
				   "openssl pkey -inform der -in FILE")};

static const struct format *
find_in_der(const struct text *content)
{
	const unsigned char *start = (const unsigned char *)text_string(content),
			    *der = start;
	long length = (long)content->length;
	const struct format *found = NULL;
	PKCS12 *as_archive = d2i_PKCS12(NULL, &der, length);
	X509_REQ *as_request;
	X509_SIG *as_key;

	der = start;
	as_request = d2i_X509_REQ(NULL, &der, length);
	der = start;
	as_key = d2i_X509_SIG(NULL, &der, length);
	if (as_archive)
		found = &archive;
	else if (as_request)
		found = &request;
	else if (as_key)
		found = &encrypted;
	PKCS12_free(as_archive);
	X509_REQ_free(as_request);
	X509_SIG_free(as_key);
	return found;
}

bool
pem_format_explain(const char *name, const struct text *content, struct text *why)
{
	const struct format *found = find_in_der(content);
	const char *bytes = text_string(content), *file;
	AUTO_FREE char *word = copy_shell_word(name);

	FOR_EACH_OF (format, formats) {
		const char *at =
		    memmem(bytes, content->length, format->bytes, format->length);

		if (!found && at && (at == bytes || format->is_anywhere))
			found = format;
	}
	if (!found)
		return false;
	text_addf(why, "%s is %s; ", name, found->what);
	file = strstr(found->remedy, "FILE");
	if (file)
		text_addf(why, "%.*s%s%s", (int)(file - found->remedy), found->remedy,
		    word, file + strlen("FILE"));
	else
		text_addf(why, "%s", found->remedy);
	return true;
}
