#include "base/digest.h"

#include <openssl/evp.h>
#include <stdio.h>
#include <sysexits.h>

char *
digest_format(const struct text *text, char digits[static DIGEST_LENGTH + 1])
{
	unsigned char sum[EVP_MAX_MD_SIZE];

	if (!EVP_Digest(text_string(text), text->length, sum, NULL, EVP_sha256(), NULL))
		log_fatal(EX_SOFTWARE, "OpenSSL cannot compute SHA-256");
	for (size_t i = 0; i < DIGEST_LENGTH / 2; i++)
		snprintf(digits + 2 * i, sizeof("ff"), "%02x", sum[i]);
	return digits;
}
