/*
 * rest/program/requirements.h: the least versions of the libraries that only bifang_rest needs.
 *
 * The Makefile leaves the program out if it cannot preprocess this file.
 */
#ifndef BF_REST_PROGRAM_REQUIREMENTS_H
#define BF_REST_PROGRAM_REQUIREMENTS_H

#include <gnutls/gnutls.h>
#include <microhttpd.h>

/* For gnutls_aead_cipher_init(). */
#if GNUTLS_VERSION_NUMBER < 0x030400
#error "bifang_rest needs GnuTLS 3.4 or later"
#endif

/* For enum MHD_Result. */
#if MHD_VERSION < 0x00097100
#error "bifang_rest needs libmicrohttpd 0.9.71 or later"
#endif

#endif
