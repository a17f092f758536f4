#include "cluster/placeholder.h"

static const char described_in_words[] =
    /* The defaults of these depend on other keys, or on the web UI. */
    "advert_interval lost_adverts client_connections forward "
    /* "certificate --enable" keeps whatever is written for these. */
    "follow certificate shared_login "
    /* The host checks take any value of these for a decision. */
    "vrrp_version tls_ciphers";

bool
placeholder_offers_default(const struct key *key)
{
	return !has_word(described_in_words, key->name);
}

static char *
make_disabled_setting(const struct key *key)
{
	const char *value = key->default_value ? key->default_value : "";

	return format_string("#%s =%s%s", key->name, *value ? " " : "", value);
}

char *
placeholder_make(const struct key *key)
{
	if (placeholder_offers_default(key))
		return make_disabled_setting(key);
	return format_string("# To change that, add the key %s here.", key->name);
}

bool
placeholder_matches(const struct key *key, const char *line)
{
	AUTO_FREE char *present = placeholder_make(key);
	AUTO_FREE char *earlier = make_disabled_setting(key);

	return streq(line, present) || streq(line, earlier);
}
