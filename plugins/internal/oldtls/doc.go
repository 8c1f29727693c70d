// Package oldtls is a client for TLS. It connects to servers that OpenSSL supports and crypto/tls doesn't: with DHE key exchange, or
// with a certificate that crypto/x509 can't parse. So the plugins can check what such a server answers.
//
// It is not secure enough for secrets. Its decryption doesn't run in constant time, and it accepts weak cipher suites. Never
// send a password over it.
package oldtls
