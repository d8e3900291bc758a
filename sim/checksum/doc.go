// Package checksum is plumbing: it computes SHA-256 checksums. In a browser it avoids crypto/sha256, whose import links the
// self-tests of the whole FIPS 140 module (AES, HMAC, SHA-3 and more) into every WebAssembly program.
package checksum
