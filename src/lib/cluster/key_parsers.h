/*
 * Private to cluster/: the kinds of value that a row of keys.c can have.
 */
#ifndef CMONHA_CLUSTER_KEY_PARSERS_H
#define CMONHA_CLUSTER_KEY_PARSERS_H

#include "cluster/keys.h"

key_parser key_parse_number, key_parse_duration, key_parse_bool,
    key_parse_number_or_off, key_parse_word, key_parse_vips, key_parse_clients,
    key_parse_forwards, key_parse_interface, key_parse_users, key_parse_directory,
    key_parse_file, key_parse_address, key_parse_roles, key_parse_pins,
    key_parse_ciphers, key_parse_tls_version;

#endif
